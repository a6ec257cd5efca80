/** The map's canvas, with hovering, zooming and keyboard navigation. */
import { bitsOf, type Prefix } from '@hedgerow/core/address';
import { select } from 'd3-selection';
import { type ZoomBehavior, zoom, zoomIdentity } from 'd3-zoom';
import 'd3-transition';
import {
  centreOn,
  type Frame,
  fitFrame,
  mapToScreen,
  maxScale,
  type Point,
  type Size,
  screenToMap,
  selectableLength,
  type Transform,
  zoomToRect,
} from '../map/camera.ts';
import { isSamePrefix, neighbour, prefixAt, rectOf } from '../map/hilbert.ts';
import { paint } from '../paint/paint.ts';
import type { Picture } from '../paint/picture.ts';

/** The content of the map. `MapView` adds the size and the camera. */
export type MapContent = Omit<Picture, 'size' | 'frame' | 'camera'>;

/** The callbacks of a `MapView`. */
interface MapCallbacks {
  /** Called with the prefix under the pointer, or with undefined outside the pool. */
  readonly onHover: (place: Prefix | undefined) => void;
  readonly onSelect: (place: Prefix) => void;
  /** Called before each frame is drawn. */
  readonly onFrame: () => void;
}

const zoomDurationMs = 450;
const fadeStepMs = 100;
const reducedMotionQuery = matchMedia('(prefers-reduced-motion: reduce)');

/** Controls the map's canvas and camera. Redraws only after a change. */
export class MapView {
  readonly #canvas: HTMLCanvasElement;
  readonly #context: CanvasRenderingContext2D;
  readonly #callbacks: MapCallbacks;
  readonly #zoom: ZoomBehavior<HTMLCanvasElement, unknown> = zoom();
  readonly #resizeObserver: ResizeObserver;
  #content: MapContent | undefined;
  #size: Size = { width: 1, height: 1 };
  #frame: Frame = { left: 0, top: 0, unit: 1 };
  #camera = zoomIdentity;
  #hovered: Prefix | undefined;
  #isDrawScheduled = false;

