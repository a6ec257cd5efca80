/** Keeps the canvas in step with what the page shows. */
import { type Prefix, prefixOf } from '@hedgerow/core/address';
import type { RefObject } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Cells } from '../feed/cells.ts';
import { rectOf } from '../map/hilbert.ts';
import { type MapStyle, readMapStyle } from '../paint/look.ts';
import type { Highlight } from '../paint/picture.ts';
import type { MapProps } from '../types.ts';
import { nameOf } from '../words/names.ts';
import { MapView, type Shown } from './mapView.ts';

const darkness = matchMedia('(prefers-color-scheme: dark)');

/** Creates a `MapView` for a canvas, and keeps it updated. Calls `point` with the prefix under the pointer. */
export function useMapView(
  props: MapProps,
  pointed: Prefix | undefined,
  point: (place: Prefix | undefined) => void,
): {
  readonly canvas: RefObject<HTMLCanvasElement | null>;
  readonly view: RefObject<MapView | null>;
} {
  const canvas = useRef<HTMLCanvasElement>(null);
  const view = useRef<MapView>(null);
  const onChoose = useRef(props.onChoose);
  const cells = useMemo(() => new Cells(() => view.current?.draw()), []);
  const [style, setStyle] = useState<MapStyle>();
  useEffect(() => {
    const context = canvas.current?.getContext('2d');
    if (canvas.current === null || !context) return;
    const made = new MapView(canvas.current, context, {
      point,
      choose: (place) => onChoose.current({ place }),
      frame: () => cells.startFrame(),
    });
    view.current = made;
    const read = (): void => setStyle(readMapStyle(context, darkness.matches ? 'dark' : 'light'));
    read();
    darkness.addEventListener('change', read);
    return () => {
      made.close();
      darkness.removeEventListener('change', read);
    };
  }, [cells, point]);
  useEffect(() => {
    onChoose.current = props.onChoose;
    if (style !== undefined) view.current?.show(shownOf(props, style, cells, pointed));
  });
  const isShown = style !== undefined;
  useEffect(() => {
    if (props.flight === undefined || !isShown) return;
    view.current?.flyTo(props.flight);
    point(undefined);
  }, [props.flight, isShown, point]);
  return { canvas, view };
}

function shownOf(
  props: MapProps,
  style: MapStyle,
  cells: Cells,
  pointed: Prefix | undefined,
): Shown {
  const { scene, snapshot, colours, choice, isPast } = props;
  return {
    scene,
    style,
    colours,
    nameOf: (member) => nameOf(snapshot, member),
    isHere: (member) => snapshot.members[member]?.health === 'here',
    isSilent: (member) => snapshot.members[member]?.health === 'silent',
    // Single addresses are known only for the local node, and only for the present.
    cellsIn: (block) => (isPast || block.reportedBy !== undefined ? undefined : cells.in(block)),
    chosen: choice.member,
    highlights: buildHighlights(props, pointed),
  };
}

function buildHighlights(
  { scene, snapshot, fresh, choice }: MapProps,
  pointed: Prefix | undefined,
): readonly Highlight[] {
  const { pool, name } = scene;
  const marks: Highlight[] = fresh
    .filter((move) => move.pool === name)
    .map(({ prefix, untilMs }) => ({
      rect: rectOf(pool, prefixOf(prefix)),
      kind: 'fresh',
      untilMs,
    }));
  for (const block of Object.values(snapshot.pins).flatMap(({ blocks }) => blocks)) {
    if (block.pool === name)
      marks.push({ rect: rectOf(pool, prefixOf(block.prefix)), kind: 'pin' });
  }
  if (pointed !== undefined) marks.push({ rect: rectOf(pool, pointed), kind: 'pointer' });
  if (choice.place !== undefined) marks.push({ rect: rectOf(pool, choice.place), kind: 'cursor' });
  return marks;
}
