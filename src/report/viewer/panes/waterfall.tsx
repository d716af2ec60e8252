import type { JSX } from "preact";
import { formatTook, SPAN_TYPES } from "../../requests/request-table.ts";
import type { RequestIndex } from "../request-index.ts";
import type { Store } from "../store.ts";
import { Line, px } from "./parts.tsx";
import { VirtualList, type ListRow } from "./virtual-list.tsx";

const INDENT = 10;
/** A shorter wait for a connection is not worth a word, µs. */
const QUEUED_MIN = 1_000;

export function selectSpan(store: Store, { table }: RequestIndex, span: number): void {
  store.openRecord(table.spans.record[span] as number, table.spans.start[span] as number);
  store.set({ span });
}

/** The steps of one request, each with a bar on the request's own time scale. */
export function Waterfall({
  store,
  index,
  request,
}: {
  readonly store: Store;
  readonly index: RequestIndex;
  readonly request: number;
}): JSX.Element {
  const { first, end } = index.spansOf(request);
  const { start, took, mark } = index.table.spans;
  const from = start[first] as number;
  let to = from + 1;
  let failing = first;
  for (let span = first; span < end; span++) {
    to = Math.max(to, (start[span] as number) + (took[span] as number));
    if (index.text(mark, span).endsWith("!")) failing = span;
  }
  const { span } = store.view;
  const selected = span >= first && span < end ? span - first : -1;
  const percent = (length: number): string => `${((100 * length) / (to - from)).toFixed(2)}%`;
  return (
    <div class="fall" style={{ "--cursor": percent(store.cursor - from) }}>
      <VirtualList
        id="fall-rows"
        label="Steps of the selected request"
        count={end - first}
        selected={selected}
        anchor={selected > 0 ? selected : failing - first}
        row={(place) => describeStep(index, first + place, { from, percent })}
        onChoose={(place) => selectSpan(store, index, first + place)}
      />
    </div>
  );
}

interface Scale {
  readonly from: number;
  readonly percent: (length: number) => string;
}

function describeStep(index: RequestIndex, span: number, { from, percent }: Scale): ListRow {
  const { spans } = index.table;
  const type = SPAN_TYPES[spans.type[span] as number] ?? "call";
  const mark = index.text(spans.mark, span);
  const start = (spans.start[span] as number) - from;
  const took = spans.took[span] as number;
  const queued = spans.queued[span] as number;
  const locked = spans.locked[span] as number;
  const hasFailed = spans.failed[span] === 1;
  const isMoment = type === "printed" || type === "file";
  const bar = (name: string, after: number, length: number): JSX.Element => (
    <i class={name} style={{ left: percent(start + after), width: percent(length) }} />
  );
  const wait = locked > 0 ? `lock ${formatTook(locked)}` : queued >= QUEUED_MIN ? `queued ${formatTook(queued)}` : "";
  return {
    class: `span${mark.endsWith("!") ? " violation" : ""}`,
    cells: (
      <>
        <span class={mark && (/^\d/.test(mark) ? "mark number" : "mark")}>{mark.replace("!", "")}</span>
        <span class="what" style={{ paddingLeft: px((spans.depth[span] as number) * INDENT) }}>
          <Line class="dim" text={type === "printed" ? "log" : index.text(spans.node, span)} />
          <Line class="mono" text={index.text(spans.text, span)} />
        </span>
        <Line class={hasFailed ? "bad" : "dim"} text={index.text(spans.answer, span)} />
        <span class="track">
          {queued > 0 && bar("queued", 0, queued)}
          {isMoment ? bar("dot", 0, 0) : bar(hasFailed ? "took failed" : "took", queued, took - queued)}
          {locked > 0 && bar("locked", spans.lockedAfter[span] as number, locked)}
        </span>
        <span class="end dim">{isMoment ? "" : wait || formatTook(took)}</span>
      </>
    ),
  };
}
