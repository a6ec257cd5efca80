/** The map with its status line, legend and keyboard shortcuts. */
import type { Prefix } from '@hedgerow/core/address';
import { useState } from 'preact/hooks';
import { Age } from '../panels/age.tsx';
import { Legend } from '../panels/legend.tsx';
import { useKeys } from '../panels/useKeys.ts';
import { blockAt, describePlace } from '../text/prefixText.ts';
import type { MapProps, MapSelection } from '../types.ts';
import type { MapView } from './mapView.ts';
import { useMapView } from './useMapView.ts';

export function MapPanel(props: MapProps) {
  const { scene, snapshot, choice, onChoose } = props;
  const [hovered, setHovered] = useState<Prefix>();
  const { canvas, view } = useMapView(props, hovered, setHovered);
  useKeys((key) => {
    const isHandled = view.current !== null && onKey(key, view.current, choice, onChoose);
    // The status line follows the keys, even if the pointer rests on the map.
    if (isHandled) setHovered(undefined);
    return isHandled;
  });
  const place = hovered ?? choice.place;
  const statusText = place === undefined ? '' : describePlace(scene, snapshot, place);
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
      <footer>
        <output aria-live="polite">
          {statusText || `${scene.name}  /${scene.pool.length} in blocks of /${scene.blockLength}`}
          {/* Hidden from screen readers, which would announce the age every second. */}
          <span aria-hidden="true">
            <Age reportedBy={place && blockAt(scene, place)?.reportedBy} />
          </span>
        </output>
        <Legend />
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
            onClick={() => view.current?.resetZoom()}
          >
            ⤢
          </button>
        </div>
      </footer>
    </main>
  );
}

const arrowKeyOffsets: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};

/** Returns true if the key is one of the map's shortcuts. */
function onKey(
  key: string,
  view: MapView,
  { place }: MapSelection,
  onChoose: (choice: MapSelection) => void,
): boolean {
  const offset = arrowKeyOffsets[key];
  if (offset !== undefined) {
    const next = view.adjacentPrefix(place, ...offset);
    if (next !== undefined) {
      onChoose({ place: next });
      view.reveal(next);
    }
  } else if (key === 'Enter' && place !== undefined) view.flyTo(place);
  else if (key === '+' || key === '=') view.zoomBy(2, place);
  else if (key === '-') view.zoomBy(0.5, place);
  else if (key === '0' || key === 'Home') view.resetZoom();
  else if (key === 'Escape') {
    onChoose({});
    view.resetZoom();
  } else return false;
  return true;
}
