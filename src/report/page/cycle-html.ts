// The cycle of a transactional anomaly: a box for each transaction, and an arrow for each reason why one must precede the next.
import type { Anomaly, CitedOperation, CycleEdge } from "../../history/anomaly.ts";
import { describeCaller, describeOperation, describeStep } from "../history-words.ts";
import { escapeHtml } from "./escape.ts";
import { isSteps } from "../../history/client-operation.ts";

export const CYCLE_STYLE = `
.cycle{margin:22px auto 0;max-width:calc(var(--n)*540px);--arrow:2px solid var(--bad);font-size:13px}
.cycle .ring{display:flex;align-items:stretch}
.cycle .txn{flex:1 1 0;min-width:0;border:1.25px solid var(--ink2);border-radius:6px;padding:9px 12px;overflow-wrap:anywhere}
.cycle .txn b{font-size:15px;margin-right:8px}
.cycle .txn span{color:var(--ink2)}
.cycle code{display:block;margin-top:4px;padding:2px 6px;border-radius:3px;font:12.5px/1.4 var(--mono);color:var(--ink2)}
.cycle code.key{background:var(--bad-t);color:var(--bad);font-weight:600}
.cycle .edge{flex:1 1 0;min-width:0;display:grid;grid-template-rows:1fr 0 1fr;text-align:center}
.cycle .edge b{align-self:end;padding-bottom:4px}
.cycle .edge i{border-top:var(--arrow)}
.cycle .edge i,.cycle .back{position:relative}
.cycle .edge span{padding:7px 12px 0}
.cycle .edge b,.cycle .back b{color:var(--bad)}
.cycle .edge i::after,.cycle .back::before{content:"";position:absolute;border:6px solid transparent}
.cycle .edge i::after{right:-6px;top:-7px;border-left:11px solid var(--bad)}
.cycle .back{margin:0 calc(50%/(2*var(--n) - 1));padding:16px 16px 6px;border:var(--arrow);border-top:0;border-radius:0 0 10px 10px;text-align:center}
.cycle .back::before{left:-7px;top:-6px;border-bottom:11px solid var(--bad)}
.cycle.tall{display:grid;grid-template-columns:minmax(0,1fr) 190px;max-width:820px}
.cycle.tall .ring{flex-direction:column}
.cycle.tall .txn,.cycle.tall .edge{flex:none}
.cycle.tall .txn{padding:5px 12px}
.cycle.tall code{display:inline-block;margin:0 0 0 8px}
.cycle.tall .edge{display:block;position:relative;margin-left:24px;padding:5px 0 7px 14px;border-left:var(--arrow);text-align:left}
.cycle.tall .edge i{position:absolute;left:-7px;bottom:0;border:0}
.cycle.tall .edge i::after{left:0;right:auto;top:-11px;border:6px solid transparent;border-top:11px solid var(--bad)}
.cycle.tall .back{margin:16px 0;padding:12px;align-content:center;border:var(--arrow);border-left:0;border-radius:0 10px 10px 0}
.cycle.tall .back::before{left:-6px;top:-7px;border:6px solid transparent;border-right:11px solid var(--bad)}`;

/** More transactions than this are drawn one below the other. */
const ROW_MAX = 3;

const EDGE_NAMES: Readonly<Record<CycleEdge["kind"], string>> = {
  ww: "write, then write",
  wr: "write, then read",
  rw: "read, then write",
  process: "one client",
  realtime: "real time",
};

export function cycleHtml({ operations, cycle = [] }: Anomaly): string {
  const reason = ({ reason: words }: CycleEdge): string => `<span>${escapeHtml(words)}</span>`;
  const name = ({ kind }: CycleEdge): string => `<b title="${EDGE_NAMES[kind]}">${kind}</b>`;
  const back = cycle.at(-1);
  const parts = operations.map((operation, index) => {
    const edge = cycle.find(({ from }) => from === index);
    const arrow =
      edge === undefined || edge === back ? "" : `<div class="edge">${name(edge)}<i></i>${reason(edge)}</div>`;
    return transactionHtml(operation, index, cycle) + arrow;
  });
  const style = operations.length > ROW_MAX ? "cycle tall" : "cycle";
  return `<div class="${style}" style="--n:${operations.length}" role="group" aria-label="The cycle of transactions"><div class="ring">${parts.join("")}</div><div class="back">${back === undefined ? "" : `${name(back)} &ensp;${reason(back)}`}</div></div>`;
}

function transactionHtml(operation: CitedOperation, index: number, cycle: readonly CycleEdge[]): string {
  const { value, outcome, note } = operation;
  const isBehindEdge = (step: number): boolean =>
    cycle.some(
      (edge) => (edge.from === index && edge.fromStep === step) || (edge.to === index && edge.toStep === step),
    );
  const steps = isSteps(value)
    ? value.map((step) => describeStep(step, outcome === "ok"))
    : [describeOperation(operation)];
  const codes = steps.map((step, at) => `<code${isBehindEdge(at) ? ' class="key"' : ""}>${escapeHtml(step)}</code>`);
  return `<div class="txn"><b>${escapeHtml(note)}</b><span>${escapeHtml(describeCaller(operation))}</span>${codes.join("")}</div>`;
}
