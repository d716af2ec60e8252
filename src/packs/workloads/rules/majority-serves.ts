// Recovery: a cluster whose majority is healthy must answer writes again.
//
// An *outage* lasts from the last answered write, or from the last start or end of a fault, to the next answered write. One that is
// longer than the bound breaks the rule. One that is still open at the end of the run leaves it inconclusive.
import type { Assumption } from "../../../lab/checkers/assumption.ts";
import { defineChecker, type Checker, type CheckerContext, type CheckerFold } from "../../../lab/checkers/checker.ts";
import { isAnswered, readFacts } from "../../../lab/checkers/history/recorded-operations.ts";
import { disturbanceLog, type DisturbanceLog } from "../../../lab/checkers/views/disturbance-log.ts";
import { configEntry } from "../../../lab/checkers/views/fields.ts";
import { membershipView } from "../../../lab/checkers/views/membership-view.ts";
import { NODES, type NodeWorld } from "../../../lab/checkers/views/node-world.ts";
import type { Membership } from "../../../topology/membership.ts";
import { isCleanExit, isProcessRecord } from "../../../trace/process-ends.ts";
import type {
  CompleteRecord,
  FaultRecord,
  InvokeRecord,
  Micros,
  PointRecord,
  RecordId,
  StateRecord,
  TraceRecord,
} from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../text/units.ts";
import type { Violation } from "../../../results/verdict.ts";
import { listWords } from "../../../text/words.ts";
import { needsWritableSystem } from "../../../lab/checkers/history/writes.ts";
import { POINTS } from "../points.ts";

const BOUND: Micros = 30_000_000;
/** Without a fault, writes that fail for less than this at the end are no outage: some clients stay at a follower. */
const OUTAGE_MIN: Micros = 2_000_000;
/** Faults that only take nodes away. While any other one acts, the rule waits. */
const ABSENCES = ["partition", "crash", "kill", "stop", "pause", "suspend"];

const UNDISTURBED: Assumption = {
  text: "The nodes run, and no fault starts or ends during the outage.",
  brokenBy: ["fault", "process-end"],
  isExpected: true,
};

export function defineMajorityServes(kinds: readonly string[]): Checker {
  return defineChecker("majority-serves", {
    title: "The cluster answers writes again",
    headline: "The cluster stopped answering writes",
    rule: "While no fault is active, the cluster answers a write.",
    details: [
      `It must do so within \`bound\`, by default ${formatDuration(BOUND)}.`,
      "If the scenario lists the rule, that also applies while a minority of each group is down or cut off.",
    ],
    needs: kinds.map((kind) => `point:${POINTS.begins(kind)}`),
    live: "deadline",
    triggers: [
      "invoke",
      "complete",
      "fault",
      "state:process",
      `point:${POINTS.notOpened}`,
      `point:${POINTS.writeProbe}`,
      "state:workload",
    ],
    unexercised: "no write was tried after a fault",
    assumptions: [UNDISTURBED],
    takesBound: true,
    create: (context) => new MajorityServes(context),
  });
}

/** The operations that need a working cluster although they are no writes. */
const NOUNS = new Map([
  ["acquire", "request for the lock"],
  ["renew", "request for the lock"],
  ["release", "request for the lock"],
  ["generate", "request for an id"],
]);

interface Grant {
  readonly client: string;
  readonly time: Micros;
  releasedAt?: Micros;
}

interface Failure {
  readonly time: Micros;
  readonly error: string;
}

