// `nodes-converge`: whenever the faults and the writes rest for long enough, all nodes reach one value of a state, whichever it is.
//
// No record says that a program has made its last write. But a write shows as a value that no node has had before, while a node that
// catches up only takes a value that another one has. So each new value starts the time limit again, unless that has already passed.
import { hasUnreadPart, SHAPE_FIELD } from "../../../data/state-data.ts";
import { isProcessRecord } from "../../../trace/process-ends.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { familyOf } from "../../../trace/state-table.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import type { Violation } from "../../../results/verdict.ts";
import { listWords, shorten } from "../../../text/words.ts";
import { findGroup } from "../views/calls-view.ts";
import { faultLog, findCalmEnd, type FaultLog } from "../faults/fault-log.ts";
import { neighbourhoodsView, type Neighbourhoods } from "../faults/neighbourhoods.ts";
import { retransmissionsView, type Retransmissions } from "../faults/retransmissions.ts";
import type { CheckerContext, CheckerFold } from "../checker.ts";
import { Differences, type Difference, type Values } from "./differences.ts";
import type { StateRule } from "./state-rule.ts";

const VALUE_MAX = 60;
/** Different values that a message lists. */
const VALUES_SHOWN = 4;

export class NodesConverge implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #state: string;
  readonly #named: readonly string[] | undefined;
  readonly #within: Micros;
  readonly #among: StateRule["among"];
  readonly #faults: FaultLog;
  readonly #neighbourhoods: Neighbourhoods;
  readonly #retransmissions: Retransmissions;
  /** The records of the state, and those of processes. */
  readonly #records: StateRecord[] = [];

  constructor(context: CheckerContext, { wanted, who, within = 0, among }: StateRule) {
    this.#among = among;
    this.#context = context;
    this.#state = Object.keys(wanted).join();
    this.#named = who?.nodes;
    this.#within = within;
    this.#faults = context.views.of(faultLog);
    this.#neighbourhoods = context.views.of(neighbourhoodsView);
    this.#retransmissions = context.views.of(retransmissionsView);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state" || this.#named?.includes(record.node) === false) return;
    const family = familyOf(record.key);
    if (isProcessRecord(record) || record.key === this.#state || family === this.#state || family === this.#among?.key)
      this.#records.push(record);
  }

  end(endTime: Micros): void {
    const context = this.#context;
    const written = this.#records.filter(({ key }) => key !== "process" && familyOf(key) !== this.#among?.key);
    if (written.length === 0) return context.notApplicable(`no node recorded "${this.#state}"`);
    const among = this.#among;
    if (among && !this.#records.some(({ key, value }) => familyOf(key) === among.key && among.values.includes(value)))
      return context.notApplicable(`no node recorded ${among.key}=${among.values.join(" or ")}`);
    const compared = this.#listCompared(written);
    const outages = this.#retransmissions.listOutages(
      this.#faults.effective.filter((fault) => compared.some((node) => this.#neighbourhoods.isNear(node, fault))),
    );
    const differences = new Differences(compared, this.#records, among);
    const findDeadline = (): Micros => findCalmEnd(outages, differences.quietSince, this.#within);
    for (const record of this.#records) {
      if (record.time > differences.quietSince + this.#within && record.time > findDeadline()) break;
      differences.on(record);
    }

    const { oldest: difference, running: nodes, quietSince } = differences;
    if (nodes.length < 2)
      return context.notApplicable(`fewer than two nodes with "${this.#state}" were running at the end`);
    context.judged();
    if (difference === undefined) return this.#doubtUnread(written);
    const deadline = findDeadline();
    if (deadline <= endTime)
      return context.violated(this.#describe(difference, { nodes: difference.holders, deadline }));
    const limit = formatDuration(this.#within);
    const advice =
      deadline > quietSince + this.#within
        ? `End the faults earlier, or raise duration: TCP and DNS must send again what they dropped, and then the nodes have ${limit}`
        : `A value changed at ${formatSeconds(quietSince)}. End the writes at least ${limit} before the run does`;
    context.inconclusive(
      `the run ended at ${formatSeconds(endTime)}, while ${describeValues(difference, difference.holders)}. ${advice}`,
    );
  }

  /** Values that could not be read all look alike. */
  #doubtUnread(written: readonly StateRecord[]): void {
    const lasts = new Map(written.map((record) => [`${record.node} ${record.key}`, record]));
    const unread = lasts.values().find(({ value, fields }) => hasUnreadPart(value, fields[SHAPE_FIELD]));
    if (unread === undefined) return;
    this.#context.inconclusive(
      `${unread.key} of ${unread.node} could not be read whole, so the nodes cannot be compared. It is too large or too deep, or has a Proxy or an object of a package. Observe the plain data below it, or name that package with the key package`,
    );
  }

  /** A node that never got a value counts if another of its group has one. */
  #listCompared(written: readonly StateRecord[]): readonly string[] {
    const { run } = this.#context;
    const groups = new Set([...new Set(written.map(({ node }) => node))].map((node) => findGroup(run, node)));
    return this.#named ?? run.nodes.flatMap(({ id }) => (groups.has(findGroup(run, id)) ? id : []));
  }

  #describe(difference: Difference, { nodes, deadline }: { nodes: readonly string[]; deadline: Micros }): Violation {
    const { key, since, lagsSince, values } = difference;
    const moments = lagsSince === since ? "" : ", apart from brief moments";
    const observed = describeValues(difference, nodes);
    return {
      record: lagsSince.id,
      time: deadline,
      since: lagsSince.time,
      nodes,
      headline: `The nodes did not converge on ${key}`,
      message: `At ${formatSeconds(deadline)}, ${observed}. They have differed since ${formatSeconds(lagsSince.time)}${moments}`,
      expected: `one value of ${key} within ${formatDuration(this.#within)} after the last fault and the last new value`,
      observed,
      related: groupByValue(values, nodes).flatMap(({ record }) =>
        record === undefined || record.value === lagsSince.value ? [] : record.id,
      ),
    };
  }
}

/** The nodes of each value, with the latest record of it. Nodes without a value have no record. */
function groupByValue(
  values: Values,
  nodes: readonly string[],
): { holders: string[]; record: StateRecord | undefined }[] {
  const groups = new Map<string | undefined, { holders: string[]; record: StateRecord | undefined }>();
  for (const node of nodes) {
    const record = values.get(node);
    const group = groups.getOrInsertComputed(record?.value, () => ({ holders: [], record }));
    group.holders.push(node);
    if ((record?.id ?? -1) > (group.record?.id ?? -1)) group.record = record;
  }
  return [...groups.values()];
}

/** `n1 and n2 have total=14, and n3 has total=12`. Long values show the part in which they differ. */
function describeValues({ key, values }: Difference, nodes: readonly string[]): string {
  const groups = groupByValue(values, nodes);
  const texts = groups.flatMap(({ record }) => record?.value ?? []);
  const start = texts.length > 1 && texts.some(({ length }) => length > VALUE_MAX) ? findShownStart(texts) : 0;
  const parts = groups.slice(0, VALUES_SHOWN).map(({ holders, record }) => {
    const value = record && shorten(`${start > 0 ? "…" : ""}${record.value.slice(start)}`, VALUE_MAX);
    return `${listWords(holders)} ${holders.length > 1 ? "have" : "has"} ${value === undefined ? `no ${key}` : `${key}=${value}`}`;
  });
  if (groups.length > VALUES_SHOWN) parts.push(`the others have ${groups.length - VALUES_SHOWN} more values`);
  return parts.length === 1 ? parts.join() : `${parts.slice(0, -1).join(", ")}, and ${parts.at(-1) as string}`;
}

/** A little before the first character in which the texts differ. */
function findShownStart([first = "", ...others]: readonly string[]): number {
  let common = 0;
  while (common < first.length && others.every((text) => text[common] === first[common])) common++;
  return Math.max(0, common - VALUE_MAX / 4);
}
