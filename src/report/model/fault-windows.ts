import { describeCut } from "../describe-cut.ts";
import type { Micros } from "../../trace/record.ts";
import type { Mark } from "../../results/cluster-explanation.ts";
import type { LinkFold } from "./fold-links.ts";
import type { FaultOutcome, RunResult } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import type { FaultWindow } from "./model.ts";
import { shorten } from "../../text/words.ts";

/** Faults that are at once in more rows than this share the last one. */
const ROWS_MAX = 6;
const GROUP_NAMES_MAX = 6;

/** The shape of a partition, or of the one that flaps. */
function shapeOf({ spec }: FaultOutcome): string | undefined {
  const { shape } = (spec ?? {}) as { readonly shape?: string | { readonly shape?: string } | null };
  return typeof shape === "string" ? shape : shape?.shape;
}

/** Faults as rows: each in the first row that is free when it starts. */
export function faultWindows(
  { faults, endTime, account }: RunResult,
  links: LinkFold,
  names: readonly string[],
): FaultWindow[] {
  const freeAt: Micros[] = [];
  const started = faults.filter((fault) => fault.startedAt >= 0).sort((a, b) => a.startedAt - b.startedAt);
  return started.map((fault) => {
    const to = fault.stoppedAt < 0 ? endTime : fault.stoppedAt;
    let row = freeAt.findIndex((free) => free <= fault.startedAt);
    if (row < 0) row = Math.min(freeAt.length, ROWS_MAX - 1);
    freeAt[row] = Math.max(freeAt[row] ?? 0, to);
    const cuts = links.listCuts(fault.id, to);
    const record = links.starts.get(fault.id) ?? -1;
    const role = findRole(account, { id: fault.id, record, from: fault.startedAt });
    return {
      id: fault.id,
      kind: fault.kind,
      from: fault.startedAt,
      to,
      isOpen: fault.stoppedAt < 0,
      words: faultWords(fault),
      ...(cuts.length > 1 && { cuts }),
      target: shorten(describeTarget(fault), 80),
      groups: fault.groups.map((group) => group.map((node) => names.indexOf(node)).filter((index) => index >= 0)),
      record,
      ...(role && { role }),
      touched: fault.touched,
      row,
    };
  });
}

function findRole(
  account: RunResult["account"],
  { id, record, from }: Pick<FaultWindow, "id" | "record" | "from">,
): FaultWindow["role"] {
  if (account === undefined || account.neededFaults.length === 0) return undefined;
  if (account.neededFaults.includes(id)) return "needed";
  const isOfFault = (mark: Mark): boolean =>
    mark.type === "fault" && mark.periods.some((one) => one.from.time === from);
  return account.steps.some((step) => step.record === record || step.marks.some(isOfFault)) ? undefined : "context";
}

/** Names of a group; of a large one the first few, and the number of the others. */
function groupWords(group: readonly string[]): string {
  if (group.length <= GROUP_NAMES_MAX) return group.join(" ");
  return `${group.slice(0, 2).join(" ")} and ${group.length - 2} more`;
}

function faultWords(fault: FaultOutcome): string {
  const until =
    fault.stoppedAt < 0
      ? "to the end"
      : fault.stoppedAt === fault.startedAt
        ? ""
        : `until ${formatSeconds(fault.stoppedAt)}`;
  return shorten([fault.kind, describeTarget(fault), until].filter((part) => part !== "").join(", "), 120);
}

/** Its nodes, and the share or the time by which it acts on their messages. */
function describeTarget(fault: FaultOutcome): string {
  const { rate, by } = (fault.spec ?? {}) as Readonly<Record<string, unknown>>;
  const amount = fault.kind === "delay" ? by : rate;
  const isWritten = typeof amount === "string" || typeof amount === "number";
  return [describeNodes(fault), isWritten ? String(amount) : ""].filter((part) => part !== "").join(", ");
}

/** Such as `n1 isolated`, `n1 | n2 n3` or `api – db`. */
export function describeNodes(fault: FaultOutcome): string {
  const { offset, links, both } = (fault.spec ?? {}) as Readonly<Record<string, unknown>>;
  const shape = shapeOf(fault);
  const groups = fault.groups.map(groupWords);
  const last = groups.at(-1) ?? "";
  if (shape === "bridge") return `${last} bridges ${groups.slice(0, -1).join(" | ")}`;
  if (shape === "hub-loss") return `hub ${last} lost`;
  if (shape === "chain") return `chain of ${last}`;
  if (shape === "majorities-ring") return `ring of ${last}`;
  if (shape === "links" || Array.isArray(links)) {
    const nodes = [...new Set(fault.groups.flat())];
    // The jitter of a storm lists each link of its nodes in both directions.
    const isEveryLink = nodes.length > 2 && groups.length >= 2 * nodes.length * (nodes.length - 1);
    if (isEveryLink) return `all links of ${groupWords(nodes)}`;
    const arrow = both === false ? "→" : "–";
    return groups.flatMap((sender, i) => (i % 2 === 0 ? `${sender} ${arrow} ${groups[i + 1] ?? ""}` : [])).join(", ");
  }
  const target = describeCut(shape, groups) ?? groups.join(shape === undefined ? " – " : " | ");
  return typeof offset === "string" ? `${target} ${offset.replace(/^\d/, "+$&").replace("-", "−")}` : target;
}
