import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { PHONE, SHORT } from "../../page/screens.ts";
import { px, useSize } from "./parts.tsx";

/** Heights of a row, px: with a mouse, and on a phone. */
const ROW_HEIGHT = 24;
const TOUCH_ROW_HEIGHT = 40;
/** Rows beyond each end of the visible ones. */
const SPARE_ROWS = 2;

export interface ListRow {
  readonly class?: string;
  readonly cells: ComponentChildren;
}

interface Props {
  readonly id: string;
  readonly label: string;
  readonly count: number;
  /** −1 for none. */
  readonly selected: number;
  /** The row that is scrolled into view whenever it changes. */
  readonly anchor: number;
  readonly row: (index: number) => ListRow;
  readonly onChoose: (index: number) => void;
}

/** A list box of any length, which has elements only for the visible rows. It must have a row. */
export function VirtualList({ id, label, count, selected, anchor, row, onChoose }: Props): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const { height } = useSize(box);
  const [scrollTop, setScrollTop] = useState(0);
  const rowHeight = matchMedia(`${PHONE},${SHORT}`).matches ? TOUCH_ROW_HEIGHT : ROW_HEIGHT;
  const pageRows = Math.max(1, Math.floor(height / rowHeight));
  const wasChosenHere = useRef(false);

  useLayoutEffect(() => {
    const element = box.current as HTMLElement;
    const top = anchor * rowHeight;
    const isVisible = top >= element.scrollTop && top + rowHeight <= element.scrollTop + height;
    if (!isVisible && height > 0) {
      const nearest = Math.min(top, Math.max(element.scrollTop, top + rowHeight - height));
      element.scrollTop = wasChosenHere.current ? nearest : (anchor - Math.floor(pageRows / 2)) * rowHeight;
    }
    wasChosenHere.current = false;
    setScrollTop(element.scrollTop);
  }, [anchor, count, height, rowHeight, pageRows]);

  const choose = (index: number): void => {
    wasChosenHere.current = true;
    onChoose(Math.max(0, Math.min(count - 1, index)));
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const steps = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: pageRows,
      PageUp: -pageRows,
      End: count,
      Home: -count,
      Enter: 0,
    };
    const step = (steps as Readonly<Record<string, number>>)[event.key];
    if (step === undefined) return;
    event.preventDefault();
    choose(selected < 0 && Math.abs(step) === 1 ? anchor : Math.max(selected, anchor) + step);
  };

  const first = Math.max(0, Math.min(count - pageRows, Math.floor(scrollTop / rowHeight)) - SPARE_ROWS);
  const end = Math.min(count, first + pageRows + 2 * SPARE_ROWS + 1);
  const rows = Array.from({ length: end - first }, (_, place) => {
    const index = first + place;
    const { cells, class: name = "" } = row(index);
    return (
      <div
        id={`${id}-${index}`}
        class={`item ${name}`}
        style={{ top: px(index * rowHeight), height: px(rowHeight) }}
        role="option"
        aria-selected={index === selected}
        aria-posinset={index + 1}
        aria-setsize={count}
        onClick={() => choose(index)}
      >
        {cells}
      </div>
    );
  });
  return (
    <div
      id={id}
      ref={box}
      class="items"
      role="listbox"
      tabIndex={0}
      aria-label={label}
      aria-activedescendant={selected >= first && selected < end ? `${id}-${selected}` : undefined}
      onScroll={({ currentTarget }) => setScrollTop(currentTarget.scrollTop)}
      onKeyDown={onKeyDown}
    >
      <div style={{ height: px(count * rowHeight) }}>{rows}</div>
    </div>
  );
}