  constructor(
    canvas: HTMLCanvasElement,
    context: CanvasRenderingContext2D,
    callbacks: MapCallbacks,
  ) {
    this.#canvas = canvas;
    this.#context = context;
    this.#callbacks = callbacks;
    this.#zoom.on('zoom', ({ transform }) => {
      this.#camera = transform;
      this.draw();
    });
    select(canvas).call(this.#zoom).on('dblclick.zoom', null);
    canvas.addEventListener('pointermove', (event) =>
      this.#setHovered(this.#prefixUnderPointer(event)),
    );
    canvas.addEventListener('pointerleave', () => this.#setHovered(undefined));
    canvas.addEventListener('click', (event) => {
      const place = this.#prefixUnderPointer(event);
      if (place !== undefined) callbacks.onSelect(place);
    });
    canvas.addEventListener('dblclick', (event) => {
      const place = this.#prefixUnderPointer(event);
      if (place !== undefined) this.flyTo(place);
    });
    this.#resizeObserver = new ResizeObserver(() => this.#resize());
    this.#resizeObserver.observe(canvas);
    // A search can open this view and zoom before the observer's first report.
    this.#resize();
  }

  close(): void {
    this.#resizeObserver.disconnect();
  }

  /** Sets the content for the next frame. Resets the zoom if the pool is a different one or has grown. */
  show(content: MapContent): void {
    const before = this.#content?.scene;
    this.#content = content;
    const { name, pool } = content.scene;
    if (before?.name !== name || before.pool.length !== pool.length) this.#fitToCanvas();
    this.draw();
  }

  /** Zooms to a prefix, close enough to show its contents. */
  flyTo(place: Prefix): void {
    const { scene } = this.#content ?? {};
    if (scene === undefined) return;
    const isAddress = place.length === bitsOf(place.family);
    const maxZoom = maxScale(scene, this.#frame);
    const screenFraction = isAddress ? 0.12 : 0.7;
    this.#move(
      zoomToRect(this.#frame, this.#size, rectOf(scene.pool, place), screenFraction, maxZoom),
    );
  }

  /** Zooms out to the whole pool. */
  resetZoom(): void {
    this.#move(zoomIdentity);
  }

  /** Multiplies the zoom by `factor`. Centres on `place` if given, and otherwise keeps the centre. */
  zoomBy(factor: number, place?: Prefix): void {
    const { scene } = this.#content ?? {};
    if (scene === undefined) return;
    const k = Math.min(Math.max(this.#camera.k * factor, 1), maxScale(scene, this.#frame));
    this.#move(centreOn(this.#frame, this.#size, this.#middle(place), k));
  }

  /**
   * Returns the prefix that an arrow key selects: the neighbour of `place`. If `place` is too large or too small to
   * select at this zoom, returns the selectable prefix at its centre.
   */
  adjacentPrefix(place: Prefix | undefined, dx: number, dy: number): Prefix | undefined {
    const { scene } = this.#content ?? {};
    if (scene === undefined) return undefined;
    const length = selectableLength(scene, this.#frame, this.#camera.k);
    if (place?.length === length) return neighbour(scene.pool, place, dx, dy);
    const { x, y } = this.#middle(place);
    return prefixAt(scene.pool, x, y, length);
  }

  /** Centres the map on a prefix, unless it is already fully visible. */
  reveal(place: Prefix): void {
    const { scene } = this.#content ?? {};
    if (scene === undefined) return;
    const { x, y, width, height } = mapToScreen(
      this.#frame,
      this.#camera,
      rectOf(scene.pool, place),
    );
    const isFullyVisible =
      x >= 0 && y >= 0 && x + width <= this.#size.width && y + height <= this.#size.height;
    if (!isFullyVisible) this.zoomBy(1, place);
  }

  /** Draws with the next frame. */
  draw(): void {
    if (this.#isDrawScheduled) return;
    this.#isDrawScheduled = true;
    requestAnimationFrame(() => {
      this.#isDrawScheduled = false;
      if (this.#content === undefined) return;
      this.#callbacks.onFrame();
      const view = { size: this.#size, frame: this.#frame, camera: this.#camera };
      paint(this.#context, { ...this.#content, ...view }, devicePixelRatio);
      const isFading = this.#content.highlights.some(({ untilMs = 0 }) => untilMs > Date.now());
      if (isFading) setTimeout(() => this.draw(), fadeStepMs);
    });
  }

  /** The centre of `place`, or else of the screen, in map units. */
  #middle(place: Prefix | undefined): Point {
    const { scene } = this.#content ?? {};
    if (scene !== undefined && place !== undefined) {
      const { x, y, width, height } = rectOf(scene.pool, place);
      return { x: x + width / 2, y: y + height / 2 };
    }
    return screenToMap(this.#frame, this.#camera, this.#size.width / 2, this.#size.height / 2);
  }

  #setHovered(place: Prefix | undefined): void {
    if (isSamePrefix(place, this.#hovered)) return;
    this.#hovered = place;
    this.#callbacks.onHover(place);
  }

  #prefixUnderPointer({ offsetX, offsetY }: MouseEvent): Prefix | undefined {
    const { scene } = this.#content ?? {};
    if (scene === undefined) return undefined;
    const { x, y } = screenToMap(this.#frame, this.#camera, offsetX, offsetY);
    return prefixAt(scene.pool, x, y, selectableLength(scene, this.#frame, this.#camera.k));
  }

  #move({ x, y, k }: Transform, skipsAnimation: boolean = reducedMotionQuery.matches): void {
    const extent = this.#extent();
    const unconstrained = zoomIdentity.translate(x, y).scale(k);
    const to = this.#zoom.constrain()(unconstrained, extent, extent);
    if (skipsAnimation) select(this.#canvas).call(this.#zoom.transform, to);
    else select(this.#canvas).transition().duration(zoomDurationMs).call(this.#zoom.transform, to);
  }

  #resize(): void {
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    const middle = this.#middle(undefined);
    const { k } = this.#camera;
    this.#size = { width, height };
    this.#canvas.width = Math.round(width * devicePixelRatio);
    this.#canvas.height = Math.round(height * devicePixelRatio);
    this.#fitToCanvas();
    // Keep the previous centre and zoom.
    if (k > 1) this.#move(centreOn(this.#frame, this.#size, middle, k), true);
    this.draw();
  }

  /** Fits the pool into the canvas. */
  #fitToCanvas(): void {
    const { scene } = this.#content ?? {};
    if (scene === undefined) return;
    this.#frame = fitFrame(scene.pool, this.#size);
    this.#zoom.scaleExtent([1, maxScale(scene, this.#frame)]).translateExtent(this.#extent());
    select(this.#canvas).call(this.#zoom.transform, zoomIdentity);
  }

  #extent(): [[number, number], [number, number]] {
    return [
      [0, 0],
      [this.#size.width, this.#size.height],
    ];
  }
}
