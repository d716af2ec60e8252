// Small parts that several panes use.
import type { JSX, RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { formatSeconds } from "../../../text/units.ts";
import { visibleText } from "../../../text/visible-text.ts";
import { shorten } from "../../../text/words.ts";
import { abbreviateName } from "../../model/distinct-names.ts";
import type { ReportModel } from "../../model/model.ts";
import { ICONS, type IconName } from "../../page/icons.ts";
import type { Actions } from "../actions.ts";
import { measureText } from "../measure-text.ts";
import type { RunEvent } from "../run-events.ts";
import type { Store } from "../store.ts";

export interface PaneProps {
  readonly store: Store;
  readonly actions: Actions;
}

/** No line of a pane has room for more characters. */
const LINE_LENGTH_MAX = 400;
/** Characters of a node's name in the list. */
const NAME_LENGTH = 10;

export function Icon({ name }: { readonly name: IconName }): JSX.Element {
  return (
    <svg class={`i ${name}`} viewBox="0 0 16 16" aria-hidden="true">
      <path d={ICONS[name]} />
    </svg>
  );
}

export function IconButton(props: {
  readonly icon: IconName;
  readonly label: string;
  readonly id?: string;
  readonly onClick: () => void;
}): JSX.Element {
  return (
    <button
      type="button"
      id={props.id}
      class="btn square"
      aria-label={props.label}
      title={props.label}
      onClick={props.onClick}
    >
      <Icon name={props.icon} />
    </button>
  );
}

/** A text of the run in one line, with all of it as its tooltip. */
export function Line({
  text,
  title = text,
  class: name = "",
}: {
  readonly text: string;
  /** The whole text, if `text` is an abbreviation. */
  readonly title?: string;
  readonly class?: string | undefined;
}): JSX.Element {
  const shown = visibleText(shorten(text, LINE_LENGTH_MAX));
  return (
    <span
      class={`one-line ${name}`}
      title={title.length > 12 ? visibleText(shorten(title, LINE_LENGTH_MAX)) : undefined}
    >
      {shown}
    </span>
  );
}

/** The nodes of an event, with long names abbreviated so that both ends of a message stay visible. */
export function Who({
  model,
  event,
  length = NAME_LENGTH,
}: {
  readonly model: ReportModel;
  readonly event: RunEvent;
  readonly length?: number;
}): JSX.Element {
  const { names, messages } = model;
  const { kind, key = -1, lane, who } = event;
  const abbreviate = (index: number | undefined): string => abbreviateName(names[index ?? -1] ?? "", names, length);
  let text = who;
  if (kind === "message") text = `${abbreviate(lane)} → ${abbreviate(messages.to[key])}`;
  else if (who === names[lane]) text = abbreviateName(who, names, 2 * length + 2);
  return <Line text={text} title={who} />;
}

/** The width that {@link Who} needs in the list, px. */
export function measureWho({ names }: ReportModel): number {
  const widths = names.map((name) => measureText(visibleText(abbreviateName(name, names, NAME_LENGTH)), 600, 12.5));
  return Math.ceil(2 * Math.max(24, ...widths) + 22);
}

export function Time({ at }: { readonly at: number }): JSX.Element {
  return <span class="time">{formatSeconds(Math.round(at))}</span>;
}

/** Buttons of which one is pressed. */
export function Choice<Value extends string | number>(props: {
  readonly label: string;
  readonly id?: string;
  readonly class?: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, text: string])[];
  readonly onChoose: (value: Value) => void;
}): JSX.Element {
  return (
    <div id={props.id} class={props.class ?? "set"} role="group" aria-label={props.label}>
      {props.options.map(([value, text]) => (
        <button
          type="button"
          key={value}
          class="btn"
          aria-pressed={value === props.value}
          onClick={() => props.onChoose(value)}
        >
          {text}
        </button>
      ))}
    </div>
  );
}

/** The inner size of an element, in px. It keeps the last one while the element is hidden. */
export function useSize(element: RefObject<HTMLElement | null>): { readonly width: number; readonly height: number } {
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const box = element.current as HTMLElement;
    const measure = (): void => {
      const { clientWidth: width, clientHeight: height } = box;
      if (width > 0) setSize((last) => (last.width === width && last.height === height ? last : { width, height }));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(box);
    measure();
    return () => observer.disconnect();
  }, [element]);
  return size;
}

export function px(length: number): string {
  return `${length}px`;
}
