/** Height of a row, px, as the style sheet has it. */
const ROW = 24;
/** Rows that the tallest list shows, and further ones on each side. */
const IN_SIGHT = 15;
const SPARE = 3;

export interface ListSource {
  /** Fills the element of a row. */
  fill(row: HTMLElement, index: number): void;
  /** The reader chose a row, by pointer or key. */
  choose(index: number): void;
}

/** A list box of any length, which has elements only for the rows in sight. */
export class VirtualList {
  readonly #box: HTMLElement;
  readonly #body = document.createElement("div");
  readonly #source: ListSource;
  readonly #rows = new Map<number, HTMLElement>();
  #count = 0;
  #selected = -1;

  constructor(box: HTMLElement, source: ListSource) {
    this.#box = box;
    this.#source = source;
    box.append(this.#body);
    box.addEventListener("scroll", () => this.#draw());
    box.addEventListener("keydown", (event) => this.#onKey(event));
    box.addEventListener("click", ({ target }) => {
      const chosen = [...this.#rows].find(([, row]) => row.contains(target as Node));
      if (chosen !== undefined) this.#choose(chosen[0]);
    });
  }

  /** Replaces all rows. @param middle  The row to show in the middle. */
  reset(count: number, selected: number, middle = selected): void {
    this.#count = count;
    this.#selected = selected;
    this.#rows.clear();
    this.#body.replaceChildren();
    this.#body.style.height = `${count * ROW}px`;
    // A list box without options is invalid.
    this.#box.hidden = count === 0;
    this.#box.scrollTop = Math.max(0, middle - Math.floor(this.#box.clientHeight / ROW / 2)) * ROW;
    this.#draw();
  }

  #onKey(event: KeyboardEvent): void {
    const page = Math.floor(this.#box.clientHeight / ROW);
    const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, End: Infinity, Home: -Infinity };
    const step = (steps as Readonly<Record<string, number>>)[event.key];
    if (step === undefined) return;
    event.preventDefault();
    this.#choose(Math.max(0, Math.min(this.#count - 1, this.#selected + step)));
  }

  #choose(index: number): void {
    const box = this.#box;
    this.#selected = index;
    box.scrollTop = Math.min(index * ROW, Math.max(box.scrollTop, (index + 1) * ROW - box.clientHeight));
    this.#draw();
    this.#source.choose(index);
  }

  #draw(): void {
    const top = Math.floor(this.#box.scrollTop / ROW);
    const first = Math.max(0, top - SPARE);
    const end = Math.min(this.#count, top + IN_SIGHT + SPARE);
    for (const [index, row] of this.#rows) {
      if (index >= first && index < end) continue;
      row.remove();
      this.#rows.delete(index);
    }
    let next: HTMLElement | null = null;
    for (let index = end - 1; index >= first; index--) {
      const row: HTMLElement = this.#rows.get(index) ?? this.#body.insertBefore(this.#create(index), next);
      row.setAttribute("aria-selected", String(index === this.#selected));
      next = row;
    }
    const active = this.#rows.get(this.#selected);
    if (active === undefined) this.#box.removeAttribute("aria-activedescendant");
    else this.#box.setAttribute("aria-activedescendant", active.id);
  }

  #create(index: number): HTMLElement {
    const row = document.createElement("div");
    row.id = `${this.#box.id}-${index}`;
    row.className = "row";
    row.style.top = `${index * ROW}px`;
    row.setAttribute("role", "option");
    row.setAttribute("aria-posinset", String(index + 1));
    row.setAttribute("aria-setsize", String(this.#count));
    this.#source.fill(row, index);
    this.#rows.set(index, row);
    return row;
  }
}

/** Appends an element with a text. A user's text reaches the lists only in this way, so it is never markup. */
export function addCell(parent: HTMLElement, text: string, className = "", tag = "span"): HTMLElement {
  const cell = parent.appendChild(document.createElement(tag));
  cell.textContent = text;
  cell.className = className;
  if (text.length > 8) cell.title = text;
  return cell;
}
