import { OVERVIEW, RunScale } from "../page/axis.ts";
import type { ReportModel } from "../model/model.ts";

/** The frame over the overview: shows the window of the timeline and lets it be dragged. */
export class Frame {
  readonly #frame: HTMLElement;
  readonly #host: HTMLElement;
  readonly #scale: RunScale;
  readonly #top: number;
  #cursor: HTMLElement | undefined;
  #shown = { from: 0, to: 0 };

  constructor(model: ReportModel, host: HTMLElement, change: (from: number, to: number) => void) {
    this.#host = host;
    this.#scale = new RunScale(model);
    this.#top = 7 + 15 * Math.max(1, ...model.faults.map((fault) => fault.row + 1));
    this.#frame = document.createElement("div");
    this.#frame.className = "frame";
    for (const side of ["a", "b"]) {
      const grip = document.createElement("i");
      grip.className = side;
      this.#frame.append(grip);
    }
    host.append(this.#frame);
    this.#drag(change);
    // A folded overview has no width until it is opened.
    host.closest("details")?.addEventListener("toggle", () => this.show(this.#shown.from, this.#shown.to));
  }

  show(from: number, to: number): void {
    this.#shown = { from, to };
    const scale = this.#host.clientWidth / OVERVIEW.width;
    const left = this.#x(from) * scale;
    this.#frame.style.left = `${String(left)}px`;
    this.#frame.style.width = `${String(Math.max(6, this.#x(to) * scale - left))}px`;
    this.#frame.style.top = `${String(this.#top * scale)}px`;
    this.#frame.style.bottom = `${String(24 * scale)}px`;
    this.#frame.dataset["from"] = String(from);
    this.#frame.dataset["to"] = String(to);
    this.#bringIntoSight(left, this.#x(to) * scale);
  }

  /** Shows the cursor on the overview, and lets a click beside the frame set it. */
  addCursor(goTo: (at: number) => void): void {
    this.#cursor = this.#host.appendChild(document.createElement("div"));
    this.#cursor.className = "cursor";
    this.#host.addEventListener("pointerdown", ({ target, clientX }) => {
      if (!this.#frame.contains(target as Node)) goTo(Math.max(0, this.#timeAt(clientX)));
    });
  }

  showCursor(at: number): void {
    this.#cursor?.style.setProperty("left", `${(this.#x(at) / OVERVIEW.width) * 100}%`);
  }

  /** On a narrow page the overview is wider than what it stands in, which scrolls. */
  #bringIntoSight(left: number, right: number): void {
    const wide = this.#host.parentElement;
    if (wide === null || wide.clientWidth >= this.#host.clientWidth) return;
    const { scrollLeft, clientWidth } = wide;
    if (left >= scrollLeft && right <= scrollLeft + clientWidth) return;
    wide.scrollLeft = Math.min(left - 20, right - clientWidth + 20);
  }

  #x(time: number): number {
    return this.#scale.x(time);
  }

  #timeAt(clientX: number): number {
    const { left, width } = this.#host.getBoundingClientRect();
    return this.#scale.time(((clientX - left) / width) * OVERVIEW.width);
  }

  #drag(change: (from: number, to: number) => void): void {
    this.#host.addEventListener("pointerdown", (down) => {
      const target = down.target as HTMLElement;
      const at = this.#timeAt(down.clientX);
      let from = Number(this.#frame.dataset["from"]);
      let to = Number(this.#frame.dataset["to"]);
      if (!this.#frame.contains(target)) {
        // A click beside the frame brings it there.
        const half = (to - from) / 2;
        from = at - half;
        to = at + half;
        change(from, to);
      }
      // The picture may scroll during the drag.
      const start = this.#x(at);
      const perPixel = OVERVIEW.width / this.#host.clientWidth;
      const moved = (move: PointerEvent): void => {
        const shift = this.#scale.time(start + (move.clientX - down.clientX) * perPixel) - at;
        if (target.classList.contains("a")) change(Math.min(from + shift, to - 1_000), to);
        else if (target.classList.contains("b")) change(from, Math.max(to + shift, from + 1_000));
        else change(from + shift, to + shift);
      };
      const ended = (): void => {
        removeEventListener("pointermove", moved);
        removeEventListener("pointerup", ended);
      };
      addEventListener("pointermove", moved);
      addEventListener("pointerup", ended);
      down.preventDefault();
    });
  }
}
