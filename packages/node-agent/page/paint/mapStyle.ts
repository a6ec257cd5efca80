/** Colours and patterns of the map, as the style sheet has them. */
import type { Theme } from '../map/colours.ts';

/** The map's colours, font and patterns in the current theme. */
export interface MapStyle {
  readonly theme: Theme;
  readonly background: string;
  readonly spare: string;
  readonly text: string;
  readonly alarm: string;
  readonly highlight: string;
  readonly font: string;
  /** Patterns over a member's colour: lines for cooldown or hold-down, a lattice for disputes, dots for unreachable. */
  readonly cooldownPattern: CanvasPattern | string;
  readonly disputedPattern: CanvasPattern | string;
  readonly unreachablePattern: CanvasPattern | string;
}

/** The dark overlay colour of both themes, with the given opacity. */
export const overlayColour = (opacity: number): string => `oklch(0.2 0.02 260 / ${opacity})`;

/** Reads the style sheet as it is now. */
export function readMapStyle(context: CanvasRenderingContext2D, theme: Theme): MapStyle {
  const style = getComputedStyle(document.documentElement);
  const read = (name: string): string => style.getPropertyValue(name).trim();
  const alarm = read('--alarm');
  return {
    theme,
    background: read('--ground'),
    spare: read('--spare'),
    text: read('--text'),
    alarm,
    highlight: read('--mark'),
    font: read('--font'),
    cooldownPattern: createPattern(context, overlayColour(0.5), (tile) => {
      tile.moveTo(-2, 6);
      tile.lineTo(6, -2);
      tile.moveTo(2, 10);
      tile.lineTo(10, 2);
    }),
    disputedPattern: createPattern(context, alarm, (tile) => {
      tile.lineWidth = 0.9;
      tile.moveTo(0, 0);
      tile.lineTo(8, 8);
      tile.moveTo(8, 0);
      tile.lineTo(0, 8);
    }),
    unreachablePattern: createPattern(context, overlayColour(0.45), (tile) => {
      for (const [x, y] of [
        [1, 2],
        [5, 6],
      ] as const) {
        tile.moveTo(x, y);
        tile.lineTo(x + 1.4, y);
      }
    }),
  };
}

const tileSize = 8;

function createPattern(
  context: CanvasRenderingContext2D,
  colour: string,
  draw: (tile: CanvasRenderingContext2D) => void,
): CanvasPattern | string {
  const canvas = document.createElement('canvas');
  const scale = devicePixelRatio;
  canvas.width = tileSize * scale;
  canvas.height = tileSize * scale;
  const tile = canvas.getContext('2d');
  if (tile === null) return colour;
  tile.scale(scale, scale);
  tile.strokeStyle = colour;
  tile.lineWidth = 1.4;
  tile.beginPath();
  draw(tile);
  tile.stroke();
  const pattern = context.createPattern(canvas, 'repeat');
  // Undo the tile's scaling, because the target context also scales by the device pixel ratio.
  pattern?.setTransform(new DOMMatrix().scale(1 / scale));
  return pattern ?? colour;
}
