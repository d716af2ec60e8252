import { formatMoment, type RequestIndex } from "./request-index.ts";
import { addCell, VirtualList } from "./virtual-list.ts";

/** The printed lines of all nodes, with the cursor as a row among them. */
export class LogList {
  readonly #index: RequestIndex;
  readonly #list: VirtualList;
  readonly #all: readonly number[];
  #shown: readonly number[];
  #request = -1;
  #isOnly = false;
  #cursor = 0;
  /** The row of the cursor. */
  #now = 0;
  #chosen = -1;

  constructor(box: HTMLElement, index: RequestIndex, choose: (line: number) => void) {
    this.#index = index;
    this.#shown = this.#all = Array.from(index.table.lines.time, (_, line) => line);
    this.#list = new VirtualList(box, {
      fill: (row, at) => this.#fill(row, at),
      choose: (at) => {
        // A key that moves onto the cursor's row means the line after it.
        const line = this.#shown[at > this.#now ? at - 1 : at];
        if (line === undefined) return;
        this.#chosen = line;
        choose(line);
        this.showCursor(index.table.lines.time[line] as number);
      },
    });
    const only = document.getElementById("logs-only");
    only?.addEventListener("click", () => {
      only.setAttribute("aria-pressed", String((this.#isOnly = !this.#isOnly)));
      this.showRequest(this.#request);
    });
  }

  showRequest(request: number): void {
    const { lines } = this.#index.table;
    this.#request = request;
    this.#shown = this.#isOnly ? this.#all.filter((line) => lines.request[line] === request) : this.#all;
    this.showCursor(this.#cursor);
  }

  showCursor(at: number): void {
    const { time } = this.#index.table.lines;
    // Many lines can share a moment. The cursor then follows the one that the reader chose.
    const chosen = time[this.#chosen] === at ? this.#shown.indexOf(this.#chosen) : -1;
    const later = chosen >= 0 ? chosen + 1 : this.#shown.findIndex((line) => (time[line] as number) > at);
    this.#cursor = at;
    this.#now = later < 0 ? this.#shown.length : later;
    this.#list.reset(this.#shown.length + 1, chosen, this.#now);
  }

  #fill(row: HTMLElement, at: number): void {
    if (at === this.#now) {
      row.classList.add("now");
      addCell(row, formatMoment(this.#cursor), "", "b");
      addCell(row, "");
      return;
    }
    const index = this.#index;
    const { lines, requests, spans } = index.table;
    const line = this.#shown[at > this.#now ? at - 1 : at] as number;
    const request = lines.request[line] as number;
    const letters = index.text(requests.letters, request);
    addCell(row, letters, letters && "mark");
    addCell(row, formatMoment(lines.time[line] as number), "soft");
    addCell(row, index.text(lines.node, line));
    addCell(row, index.text(spans.text, requests.first[request] ?? -1), "soft");
    const tone = lines.isError[line] === 1 ? "x" : request < 0 || request === this.#request ? "" : "soft";
    addCell(row, index.text(lines.text, line), tone, "code");
  }
}
