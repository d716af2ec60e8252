// The gestures on the lanes. The wheel scrolls, Ctrl + wheel and a pinch zoom, a drag pans, Shift + drag measures, and a click selects.
import { hitAt, type Hit } from "./hover.ts";
import type { Scene } from "./scene.ts";
import type { TimeWindow } from "./time-window.ts";
import type { Timeline } from "./timeline.ts";
import { timeAt, type View } from "./view.ts";

export interface PointerHandlers {
  readonly window: TimeWindow;
  readonly hover: (hit: Hit | undefined) => void;
  /** A click: on an event, or beside all of them at a moment. */
  readonly choose: (hit: Hit | undefined, at: number) => void;
  readonly measure: (anchor: number, end: number) => void;
}

/** A pointer that moves less than this, in px, clicks. */
const DRAG_MIN = 4;
/** A turn of the wheel by this many px zooms by the factor e. */
const WHEEL_SCALE = 150;
/** A notch of a mouse wheel counts as this many px, so that it zooms no faster than a touchpad. */
const WHEEL_STEP_MAX = 40;

export function listenToPointer(timeline: Timeline, handlers: PointerHandlers): void {
  const { canvas } = timeline;
  const { window } = handlers;
  /** The x of each pointer that is down. */
  const pointers = new Map<number, number>();
  let start: { readonly view: View; readonly xs: readonly number[] } | undefined;
  let hasMoved = false;
  /** The moment at which a measurement began. */
  let anchor: number | undefined;
  const place = ({ clientX, clientY }: MouseEvent): [number, number] => {
    const { left, top } = canvas.getBoundingClientRect();
    return [clientX - left, clientY - top];
  };
  const restart = (): void => {
    const view = timeline.frame?.scene.view;
    start = view && { view, xs: [...pointers.values()] };
  };

  canvas.addEventListener("wheel", (event) => turnWheel(event, timeline, window), { passive: false });
  canvas.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    canvas.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, place(event)[0]);
    hasMoved = pointers.size > 1;
    anchor = event.shiftKey && timeline.frame ? readTrueTime(timeline.frame.scene, place(event)) : undefined;
    // Shift would extend the selection of text.
    if (event.shiftKey) event.preventDefault();
    restart();
  });
  canvas.addEventListener("pointermove", (event) => {
    const { frame } = timeline;
    if (!pointers.has(event.pointerId) || start === undefined) {
      if (frame !== undefined) handlers.hover(hitAt(frame, place(event)));
      return;
    }
    pointers.set(event.pointerId, place(event)[0]);
    const xs = [...pointers.values()];
    hasMoved ||= Math.abs((xs[0] ?? 0) - (start.xs[0] ?? 0)) >= DRAG_MIN;
    if (!hasMoved) return;
    if (anchor !== undefined && frame !== undefined) handlers.measure(anchor, readTrueTime(frame.scene, place(event)));
    else window.show(...follow(start.view, start.xs, xs));
  });
  for (const type of ["pointerup", "pointercancel"] as const)
    canvas.addEventListener(type, (event) => {
      const { frame } = timeline;
      const isClick = pointers.delete(event.pointerId) && !hasMoved && type === "pointerup";
      restart();
      if (!isClick || frame === undefined) return;
      const [x, y] = place(event);
      if (x >= frame.scene.view.left - 10) handlers.choose(hitAt(frame, [x, y]), readTrueTime(frame.scene, [x, y]));
    });
  canvas.addEventListener("pointerleave", () => handlers.hover(undefined));
}

/** On the axis of the HLC, the same x is another moment in each lane. */
function readTrueTime({ view, boxes, scrollTop }: Scene, [x, y]: readonly [number, number]): number {
  const box = boxes.find(({ top, bottom }) => y + scrollTop >= top && y + scrollTop < bottom);
  return timeAt(view, x, box?.members[0]);
}

function turnWheel(event: WheelEvent, { frame }: Timeline, window: TimeWindow): void {
  if (frame === undefined) return;
  const { view } = frame.scene;
  const { deltaX, deltaY, offsetX } = event;
  if (event.ctrlKey || event.metaKey) {
    const turn = Math.max(-WHEEL_STEP_MAX, Math.min(WHEEL_STEP_MAX, deltaY));
    window.show(...window.scaled(Math.exp(turn / WHEEL_SCALE), timeAt(view, Math.max(view.left, offsetX))));
  } else if (Math.abs(deltaX) > Math.abs(deltaY)) window.show(...follow(view, [deltaX], [0]));
  else return;
  event.preventDefault();
}

/** The range in which the moments that were under one or two pointers are under them again. */
function follow(view: View, before: readonly number[], now: readonly number[]): [from: number, to: number] {
  const [a0 = 0, b0 = a0] = before;
  const [a1 = 0, b1 = a1] = now;
  const scale = Math.abs(b1 - a1) < DRAG_MIN ? 1 : Math.abs((b0 - a0) / (b1 - a1));
  return [timeAt(view, a0 + (view.left - a1) * scale), timeAt(view, a0 + (view.right - a1) * scale)];
}
