import { formatTook } from "../requests/request-table.ts";
import { formatCount } from "../../trace/words.ts";
import { write } from "./elements.ts";
import { formatMoment, type RequestIndex } from "./request-index.ts";
import { addCell, VirtualList } from "./virtual-list.ts";

/** The part of a frame that the filter may take, ms. It goes on in the next frame. */
const SLICE_MS = 6;

/** The list of all requests, with its filter. */
export class RequestList {
  readonly #index: RequestIndex;
  readonly #list: VirtualList;
  readonly #input = document.getElementById("request-filter") as HTMLInputElement;
  #shown: readonly number[];
  #selected = -1;
  #group = 0;
  #frame = 0;

  constructor(box: HTMLElement, index: RequestIndex, choose: (request: number) => void) {
    this.#index = index;
    this.#shown = Array.from(index.table.requests.first, (_, request) => request);
    this.#list = new VirtualList(box, {
      fill: (row, at) => this.#fill(row, this.#shown[at] as number),
      choose: (at) => choose((this.#selected = this.#shown[at] as number)),
    });
    this.#input.addEventListener("input", () => this.#filter());
    const buttons = document.querySelectorAll<HTMLElement>("[data-group]");
    for (const button of buttons)
      button.addEventListener("click", () => {
        for (const other of buttons) other.setAttribute("aria-pressed", String(other === button));
        this.#group = Number(button.dataset["group"]);
        this.#filter();
      });
  }

  select(request: number): void {
    this.#selected = request;
    this.#list.reset(this.#shown.length, this.#shown.indexOf(request));
  }

  #filter(): void {
    cancelAnimationFrame(this.#frame);
    const search = this.#index.filter(this.#input.value, this.#group);
    const proceed = (): void => {
      const until = performance.now() + SLICE_MS;
      let step = search.next();
      while (step.done !== true && performance.now() < until) step = search.next();
      if (step.done !== true) {
        this.#frame = requestAnimationFrame(proceed);
        return;
      }
      this.#shown = step.value;
      this.select(this.#selected);
      write("request-count", this.#input.value.trim() === "" ? "" : `${formatCount(step.value.length)} found`);
    };
    this.#frame = requestAnimationFrame(proceed);
  }

  #fill(row: HTMLElement, request: number): void {
    const index = this.#index;
    const { requests, spans } = index.table;
    const { first } = index.spansOf(request);
    const letters = index.text(requests.letters, request);
    const answer = index.text(spans.answer, first);
    addCell(row, letters, letters && "mark");
    addCell(row, formatMoment(spans.start[first] as number), "soft");
    addCell(row, index.text(spans.text, first));
    addCell(row, index.text(spans.node, first), "soft");
    addCell(row, answer.replace(/^(\d{3}) [^,]*$/, "$1"), spans.failed[first] === 1 ? "x" : "").title = answer;
    addCell(row, formatTook(spans.took[first] as number), "soft");
  }
}
