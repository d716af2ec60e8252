// Follows a cluster during a run: its steps, its leader, and the answers that its clients get.
import { followAnswers } from "../../model/answers.ts";
import type { ClusterSurvey } from "../../model/clusters.ts";
import type { Step } from "../../trace/calls/step.ts";
import { isWrite, LeaderWatch } from "../../topology/leadership.ts";
import type { InvokeRecord, Micros, RecordId, TraceRecord } from "../../trace/record.ts";
import { isAnswered, readFacts } from "../../lab/checkers/history/recorded-operations.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { StepLog } from "../../survey/step-log.ts";

/** A step, with what the run so far says about it. */
export interface SeenStep {
  readonly step: Step;
  /** Its kind between two groups, such as `n -> n write append`. */
  readonly site: string;
  /** True if a node has just sent the same kind of message to another member. */
  readonly isInBroadcast: boolean;
  /** True if its kind is rare, or its link was long silent: the program reacts to something. */
  readonly isUnusual: boolean;
}

/** The messages of one broadcast leave within this time, also if each waits for DNS. */
const BROADCAST: Micros = 5_000;
/** A kind of step is rare until it has come this often, and once more for each such time of the run. */
const RARE = { count: 4, time: 1_500_000 };
/** Longer than the usual intervals of heartbeats. */
const SILENCE: Micros = 2_500_000;

/** The latest message of a member to another one, and the time of its latest to each. */
interface Sends {
  site: string;
  to: string;
  time: Micros;
  readonly linkTimes: Map<string, Micros>;
}

export class ClusterWatch {
  readonly leaders: LeaderWatch;
  readonly log: StepLog;
  /** The sites of the usual steps that involve a member, and those of them that were broadcasts. */
  readonly usualSites = new Set<string>();
  readonly broadcastSites = new Set<string>();
  /** The sites of the changes of files and of the syncs that came more than once. */
  readonly diskSites = new Set<string>();
  /** The time at which the latest answered write began. */
  servedAt: Micros = -1;
  /** The same for each node that has answered one. */
  readonly servedAtNode = new Map<string, Micros>();
  /** The end of the latest operation that did not succeed. */
  #failedAt: Micros = -1;
  readonly #run: Steering;
  readonly #counts = new Map<string, number>();
  readonly #members: ReadonlyMap<string, Sends>;
  readonly #writes = new Map<RecordId, InvokeRecord>();
  /** For each client that makes operations: true if its latest one is a write. */
  readonly #isWriting = new Map<string, boolean>();

  /** @param onChange  Called with each step that involves a member, and without one after other news. */
  constructor(
    run: Steering,
    { scenario, peers, evidence }: { scenario: Scenario } & Pick<ClusterSurvey, "peers" | "evidence">,
    onChange: (seen?: SeenStep) => void,
  ) {
    const { trace, kernel } = run.cluster;
    this.#run = run;
    this.#members = new Map(
      scenario.nodeList.memberIds.map((id) => [id, { site: "", to: "", time: -Infinity, linkTimes: new Map() }]),
    );
    this.log = new StepLog(scenario);
    const acknowledgements = followAnswers(run).findAcknowledgements(peers);
    this.leaders = new LeaderWatch(peers, { readsMessages: evidence === "messages", acknowledgements });
    // An error in an observer would otherwise count as one of the program in whose event it was called.
    const report = (seen?: SeenStep): void => {
      try {
        onChange(seen);
      } catch (error) {
        kernel.fail(error as Error);
      }
    };
    trace.listen(this.leaders);
    trace.listen({
      triggers: ["invoke", "complete"],
      on: (record) => {
        if (this.#onOperation(record)) report();
      },
    });
    run.faults.observe((step) => {
      const seen = this.#onStep(step);
      if (seen !== undefined) report(seen);
    });
  }

  /** True if a client's current operation is a write; `undefined` for a node that records none. */
  isWriting(client: string): boolean | undefined {
    return this.#isWriting.get(client);
  }

  /** True if clients have waited or failed since that time, and none has got a write through. */
  isUnservedSince(time: Micros): boolean {
    return this.servedAt < time && (this.#failedAt >= time || this.#writes.size > 0);
  }

  /** @returns true if a write was answered. */
  #onOperation(record: TraceRecord): boolean {
    if (record.kind === "invoke") {
      this.#isWriting.set(record.node, isWrite(record));
      if (isWrite(record)) this.#writes.set(record.id, record);
    }
    if (record.kind !== "complete") return false;
    if (record.outcome !== "ok") this.#failedAt = record.time;
    const invoke = this.#writes.get(record.invoke);
    this.#writes.delete(record.invoke);
    if (invoke === undefined || !isAnswered(invoke, record)) return false;
    this.servedAt = Math.max(this.servedAt, invoke.time);
    const node = readFacts(invoke).node ?? readFacts(record).node;
    if (node !== undefined) this.servedAtNode.set(node, Math.max(this.servedAtNode.get(node) ?? -1, invoke.time));
    return true;
  }

  #onStep(step: Step): SeenStep | undefined {
    const { from, to, request } = step;
    const { now } = this.#run.cluster.kernel;
    const site = this.log.count(step);
    const sends = this.#members.get(from);
    const isToMember = this.#members.has(to);
    if (request?.isHandshake === true || (sends === undefined && !isToMember)) return undefined;
    const count = (this.#counts.get(site) ?? 0) + 1;
    const isRare = count <= RARE.count + now / RARE.time;
    this.#counts.set(site, count);
    if (count > RARE.count) this.usualSites.add(site);
    if (count > 1 && step.type === "disk") this.diskSites.add(site);
    if (sends === undefined || !isToMember || from === to)
      return { step, site, isInBroadcast: false, isUnusual: isRare && sends !== undefined };

    const isInBroadcast = sends.site === site && sends.to !== to && now - sends.time <= BROADCAST;
    const wasSilent = now - (sends.linkTimes.get(to) ?? -Infinity) > SILENCE;
    sends.site = site;
    sends.to = to;
    sends.time = now;
    sends.linkTimes.set(to, now);
    if (isInBroadcast && count > RARE.count) this.broadcastSites.add(site);
    return { step, site, isInBroadcast, isUnusual: isRare || wasSilent };
  }
}
