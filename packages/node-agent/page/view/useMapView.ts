/** Keeps the canvas in step with what the page shows. */
import { type Prefix, prefixOf } from '@hedgerow/core/address';
import type { RefObject } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Cells } from '../feed/cells.ts';
import { rectOf } from '../map/hilbert.ts';
import { type MapStyle, readMapStyle } from '../paint/mapStyle.ts';
import type { Highlight } from '../paint/picture.ts';
import { nameOf } from '../text/names.ts';
import type { MapProps } from '../types.ts';
import { type MapContent, MapView } from './mapView.ts';

const darkModeQuery = matchMedia('(prefers-color-scheme: dark)');

/** Creates a `MapView` for a canvas, and keeps it updated. Calls `onHover` with the prefix under the pointer. */
export function useMapView(
  props: MapProps,
  hovered: Prefix | undefined,
  onHover: (place: Prefix | undefined) => void,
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
    const mapView = new MapView(canvas.current, context, {
      onHover,
      onSelect: (place) => onChoose.current({ place }),
      onFrame: () => cells.startFrame(),
    });
    view.current = mapView;
    const refreshStyle = (): void =>
      setStyle(readMapStyle(context, darkModeQuery.matches ? 'dark' : 'light'));
    refreshStyle();
    darkModeQuery.addEventListener('change', refreshStyle);
    return () => {
      mapView.close();
      darkModeQuery.removeEventListener('change', refreshStyle);
    };
  }, [cells, onHover]);
  useEffect(() => {
    onChoose.current = props.onChoose;
    if (style !== undefined) view.current?.show(buildContent(props, style, cells, hovered));
  });
  const isShown = style !== undefined;
  useEffect(() => {
    if (props.zoomTarget === undefined || !isShown) return;
    view.current?.flyTo(props.zoomTarget);
    onHover(undefined);
  }, [props.zoomTarget, isShown, onHover]);
  return { canvas, view };
}

function buildContent(
  props: MapProps,
  style: MapStyle,
  cells: Cells,
  hovered: Prefix | undefined,
): MapContent {
  const { scene, snapshot, colours, choice, isPast } = props;
  return {
    scene,
    style,
    colours,
    nameOf: (member) => nameOf(snapshot, member),
    isLocal: (member) => snapshot.members[member]?.health === 'here',
    isUnreachable: (member) => snapshot.members[member]?.health === 'silent',
    // Single addresses are known only for the present.
    cellsIn: (block) => (isPast ? undefined : cells.forBlock(block)),
    selectedMember: choice.member,
    highlights: buildHighlights(props, hovered),
  };
}

function buildHighlights(
  { scene, snapshot, conflicts, recentTransfers, choice }: MapProps,
  hovered: Prefix | undefined,
): readonly Highlight[] {
  const { pool, name } = scene;
  const marks: Highlight[] = recentTransfers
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
  if (hovered !== undefined) marks.push({ rect: rectOf(pool, hovered), kind: 'pointer' });
  if (choice.place !== undefined) marks.push({ rect: rectOf(pool, choice.place), kind: 'cursor' });
  for (const { place } of conflicts) marks.push({ rect: rectOf(pool, place), kind: 'conflict' });
  return marks;
}
