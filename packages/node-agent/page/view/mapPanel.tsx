/** The map with its status line, legend and keyboard shortcuts. */
import type { Prefix } from '@hedgerow/core/address';
import { useState } from 'preact/hooks';
import { Age } from '../panels/age.tsx';
import { Legend } from '../panels/legend.tsx';
import { useKeys } from '../panels/useKeys.ts';
import type { Choice, MapProps } from '../types.ts';
import { blockAt, describe } from '../words/place.ts';
import type { MapView } from './mapView.ts';
import { useMapView } from './useMapView.ts';

export function MapPanel(props: MapProps) {
  const { scene, snapshot, choice, onChoose } = props;
  const [pointed, point] = useState<Prefix>();
  const { canvas, view } = useMapView(props, pointed, point);
  useKeys((key) => {
    const isUsed = view.current !== null && onKey(key, view.current, choice, onChoose);
    // The status line follows the keys, even if the pointer rests on the map.
    if (isUsed) point(undefined);
    return isUsed;
  });
  const place = pointed ?? choice.place;
  const statusText = place === undefined ? '' : describe(scene, snapshot, place);
  return (
    <main class="map">
      <div
        class="canvas"
        role="application"
        // biome-ignore lint/a11y/noNoninteractiveTabindex: an application takes keys
        tabIndex={0}
        aria-label={`Map of the pool ${scene.name}. Arrow keys move the selection, Enter zooms to it, and Escape shows the whole pool.`}
      >
        <canvas ref={canvas} />
      </div>
      <div class="tools">
        <button type="button" title="Zoom in (+)" onClick={() => view.current?.zoomBy(2)}>
          +
        </button>
        <button type="button" title="Zoom out (-)" onClick={() => view.current?.zoomBy(0.5)}>
          −
        </button>
        <button
          type="button"
          title="Show the whole pool (0)"
          onClick={() => view.current?.flyOut()}
        >
          ⤢
        </button>
      </div>
      <footer>
        <output aria-live="polite">
          {statusText || `${scene.name}  /${scene.pool.length} in blocks of /${scene.blockLength}`}
          {/* Hidden from screen readers, which would announce the age every second. */}
          <span aria-hidden="true">
            <Age reportedBy={place && blockAt(scene, place)?.reportedBy} />
          </span>
        </output>
        <Legend />
      </footer>
    </main>
  );
}

const arrows: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** Returns true if the key is one of the map's shortcuts. */
function onKey(
  key: string,
  view: MapView,
  { place }: Choice,
  onChoose: (choice: Choice) => void,
): boolean {
  const arrow = arrows[key];
  if (arrow !== undefined) {
    const next = view.beside(place, ...arrow);
    if (next !== undefined) {
      onChoose({ place: next });
      view.reveal(next);
    }
  } else if (key === 'Enter' && place !== undefined) view.flyTo(place);
  else if (key === '+' || key === '=') view.zoomBy(2, place);
  else if (key === '-') view.zoomBy(0.5, place);
  else if (key === '0' || key === 'Home') view.flyOut();
  else if (key === 'Escape') {
    onChoose({});
    view.flyOut();
  } else return false;
  return true;
}
