import { readData } from "../packed/read-block.ts";
import { formatTook, SPAN_TYPES, type SpanDetails } from "../requests/request-table.ts";
import { write } from "./elements.ts";
import { formatMoment, type RequestIndex } from "./request-index.ts";
import { unpacked } from "./unpack.ts";
import { addCell, VirtualList } from "./virtual-list.ts";

const INDENT = 10;
/** Width of a character of a bar's label, as a part of the track. */
const CHARACTER = 0.05;

/** The steps of one request across services, and the details of one step. */
export class Waterfall {
  readonly #box: HTMLElement;
  readonly #index: RequestIndex;
  readonly #list: VirtualList;
  #details: Promise<SpanDetails> | undefined;
  #first = 0;
  #open = -1;
  #from = 0;
  #length = 1;

  constructor(box: HTMLElement, index: RequestIndex, choose: (span: number) => void) {
    this.#box = box;
    this.#index = index;
    this.#list = new VirtualList(box, {
      fill: (row, at) => this.#fill(row, this.#first + at),
      choose: (at) => {
        choose(this.#first + at);
        void this.#showDetails(this.#first + at);
      },
    });
  }

  show(request: number): void {
    const { first, end } = this.#index.spansOf(request);
    const { start, took, mark } = this.#index.table.spans;
    let to = 0;
    let middle = 0;
    for (let span = first; span < end; span++) {
      to = Math.max(to, (start[span] as number) + (took[span] as number));
      if (this.#index.text(mark, span).endsWith("!")) middle = span - first;
    }
    this.#first = first;
    this.#from = start[first] as number;
    this.#length = Math.max(1, to - this.#from);
    write("fall-from", `${formatMoment(this.#from)} s`);
    write("fall-to", `+${formatTook(to - this.#from)}`);
    this.#list.reset(end - first, -1, middle);
    void this.#showDetails(-1);
  }

  showCursor(at: number): void {
    this.#box.style.setProperty("--cursor", percent((at - this.#from) / this.#length));
  }

  async #showDetails(span: number): Promise<void> {
    const panel = document.getElementById("fall-details");
    const hint = document.getElementById("fall-hint");
    if (panel === null || hint === null) return;
    this.#open = span;
    if (span >= 0) {
      const { index, texts } = await (this.#details ??= unpacked("details").then(
        (bytes) => readData(bytes) as SpanDetails,
      ));
      if (this.#open !== span) return;
      const { text, answer, place } = this.#index.table.spans;
      const [what, reply, line] = [text, answer, place].map((column) => this.#index.text(column, span));
      const details = texts[index[span] as number] ?? `${what}\n\nThe page had no room for more. trace.bin has it all.`;
      panel.textContent = [details || `${what}\n\n${reply}`.trim(), line && `issued at ${line}`].join("\n\n").trim();
    }
    panel.hidden = span < 0;
    hint.hidden = span >= 0;
  }

  #fill(row: HTMLElement, span: number): void {
    const index = this.#index;
    const { spans } = index.table;
    const type = SPAN_TYPES[spans.type[span] as number] ?? "call";
    const mark = index.text(spans.mark, span);
    const place = index.text(spans.place, span);
    row.classList.add(type);
    row.classList.toggle("x", mark.endsWith("!"));
    addCell(row, mark.replace("!", ""), mark && (/^\d/.test(mark) ? "mark n" : "mark"));
    const what = addCell(row, "");
    what.style.paddingLeft = `${(spans.depth[span] as number) * INDENT}px`;
    addCell(what, type === "printed" ? "prints" : index.text(spans.node, span), "who");
    addCell(what, index.text(spans.text, span), "", "code");
    addCell(row, index.text(spans.answer, span), spans.failed[span] === 1 ? "x" : "soft");
    addCell(row, place.replace(/.*\//, ""), "soft", "code").title = place;
    this.#fillTrack(addCell(row, "", "track"), span, type === "printed" || type === "file");
  }

  #fillTrack(track: HTMLElement, span: number, isMoment: boolean): void {
    const { spans } = this.#index.table;
    const start = spans.start[span] ?? 0;
    const took = spans.took[span] ?? 0;
    const queued = spans.queued[span] ?? 0;
    const lockedAfter = spans.lockedAfter[span] ?? 0;
    const locked = spans.locked[span] ?? 0;
    const part = (after: number): number => (start + after - this.#from) / this.#length;
    const bar = (className: string, after: number, length: number): void => {
      const { style } = addCell(track, "", className, "i");
      style.left = percent(part(after));
      if (!isMoment) style.width = percent(length / this.#length);
    };
    if (isMoment) return bar("dot", 0, 0);
    if (queued > 0) bar("queued", 0, queued);
    bar(`took ${spans.failed[span] === 1 ? "failed" : span === this.#first ? "own" : ""}`, queued, took - queued);
    if (locked > 0) bar("locked", lockedAfter, locked);
    const isQueued = queued >= 1_000;
    const wait = locked > 0 ? `lock ${formatTook(locked)}` : isQueued ? `queued ${formatTook(queued)}` : "";
    const text = wait || formatTook(took);
    const label = addCell(track, text, "label", "i");
    track.title = wait === "" ? "" : `${formatTook(took)} in all`;
    if (part(took) + text.length * CHARACTER < 1) label.style.left = percent(part(took));
    else if (part(0) > text.length * CHARACTER) label.style.right = percent(1 - part(0));
    else label.style.left = percent(part(0));
  }
}

function percent(part: number): string {
  return `${(part * 100).toFixed(2)}%`;
}
