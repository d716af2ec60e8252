// The handle between two panes. It sets a CSS variable, so the sizes of the style sheet apply until it is moved.
import type { JSX, TargetedPointerEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";

/** The limits of a pane and the step of a key, in percent of the timeline's height or width. */
const SHARE_MIN = 15;
const SHARE_MAX = 70;
const KEY_STEP = 5;

/** `edge`: the side of the timeline from which the pane reaches to its divider. */
const PANES = {
  list: { label: "Height of the list", edge: "bottom", grows: "ArrowUp", shrinks: "ArrowDown" },
  map: { label: "Height of the map", edge: "top", grows: "ArrowDown", shrinks: "ArrowUp" },
  side: { label: "Width of the map and the details", edge: "right", grows: "ArrowLeft", shrinks: "ArrowRight" },
} as const;

export function Divider({ pane }: { readonly pane: keyof typeof PANES }): JSX.Element {
  const { label, edge, grows, shrinks } = PANES[pane];
  const handle = useRef<HTMLDivElement>(null);
  const [share, setShare] = useState(SHARE_MIN);
  const findFrame = (): HTMLElement => handle.current?.closest(".panes") as HTMLElement;
  const shareAt = (x: number, y: number): number => {
    const { top, right, bottom, width, height } = findFrame().getBoundingClientRect();
    return 100 * { top: (y - top) / height, bottom: (bottom - y) / height, right: (right - x) / width }[edge];
  };
  const measure = (): number => {
    const { x, y, width, height } = (handle.current as HTMLElement).getBoundingClientRect();
    return Math.round(shareAt(x + width / 2, y + height / 2)) || SHARE_MIN;
  };
  /** Without a share, the pane gets its usual size again. */
  const resize = (wanted?: number): void => {
    const size = wanted === undefined ? "" : `${Math.max(SHARE_MIN, Math.min(SHARE_MAX, wanted))}%`;
    findFrame().style.setProperty(`--${pane}`, size);
    setShare(measure());
  };
  const drag = ({ currentTarget, pointerId, clientX, clientY }: TargetedPointerEvent<HTMLElement>): void => {
    if (currentTarget.hasPointerCapture(pointerId)) resize(shareAt(clientX, clientY));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === grows) resize(measure() + KEY_STEP);
    else if (event.key === shrinks) resize(measure() - KEY_STEP);
    else if (event.key === "Enter") resize();
    else return;
    event.preventDefault();
  };
  useEffect(() => setShare(measure()), []);
  return (
    <div
      ref={handle}
      class="divider desktop"
      role="separator"
      tabIndex={0}
      aria-label={label}
      aria-orientation={edge === "right" ? "vertical" : "horizontal"}
      aria-valuemin={SHARE_MIN}
      aria-valuemax={SHARE_MAX}
      aria-valuenow={share}
      onPointerDown={(event) => {
        event.preventDefault();
        event.currentTarget.setPointerCapture(event.pointerId);
      }}
      onPointerMove={drag}
      onDblClick={() => resize()}
      onKeyDown={onKeyDown}
    />
  );
}
