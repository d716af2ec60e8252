import type { FaultRecord, Micros, RecordId, PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import type { Violation } from "../../../results/verdict.ts";
import { SCRIPT_NODE } from "../../../trace/script-records.ts";
import { faultLog } from "../faults/fault-log.ts";
import { retransmissionsView } from "../faults/retransmissions.ts";
import type { CheckerContext, CheckerFold } from "../checker.ts";
import type { FaultFacts } from "../facts.ts";
import type { OtherRuns } from "../other-runs.ts";
import { describeOpenObligation, type Deadline } from "../views/deadlines.ts";
import { Condition } from "./condition.ts";
import { RECORDED_STATES } from "./recorded-states.ts";
import { beginningText, sentenceOf, wantedText } from "./rule-text.ts";
import type { StateRule } from "./state-rule.ts";

/** Since when something is waited for. */
interface Wait {
  readonly since: Micros;
  readonly record: RecordId;
}

/** As a key of what is waited for: not of one node alone. No node is called so. */
const ANYBODY = "";

/**
 * Judges the time limit of a state: always, or after each start event (`after`). A wait that the end of the
 * run cuts short leaves the rule not decided.
 */
export class Eventually implements CheckerFold {
  static readonly triggers = ["fault"];
  readonly #context: CheckerContext;
  readonly #rule: StateRule;
  readonly #within: Micros;
  readonly #condition: Condition;
  /** Of `after: job=taken`: who is in that state. */
  readonly #beginning: Condition | undefined;
  readonly #deadline: Deadline;
  /** By node, the earliest first: all may take equally long. */
  readonly #waits = new Map<string, Wait>();
  readonly #faults = new Set<string>();
  /** The nodes that have ever recorded the state. */
  readonly #recorders = new Set<string>();
  /** With `fresh`: the last record in which each node confirmed a wanted value. */
  readonly #confirmed = new Map<string, RecordId>();
  /** Returns the time by which TCP has sent again what the generated faults dropped. */
  readonly #findRecovery: (() => Micros) | undefined;
  #hasBegun = false;
  #hasJudged = false;
  #missed: Violation | undefined;
  /** The missed deadline of a state that only the run without faults has. */
  #silenced: Violation | undefined;

  constructor(context: CheckerContext, rule: StateRule) {
    const { after, within = Infinity } = rule;
    this.#context = context;
    this.#rule = rule;
    this.#within = within;
    this.#condition = new Condition(rule, context.run);
    if (after !== undefined && "key" in after)
      this.#beginning = new Condition({ wanted: { [after.key]: [after.value] } }, context.run);
    if (after !== undefined && "fault" in after && after.phase === "stop")
      this.#findRecovery = watchRecovery(context, after.fault);
    this.#deadline = context.views.timetable().create((due) => this.#miss(due));
    if (after === undefined || this.#isAfterAll) this.#begin(ANYBODY, { since: 0, record: -1 });
  }

  get #isAfterAll(): boolean {
    const { after } = this.#rule;
    return after !== undefined && "fault" in after && after.fault === "all";
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") this.#onFault(record);
    else if (record.kind === "state") this.#onState(record);
    else if (record.kind === "point") this.#onLine(record);
  }

  isWaiting(_since: Micros, now: Micros): boolean {
    const [first] = this.#waits.values();
    return first !== undefined && now <= Math.max(first.since, this.#findRecovery?.() ?? 0) + this.#within;
  }

  /** A line that repeats a state writes no state record. */
  #onLine({ node, id, fields }: PointRecord): void {
    if (this.#waits.size === 0) return;
    const states = this.#rule.fresh?.(node, String(fields["text"] ?? "")) ?? [];
    if (states.some(({ key, value }) => this.#isWanted(key, value))) this.#confirm(node, id);
  }

  #isWanted(key: string, value: string): boolean {
    const { wanted } = this.#rule;
    return (wanted[key] ?? wanted[key.split(">")[0] ?? ""])?.includes(value) === true;
  }

  #confirm(node: string, record: RecordId): void {
    this.#confirmed.set(node, record);
    for (const key of [node, ANYBODY]) {
      const wait = this.#waits.get(key);
      if (wait !== undefined && this.#isMet(key, wait) && this.#forget(key)) this.#judge();
    }
  }

  #onFault({ fault, phase, time, id }: FaultRecord): void {
    const { after } = this.#rule;
    if (phase === "touch" || after === undefined || "key" in after) return;
    if (phase === "start") this.#faults.add(fault);
    else this.#faults.delete(fault);
    if (!this.#isAfterAll) {
      if (after.fault === fault && after.phase === phase) this.#begin(ANYBODY, { since: time, record: id });
    } else if (this.#faults.size === 0) this.#begin(ANYBODY, { since: time, record: id });
    // While a fault is in force nothing is asked.
    else this.#forget(ANYBODY);
  }

  #onState(record: StateRecord): void {
    const wait = { since: record.time, record: record.id };
    const changes = this.#condition.on(record);
    for (const { node } of changes) this.#recorders.add(node);
    for (const { node, answer } of changes) if (answer === "so") this.#confirm(node, record.id);
    if (this.#rule.fresh !== undefined && this.#isWanted(record.key, record.value))
      this.#confirm(record.node, record.id);
    if (this.#rule.after === undefined && !this.#isMet(ANYBODY, wait)) this.#begin(ANYBODY, wait);
    for (const { node, answer, isEnd } of this.#beginning?.on(record) ?? []) {
      // A dead node has no obligations.
      if (isEnd) this.#forget(node);
      else if (answer === "so") this.#begin(this.#rule.who === undefined ? node : ANYBODY, wait);
    }
  }

  #begin(key: string, wait: Wait): void {
    this.#hasBegun = true;
    if (this.#isMet(key, wait)) this.#judge();
    else if (!this.#waits.has(key)) this.#waits.set(key, wait);
    this.#arm();
  }

  #judge(): void {
    this.#hasJudged = true;
    this.#context.judged();
  }

  #forget(key: string): boolean {
    const isWaiting = this.#waits.delete(key);
    this.#arm();
    return isWaiting;
  }

  #arm(): void {
    const [first] = this.#waits.values();
    if (first === undefined) this.#deadline.cancel();
    else this.#deadline.arm(first.since + this.#within);
  }

  #isMet(key: string, { record }: Wait): boolean {
    const isFresh = (node: string): boolean =>
      this.#rule.fresh === undefined || (this.#confirmed.get(node) ?? -1) > record;
    const is = (node: string): boolean => this.#condition.isIn(node) && isFresh(node);
    const { who } = this.#rule;
    if (key !== ANYBODY) return is(key);
    if (who === undefined) return this.#condition.nodes.some(is);
    return who.how === "some" ? who.nodes.some(is) : who.nodes.every(is);
  }

  /** Nodes that recorded the state, in the order of the run. */
  get #everybody(): readonly string[] {
    return this.#context.run.nodes.map(({ id }) => id).filter((id) => this.#condition.nodes.includes(id));
  }

  #miss(due: Micros): void {
    const [first] = this.#waits;
    if (first === undefined || this.#missed !== undefined) return;
    const [node, { since, record }] = first;
    const recovery = this.#findRecovery?.() ?? 0;
    if (recovery > since) {
      this.#waits.set(node, { since: recovery, record });
      return this.#arm();
    }
    const { wanted, who, fresh } = this.#rule;
    const present = node === ANYBODY ? (who?.nodes ?? this.#everybody) : [node];
    const nodes = present.length > 0 ? present : [...this.#recorders];
    const states =
      present.length > 0
        ? this.#condition.describe(nodes)
        : `no running process had recorded that state${nodes.length === 0 ? "" : `, only an earlier one of ${nodes.join(", ")}`}`;
    const isStale =
      fresh !== undefined &&
      nodes.some((one) => this.#condition.isIn(one) && (this.#confirmed.get(one) ?? -1) < record);
    this.#judge();
    this.#missed = {
      record,
      time: due,
      nodes,
      message: `${subject(node, who)} ${wantedText(wanted)}${fresh === undefined || this.#condition.silence !== undefined ? "" : " again"} from ${formatSeconds(since)} to ${formatSeconds(due)}`,
      expected: sentenceOf(this.#rule),
      observed: `${states}${isStale ? `, but only from before ${formatSeconds(since)}` : ""}`,
      facts: { isStall: true },
    };
  }

  /** A state that nobody recorded may have a wrong pattern, or the faults may have stopped the program before its first line. */
  async consult(runs: OtherRuns): Promise<void> {
    const { silence } = this.#condition;
    const missed = this.#missed;
    if (silence === undefined || missed === undefined || this.#context.run.faults.length === 0) return;
    const { wanted, who } = this.#rule;
    const { value: recorded } = await runs.readBaseline(RECORDED_STATES);
    const recorders = Object.keys(wanted).map((key) =>
      [...(recorded?.get(key) ?? [])].filter((node) => who?.nodes.includes(node) !== false),
    );
    if (recorders.some((nodes) => nodes.length === 0)) return;
    const observed = `${silence}, unlike in a run without faults`;
    const nodes = missed.nodes.length > 0 ? missed.nodes : [...new Set(recorders.flat())];
    this.#silenced = {
      ...missed,
      nodes,
      observed,
      facts: { ...missed.facts, isSilenced: true },
      message: `${missed.message}: ${observed}`,
    };
  }

  end(endTime: Micros): void {
    const { silence } = this.#condition;
    const { after, wanted } = this.#rule;
    const [open] = this.#waits.values();
    if (this.#silenced !== undefined) this.#context.violated(this.#silenced);
    else if (silence !== undefined) this.#context.notApplicable(silence);
    else if (this.#missed !== undefined) this.#context.violated(this.#missed);
    else if (!this.#hasBegun && after !== undefined) this.#context.notApplicable(`${beginningText(after)} never came`);
    else if (!this.#hasJudged)
      this.#context.notApplicable(
        `the run ended at ${formatSeconds(endTime)}, before ${formatDuration(this.#within)} were over`,
      );
    else if (open !== undefined)
      this.#context.inconclusive(describeOpenObligation(wantedText(wanted), endTime, open.since + this.#within));
  }
}

/**
 * The author of a fault has chosen the time limit for it. A generated fault may be of any length, and TCP then pauses for about as
 * long again, so its limit begins at TCP's next attempt. Generated faults are optional, except in a saved finding, which lists them.
 */
function watchRecovery({ run, views }: CheckerContext, fault: string): (() => Micros) | undefined {
  const isGenerated = (facts: FaultFacts | undefined): boolean =>
    run.generatedFaults?.includes(facts?.id ?? "") === true ||
    (facts?.spec as { readonly optional?: boolean } | undefined)?.optional === true;
  const hasScript = run.nodes.some(({ id, role }) => id === SCRIPT_NODE && role === "client");
  if (hasScript || (run.mayAddFaults !== true && !run.faults.some(isGenerated))) return undefined;
  const { effective } = views.of(faultLog);
  const retransmissions = views.of(retransmissionsView);
  return () =>
    effective
      .filter(({ id, facts, to }) => (fault === "all" || id === fault) && to < Infinity && isGenerated(facts))
      .reduce((latest, one) => Math.max(latest, retransmissions.findRecovery(one)), 0);
}

/** Nodes that were not in the state, as text: `nobody was`, `n1 was not`, `not all of n1, n2 were`. */
function subject(node: string, who: StateRule["who"]): string {
  if (node !== ANYBODY) return `${node} was not`;
  if (who === undefined) return "nobody was";
  const [only, ...others] = who.nodes;
  if (others.length === 0) return `${only ?? "nobody"} was not`;
  return who.how === "some" ? `none of ${who.nodes.join(", ")} was` : `not all of ${who.nodes.join(", ")} were`;
}