class MajorityServes implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #bound: Micros;
  readonly #world: NodeWorld;
  readonly #membership: Membership;
  readonly #disturbances: DisturbanceLog;
  readonly #nodes: readonly string[];
  /** Nodes whose process has ended with the code 0. */
  readonly #finished = new Set<string>();
  readonly #activeFaults = new Set<string>();
  readonly #writes = new Map<RecordId, InvokeRecord>();
  /** The last failure at each node that clients ask. */
  readonly #failures = new Map<string, Failure>();
  /** The last failure at any node, unless a write has been answered since. */
  #lastFailure: Failure | undefined;
  #lastAnswerAt: Micros | undefined;
  /** The start of the last outage that was reported as tolerated. */
  #reportedOutage: Micros | undefined;
  /** The start of the current outage; absent before the first answer or fault. */
  #since: Micros | undefined;
  /** True from a fault to the next answer. */
  #isAwaitingAnswer = false;
  /** True from the first record of the final reads on. A node that then refuses a connection does not begin an outage. */
  #hasLoadEnded = false;
  /** A violation that only write probes have shown. It stands if none of the later probes is answered. */
  #overdue: Violation | undefined;
  /** The word for the operations of the workload. */
  #noun = "write";
  #lastGrant: Grant | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#bound = context.bound(BOUND);
    this.#world = context.views.of(NODES);
    this.#membership = context.views.of(membershipView);
    this.#disturbances = context.views.of(disturbanceLog);
    this.#nodes = context.run.nodes.flatMap(({ id, role }) => (role === "node" ? id : []));
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") this.#onFault(record);
    else if (record.kind === "invoke") this.#onInvoke(record);
    else if (record.kind === "complete") this.#onComplete(record);
    else if (record.kind === "state") this.#onState(record);
    else if (record.kind === "point") this.#onPoint(record);
  }

  end(): void {
    if (this.#overdue !== undefined) return this.#violate(this.#overdue);
    const failure = this.#lastFailure;
    const answeredAt = this.#lastAnswerAt;
    if (failure === undefined || answeredAt === undefined) return;
    if (!this.#isAwaitingAnswer && failure.time - answeredAt < OUTAGE_MIN) return;
    const outage = `no ${this.#noun} was answered from ${formatSeconds(answeredAt)} to the end of the run, and the last one got "${failure.error}"`;
    this.#context.outageAtEnd(`${outage}; ${this.#explainOpenOutage(failure)}`);
  }

  #onState(record: StateRecord): void {
    if (record.key === "workload") this.#hasLoadEnded ||= record.value === "final";
    else if (isProcessRecord(record) && isCleanExit(record)) this.#finished.add(record.node);
    else this.#finished.delete(record.node);
  }

  #onFault({ phase, fault, time }: FaultRecord): void {
    if (phase === "touch") return;
    if (phase === "start") this.#activeFaults.add(fault);
    else this.#activeFaults.delete(fault);
    this.#since = time;
    this.#isAwaitingAnswer = true;
  }

  #onInvoke(record: InvokeRecord): void {
    if (!needsWritableSystem(record.name, readFacts(record).value ?? null)) return;
    this.#writes.set(record.id, record);
    this.#noun = NOUNS.get(record.name) ?? "write";
  }

  #onComplete(record: CompleteRecord): void {
    const invoke = this.#writes.get(record.invoke);
    if (invoke === undefined) return;
    this.#writes.delete(record.invoke);
    if (record.outcome === "ok") this.#followLock(invoke, record.time);
    if (isAnswered(invoke, record)) return this.#onAnswer(record);
    const { error, status } = readFacts(record);
    const { model, node = readFacts(record).node } = readFacts(invoke);
    // An HTTP step without a connection has no node either, but says nothing about the others.
    const asked = node !== undefined ? [node] : model === undefined ? [] : this.#listTargets(invoke.node);
    this.#violate(this.#onFailure(record, asked, error ?? status?.toString() ?? "a refusal"));
  }

  #followLock({ name, node: client }: InvokeRecord, time: Micros): void {
    if (name === "acquire") this.#lastGrant = { client, time };
    else if (name === "release" && this.#lastGrant?.client === client) this.#lastGrant.releasedAt = time;
  }

  /** A further sentence for the message, with the full stop before it. */
  #describeLastGrant(): string {
    if (this.#lastGrant === undefined) return "";
    const { client, time, releasedAt } = this.#lastGrant;
    const release =
      releasedAt === undefined ? "no release of it was acknowledged" : `it released it at ${formatSeconds(releasedAt)}`;
    return `. The last holder was ${client}, from ${formatSeconds(time)} on, and ${release}`;
  }

  #findHeadline(): Pick<Violation, "headline"> {
    if (this.#noun === "write") return {};
    const thing = this.#noun.replace("request for ", "");
    const holder = this.#lastGrant === undefined ? "" : `; its last holder was ${this.#lastGrant.client}`;
    return { headline: `Nobody got ${thing} for ${formatDuration(this.#bound)}${holder}` };
  }

  #onPoint(record: PointRecord): void {
    const { node, error } = record.fields as { readonly node: string; readonly error?: string };
    if (error === undefined) return this.#onAnswer(record);
    const isProbe = record.name === POINTS.writeProbe;
    const lastFailure = this.#lastFailure;
    const violation = this.#onFailure(record, node === "" ? this.#listTargets(record.node) : [node], error);
    if (!isProbe && this.#hasLoadEnded) this.#lastFailure = lastFailure;
    // After a long partition, TCP's backoff alone can exceed the default bound. So probes go on for longer before they decide.
    if (isProbe && !this.#context.isListed) this.#overdue ??= violation;
    else this.#violate(violation);
  }

  #onAnswer(record: TraceRecord): void {
    const { time } = record;
    // No write may have failed between the deadline and this answer.
    const overdue = this.#overdue ?? (this.#lastFailure && this.#findViolation(record));
    if (overdue !== undefined) this.#context.warn(`${overdue.message}; one was answered at ${formatSeconds(time)}`);
    // Only a recovery exercises the default rule. A scenario that lists it must not be inconclusive for lack of a fault.
    const isFirstOfListed =
      this.#since === undefined && this.#context.isListed && this.#context.run.faults.length === 0;
    if (this.#isAwaitingAnswer || isFirstOfListed) this.#context.judged();
    this.#overdue = undefined;
    this.#isAwaitingAnswer = false;
    this.#lastFailure = undefined;
    this.#lastAnswerAt = time;
    this.#since = time;
  }

  /** @returns the violation, if the outage has exceeded the bound although the cluster should work. */
  #onFailure({ id, time }: TraceRecord, asked: readonly string[], error: string): Violation | undefined {
    const since = this.#since;
    if (since === undefined) return undefined;
    this.#lastFailure = { time, error };
    for (const node of asked) this.#failures.set(node, this.#lastFailure);
    if (time - since >= this.#bound && this.#findHealthy(since) !== undefined) return this.#findViolation({ id, time });
    this.#reportDisturbedOutage({ id, time }, error);
    return undefined;
  }

  #findViolation({ id, time }: Pick<TraceRecord, "id" | "time">): Violation | undefined {
    const since = this.#since;
    if (since === undefined || time - since < this.#bound) return undefined;
    const healthy = this.#findHealthy(since) ?? [];
    const servers = healthy.filter((member) => this.#listGroup(member).some((one) => this.#failures.has(one)));
    // Clients that never ask the new leader prove nothing.
    const wasAsked = (server: string): boolean => (this.#failures.get(server)?.time ?? -1) > since + this.#bound / 2;
    if (servers.length === 0 || !servers.every(wasAsked)) return undefined;
    const state = healthy.length === 1 ? "was running" : "were running and connected";
    const errors = servers.map((server) => `${server}: ${this.#failures.get(server)?.error ?? ""}`);
    return {
      record: id,
      time,
      nodes: servers,
      ...this.#findHeadline(),
      message: `No ${this.#noun} was answered for ${formatDuration(this.#bound)} from ${formatSeconds(since)} on, although ${listWords(healthy)} ${state}${this.#describeLastGrant()}`,
      expected: `an answer to a ${this.#noun} by ${formatSeconds(since + this.#bound)}`,
      observed: errors.join("; "),
    };
  }

  /** An outage that exceeds the bound only together with a fault is tolerated, and reported once. */
  #reportDisturbedOutage({ id, time }: Pick<TraceRecord, "id" | "time">, error: string): void {
    const from = this.#lastAnswerAt;
    if (from === undefined || time - from < this.#bound || this.#reportedOutage === from) return;
    const nodes = this.#nodes;
    if (this.#disturbances.find({ kinds: UNDISTURBED.brokenBy, nodes, from, until: time }) === undefined) return;
    this.#reportedOutage = from;
    const message = `No ${this.#noun} was answered for ${formatDuration(this.#bound)} from ${formatSeconds(from)} on`;
    const violation = { record: id, time, nodes, message, expected: `an answer to a ${this.#noun}`, observed: error };
    this.#context.violated(violation, { assumption: UNDISTURBED, from });
  }

  #violate(violation: Violation | undefined): void {
    if (violation === undefined) return;
    this.#context.judged();
    this.#context.violated(violation);
  }

  /** The reason why an outage at the end is no violation. */
  #explainOpenOutage({ time }: Failure): string {
    const since = this.#since ?? time;
    const down = this.#listMembers().filter((node) => !this.#world.isRunning(node));
    if (down.length > 0) return `${listWords(down)} ${down.length === 1 ? "was" : "were"} not running`;
    if (time - since < this.#bound)
      return `writes were tried for less than the bound of ${formatDuration(this.#bound)} after the faults, so let the run go on for longer`;
    return this.#findHealthy(since) === undefined
      ? "not all nodes were running and connected for long enough"
      : "not every node was asked, so give the workload the whole group as its target";
  }

  /** A client without `open` chooses its servers itself, so its failures count for all nodes of its target. */
  #listTargets(client: string): readonly string[] {
    const config = this.#context.run.nodes.find(({ id }) => id === client)?.config ?? null;
    const nodes = (configEntry(config, "nodes") ?? []) as readonly string[];
    const target = nodes.find((node) => node === configEntry(config, "target"));
    return target === undefined ? nodes : [target];
  }

  /** A group whose processes have all finished is a job, such as a migration, and no part of the cluster. */
  #listMembers(): string[] {
    const isJob = (node: string): boolean => this.#listGroup(node).every((one) => this.#finished.has(one));
    return this.#nodes.filter((node) => !isJob(node) && this.#membership.isMember(node));
  }

  /** The members that have run and reached each other since then; `undefined` unless they should suffice. */
  #findHealthy(since: Micros): string[] | undefined {
    const { run, isListed } = this.#context;
    const world = this.#world;
    const active = run.faults.filter(({ id }) => this.#activeFaults.has(id));
    if (active.some(({ kind }) => !isListed || !ABSENCES.includes(kind))) return undefined;
    const members = this.#listMembers();
    const running = members.filter((node) => world.runningSince(node) <= since + this.#bound / 2);
    const sides = running.map((node) => running.filter((other) => world.isLinked(node, other)));
    const [healthy = []] = sides.toSorted((a, b) => b.length - a.length);
    // A node that reaches only some of the others can disturb a correct cluster for ever.
    const isClean = healthy.every((node) => sides[running.indexOf(node)]?.join() === healthy.join());
    const hasMajority = (node: string): boolean => this.#membership.isMajority(healthy, this.#listGroup(node));
    const isComplete = active.length > 0 || healthy.length === members.length;
    return isClean && isComplete && members.every(hasMajority) ? healthy : undefined;
  }

  #listGroup(node: string): readonly string[] {
    const nameGroup = (id: string): string => this.#context.run.names?.(id)[1] ?? id;
    return this.#nodes.filter((member) => nameGroup(member) === nameGroup(node));
  }
}
