// Recovery: a cluster whose majority is healthy must answer writes again.
import {
  defineChecker,
  needsFault,
  type Checker,
  type CheckerContext,
  type CheckerFold,
} from "../../../lab/checkers/checker.ts";
import { isAnswered, readFacts } from "../../../lab/checkers/history/recorded-operations.ts";
import { membershipView } from "../../../lab/checkers/views/membership-view.ts";
import type { Membership } from "../../../topology/membership.ts";
import { NODES, type NodeWorld } from "../../../lab/checkers/views/node-world.ts";
import { isWrite } from "../../../topology/leadership.ts";
import type {
  CompleteRecord,
  FaultRecord,
  InvokeRecord,
  Micros,
  RecordId,
  TraceRecord,
} from "../../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../../trace/units.ts";
import { listWords } from "../../../trace/words.ts";
import { POINTS } from "../points.ts";

const BOUND: Micros = 30_000_000;
/** Faults that only take nodes away. While any other one acts, the rule waits. */
const ABSENCES = ["partition", "crash", "kill", "stop", "pause"];

export function defineMajorityServes(kinds: readonly string[]): Checker {
  return defineChecker("majority-serves", {
    title: "The cluster answers writes again",
    headline: "The cluster stopped answering writes",
    rule: "After the faults have ended, a write is answered within the bound (30s). If the scenario lists the rule, that also holds while a minority of each group is down or cut off.",
    needs: kinds.map((kind) => `point:${POINTS.begins(kind)}`),
    triggers: ["invoke", "complete", "fault", `point:${POINTS.notOpened}`],
    unexercised: "no write was tried after a fault",
    takesBound: true,
    premises: needsFault,
    create: (context) => new MajorityServes(context),
  });
}

class MajorityServes implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #bound: Micros;
  readonly #world: NodeWorld;
  readonly #membership: Membership;
  readonly #members: readonly string[];
  readonly #activeFaults = new Set<string>();
  readonly #writes = new Map<RecordId, InvokeRecord>();
  /** The last failure at each node that clients ask. */
  readonly #failures = new Map<string, { readonly time: Micros; readonly error: string }>();
  /** The last start or end of a fault, or the last answer after that; absent before the first fault. */
  #since: Micros | undefined;
  #isAwaitingAnswer = false;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#bound = context.bound(BOUND);
    this.#world = context.views.of(NODES);
    this.#membership = context.views.of(membershipView);
    this.#members = context.run.nodes.flatMap(({ id, role }) => (role === "node" ? id : []));
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault") this.#onFault(record);
    else if (record.kind === "complete") this.#onComplete(record);
    else if (record.kind === "invoke" && isWrite(record)) this.#writes.set(record.id, record);
    else if (record.kind === "point") this.#onFailure(record, String(record.fields["node"]), record.fields["error"]);
  }

  #onFault({ phase, fault, time }: FaultRecord): void {
    if (phase === "touch") return;
    if (phase === "start") this.#activeFaults.add(fault);
    else this.#activeFaults.delete(fault);
    this.#since = time;
    this.#isAwaitingAnswer = true;
  }

  #onComplete(record: CompleteRecord): void {
    const invoke = this.#writes.get(record.invoke);
    this.#writes.delete(record.invoke);
    if (invoke === undefined || this.#since === undefined) return;
    const node = readFacts(invoke).node ?? readFacts(record).node;
    const { error, status } = readFacts(record);
    if (!isAnswered(invoke, record)) return this.#onFailure(record, node ?? "", error ?? status?.toString());
    if (this.#isAwaitingAnswer) this.#context.judged();
    this.#isAwaitingAnswer = false;
    this.#since = record.time;
  }

  #onFailure({ id, time }: TraceRecord, node: string, error: unknown): void {
    this.#failures.set(node, { time, error: typeof error === "string" ? error : "a refusal" });
    const since = this.#since ?? time;
    if (time - since < this.#bound) return;
    const healthy = this.#findHealthy(since);
    const servers = healthy?.filter((member) => this.#listGroup(member).some((one) => this.#failures.has(one))) ?? [];
    // Clients that never ask the new leader prove nothing.
    const wasAsked = (server: string): boolean => (this.#failures.get(server)?.time ?? -1) > since + this.#bound / 2;
    if (healthy === undefined || servers.length === 0 || !servers.every(wasAsked)) return;
    const state = healthy.length === 1 ? "was running" : "were running and connected";
    const errors = servers.map((server) => `${server}: ${this.#failures.get(server)?.error ?? ""}`);
    this.#context.judged();
    this.#context.violated({
      record: id,
      time,
      nodes: servers,
      message: `No write was answered for ${formatDuration(this.#bound)} from ${formatSeconds(since)} on, although ${listWords(healthy)} ${state}`,
      expected: `an answer to a write by ${formatSeconds(since + this.#bound)}`,
      observed: errors.join("; "),
    });
  }

  /** The members that have run and reached each other since then; `undefined` unless they should suffice. */
  #findHealthy(since: Micros): string[] | undefined {
    const { run, isListed } = this.#context;
    const world = this.#world;
    const active = run.faults.filter(({ id }) => this.#activeFaults.has(id));
    if (active.some(({ kind }) => !isListed || !ABSENCES.includes(kind))) return undefined;
    const members = this.#members.filter((node) => this.#membership.isMember(node));
    const running = members.filter((node) => world.runningSince(node) <= since + this.#bound / 2);
    const sides = running.map((node) => running.filter((other) => world.isLinked(node, other)));
    const [healthy = []] = sides.toSorted((a, b) => b.length - a.length);
    // A node that reaches only some of the others can disturb a correct cluster for ever.
    const isClean = healthy.every((node) => sides[running.indexOf(node)]?.join() === healthy.join());
    const hasMajority = (node: string): boolean => this.#membership.isMajority(healthy, this.#listGroup(node));
    const isComplete = active.length > 0 || healthy.length === members.length;
    return isClean && isComplete && this.#members.every(hasMajority) ? healthy : undefined;
  }

  #listGroup(node: string): readonly string[] {
    const nameGroup = (id: string): string => this.#context.run.names?.(id)[1] ?? id;
    return this.#members.filter((member) => nameGroup(member) === nameGroup(node));
  }
}
