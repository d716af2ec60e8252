import { inferStorage } from "../model/storage.ts";
import type { Step } from "../trace/calls/step.ts";
import { isCleanExit, isProcessRecord, isStart } from "../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../trace/record.ts";
import { requestLog } from "../service/outages/requests.ts";
import { ClusterSurveyor } from "../model/clusters.ts";
import { protectedWritesView } from "./protected-writes.ts";
import { SessionSurveyor } from "../model/sessions.ts";
import { StepLog } from "./step-log.ts";
import type { Activity, NodeSurvey, Site, Survey } from "./survey.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { Steering } from "../lab/run/extension.ts";
import { watchServedWrites } from "../lab/run/served-writes.ts";
import { findWindow, type ClientAction } from "./survey-window.ts";
import type { RunResult } from "../results/result.ts";
import { createImportance } from "./importance.ts";
import { ServiceSurveyor } from "./service-surveyor.ts";
import { CallPeriods } from "./call-periods.ts";

/** More sites are paths with names in them. The most frequent stay; a search treats the others as new ones. */
const SITES_MAX = 1_000;
const SUBJECTS_MAX = 64;
/** The steps with which a process sets itself up lie within this time. */
const BURST: Micros = 5_000_000;
const DURATIONS_MAX = 12;
/** Timers within these bounds may be timeouts, leases or periods, which the lengths of faults then follow. */
const SHORTEST_MS = 100;
const LONGEST_MS = 120_000;
/** The timers that Node.js arms for every HTTP server and for idle connections. */
const HOUSEKEEPING_TIMERS = ["http slow requests", "tcp keepalive"];
/** Timers that a search waits for: up to a good hour, while the most frequent one fires at most so often. */
const LATE_MIN_MS = 1_000;
const LATE_MAX_MS = 3_700_000;
const LATE_TICKS_MAX = 2_000;

type ActivityTimes = Partial<Record<Activity, Micros[]>>;

interface SiteLog {
  readonly step: Step;
  readonly times: Micros[];
  readonly marks: string[];
  /** The times of each sender's first and last step. */
  readonly senders: Map<string, readonly [Micros, Micros]>;
  /** Of its first calls. */
  readonly subjects: Set<string>;
}

/** Watches a run without generated faults, and derives its {@link Survey}. */
export class Surveyor {
  /** The views that its run must have. */
  static readonly views = [protectedWritesView];
  readonly #scenario: Scenario;
  readonly #log: StepLog;
  readonly #cluster: ClusterSurveyor;
  readonly #sessions: SessionSurveyor;
  readonly #services: ServiceSurveyor;
  /** For each client: true if it runs a script. */
  readonly #clients: ReadonlyMap<string, boolean>;
  readonly #members: ReadonlySet<string>;
  /** The services that run as commands. */
  readonly #commands: ReadonlySet<string>;
  readonly #periods = new CallPeriods();
  readonly #readView: Steering["readView"];
  readonly #actions: ClientAction[] = [];
  readonly #sites = new Map<string, SiteLog>();
  /** Times of each node's activities. */
  readonly #activities = new Map<string, ActivityTimes>();
  readonly #durationsMs = new Set<number>();
  /** By node: {@link NodeSurvey.timeouts}. */
  readonly #timeouts = new Map<string, Set<Micros>>();
  readonly #ownDurationsMs = new Set<number>();
  /** Number of writes to each subject. */
  readonly #writes = new Map<string, number>();
  /** The time of the exit of each. */
  readonly #oneOffs = new Map<string, Micros>();
  /** The nodes that have changed a file. */
  readonly #writing = new Set<string>();
  readonly #hasChoice: boolean;
  readonly #leaders = new Set<string>();
  readonly #graceful = new Set<string>();
  readonly #primaries = new Set<string>();
  /** By node: {@link NodeSurvey.knownByAddressTo}. */
  readonly #addressUsers = new Map<string, Set<string>>();
  /** Clients that are in the setup of their workload. */
  readonly #preparing = new Set<string>();
  /** The last time at which a timer of each length was due, by its seconds. */
  readonly #timers = new Map<number, Micros>();
  /** The groups whose nodes call themselves. */
  readonly #loopbacks = new Set<string>();
  #startedAt: Micros = 0;
  /** The records before the last first start of a node, or the end of the last setup. */
  #startUpRecords = 0;
  #hasFiniteScript = false;
  #servedAt: Micros | undefined;

  constructor(scenario: Scenario, { cluster, faults, readView, isFounded }: Steering) {
    const { workloads, members, memberIds } = scenario.nodeList;
    this.#scenario = scenario;
    this.#readView = readView;
    this.#log = new StepLog(scenario);
    this.#cluster = new ClusterSurveyor(scenario, this.#writing);
    this.#hasChoice = readView(requestLog).loads.some(({ facts }) => facts.nodes.length > 1);
    this.#sessions = new SessionSurveyor(scenario);
    this.#services = new ServiceSurveyor(scenario);
    this.#members = new Set(memberIds);
    this.#commands = new Set(members.flatMap(({ id, group }) => (group.service === true ? id : [])));
    this.#clients = new Map(workloads.flatMap(({ spec, ids }) => ids.map((id) => [id, spec.run !== undefined])));
    faults.observe((step) => {
      if (!isFounded()) this.#startedAt = cluster.kernel.now;
      if (this.#members.has(step.from) && cluster.node(step.from).running?.handlesTermination?.() === true)
        this.#graceful.add(step.from);
      this.#onStep(step, cluster.kernel.now);
    });
    cluster.trace.listen({ triggers: ["state:process"], on: (record) => this.#onProcess(record) });
    cluster.trace.listen({ triggers: ["state:workload"], on: (record) => this.#onWorkload(record) });
    cluster.trace.listen(this.#cluster);
    watchServedWrites(scenario, cluster.trace, () => void (this.#servedAt ??= cluster.kernel.now));
    cluster.asideListeners.push((id, aside) => {
      if (aside.type === "own-address" && aside.to !== id)
        this.#addressUsers.getOrInsertComputed(aside.to, () => new Set()).add(id);
    });
    const { onListen } = cluster;
    cluster.onListen = (id, port) => {
      if (port !== undefined) this.#sessions.onListen(id, port);
      onListen?.(id, port);
    };
    for (const id of memberIds) {
      const node = cluster.node(id);
      node.onTimer = (name, delayMs) => {
        // The one timer of a command is set to whichever of its threads wakes next.
        if (this.#commands.has(id)) return;
        if (name.startsWith("setInterval")) this.#services.onInterval(delayMs);
        if (name.startsWith("setTimeout") && delayMs <= LONGEST_MS)
          this.#timeouts.getOrInsertComputed(id, () => new Set()).add(Math.ceil(delayMs / 1_000) * 1_000_000);
        this.#noteDuration(delayMs, { isOwn: !HOUSEKEEPING_TIMERS.includes(name) });
        if (delayMs >= LATE_MIN_MS && delayMs <= LATE_MAX_MS)
          this.#timers.set(Math.ceil(delayMs / 1_000), cluster.kernel.now + delayMs * 1_000);
      };
      node.clock.onRead = () => this.#note(id, "clock", cluster.kernel.now);
    }
  }

  finish(result: RunResult): Survey {
    for (const periodMs of this.#periods.listMs()) {
      this.#noteDuration(periodMs);
      this.#services.onInterval(periodMs);
    }
    const own = [...this.#sites].filter(([, { step }]) => !this.#oneOffs.has(step.from));
    const lastSteps = own.flatMap(([, { step, times }]) => (step.request?.isRead === true ? [] : (times.at(-1) ?? [])));
    const timing = findWindow(this.#scenario, { clients: this.#actions, lastSteps, startedAt: this.#startedAt });
    const [from, to] = timing.window;
    const findPermitMs = this.#readView(protectedWritesView).learn();
    const describeImportance = createImportance(this.#scenario);
    const sites = own.flatMap(([name, { step, times, marks, subjects, senders }]): Site[] => {
      const permitMs = findPermitMs(step);
      const inside = marks.filter((_, i) => (times[i] as Micros) >= from && (times[i] as Micros) < to);
      const access = step.request?.isRead === true ? "read" : "write";
      const isContested = [...subjects].some((one) => (this.#writes.get(one) ?? 0) > (access === "read" ? 0 : 1));
      const hasReplicas = this.#scenario.nodeList.groups.some(({ ids }) => ids.length > 1 && ids.includes(step.from));
      const isOfOneNode =
        hasReplicas && inside.length > 2 && [...senders.values()].filter(([, last]) => last >= from).length === 1;
      const isOfStartUp = [...senders.values()].every(
        ([first, last]) => last - first <= BURST && last < (from + to) / 2,
      );
      const site = {
        name,
        type: step.type,
        ...(step.protocol !== undefined && { protocol: step.protocol }),
        from: step.from,
        to: step.to,
        ...(this.#clients.has(step.from) && ({ isOfClient: true } as const)),
        ...(isOfOneNode && ({ isOfOneNode } as const)),
        ...(step.request?.mayWait === true && ({ mayWait: true } as const)),
        ...(isOfStartUp && ({ isOfStartUp } as const)),
        ...((times[0] as Micros) < from && ({ hasEarlierSteps: true } as const)),
        ...describeImportance(step),
        ...(isContested && ({ contested: access } as const)),
        ...(permitMs !== undefined && { permitMs }),
      };
      return inside.length === 0 ? [] : [{ ...site, count: inside.length, marks: [...new Set(inside)] }];
    });
    const frequent = new Set(sites.toSorted((a, b) => b.count - a.count).slice(0, SITES_MAX));
    const reach = to + LATE_TICKS_MAX * 1_000 * Math.min(LATE_MAX_MS, ...this.#durationsMs);
    const lastTimer = Math.max(0, ...[...this.#timers.values()].filter((due) => due <= reach));
    const sessions = this.#sessions.finish(new Set(this.#oneOffs.keys()));
    const cluster = this.#cluster.finish(
      timing.window,
      new Set([...this.#oneOffs.keys(), ...(sessions?.clients ?? [])]),
    );
    const service = this.#services.finish(result, new Set(this.#oneOffs.keys()), this.#startUpRecords);
    return {
      ...timing,
      ...(this.#servedAt !== undefined && { servedAt: this.#servedAt }),
      ...(service && { service }),
      ...(this.#hasFiniteScript && ({ hasFiniteScript: true } as const)),
      ...(cluster && { cluster }),
      ...(sessions && { sessions }),
      ...(lastTimer > to && { lastTimer }),
      sites: sites.filter((site) => frequent.has(site)),
      durations: listDurations(this.#durationsMs),
      ownDurations: listDurations(this.#ownDurationsMs),
      nodes: [...this.#members].map((id) => this.#describeNode(id, timing.window)),
      hasLeader: this.#leaders.size > 0,
      storage: inferStorage(this.#scenario, {
        writing: this.#writing,
        peers: cluster?.role === "under-test" ? cluster.peers : [],
        oneOffs: [...this.#oneOffs.keys()],
      }),
      ...(this.#hasChoice && ({ hasChoice: true } as const)),
    };
  }

  /** Names the links that carried traffic, and have no site. */
  listUnsited({ sites }: Survey): string[] {
    // A fault at a message acts on its connection, and so on both directions.
    const sited = new Set(sites.flatMap(({ name }) => [nameLink(name), name.split(" ", 3).reverse().join(" ")]));
    const onWire = [...this.#sites].filter(([, { step }]) => step.from !== step.to && !this.#oneOffs.has(step.from));
    const untimely = new Set(onWire.map(([name]) => nameLink(name)).filter((link) => !sited.has(link)));
    return [
      ...[...untimely].map((link) => `${link} (only before or after the clients' work)`),
      ...[...this.#loopbacks].map((group) => `${group} -> ${group} (within one machine)`),
    ];
  }

  #onStep(step: Step, time: Micros): void {
    const { type, from, to, request } = step;
    // Most lines only report another step, which is a site itself.
    if (type === "print") return;
    if (type === "disk") this.#writing.add(from);
    this.#cluster.onStep(step);
    this.#sessions.onStep(step);
    const { site, marks } = this.#log.note(step, time);
    this.#services.onStep(step, site);
    const isScript = this.#clients.get(from);
    if (step.operation === "state role=leader") this.#leaders.add(from);
    if (step.operation === "state role=primary") this.#primaries.add(from);
    if (from !== to) this.#noteTraffic(step, time);
    if (request?.isHandshake === true || !this.#isKnown(from) || !this.#isKnown(to)) return;
    if (from === to && (type === "call" || type === "write")) this.#loopbacks.add(site.split(" ", 1).join());
    if (from === to && (isScript !== undefined || (type !== "disk" && type !== "state"))) return;
    if (isScript !== undefined && !this.#preparing.has(from))
      this.#actions.push({ time, isScript, isChange: request !== undefined && request.isRead !== true });
    if (type === "disk") this.#note(from, "disk", time);
    if (type === "call" && this.#commands.has(from)) this.#periods.onCall({ node: from, site }, time);
    for (const lifetimeMs of request?.lifetimesMs ?? []) this.#noteDuration(lifetimeMs);
    const seen = this.#sites.getOrInsertComputed(site, (): SiteLog => ({
      step,
      times: [],
      marks: [],
      senders: new Map(),
      subjects: new Set(),
    }));
    seen.times.push(time);
    seen.marks.push(marks);
    seen.senders.set(from, [seen.senders.get(from)?.[0] ?? time, time]);
    // A client's request races through the calls that its server makes, so only those count.
    if (request === undefined || isScript !== undefined) return;
    const { name = "", ids = [] } = request.subject ?? {};
    for (const subject of ids.length > 0 ? ids : [name || site]) {
      if (seen.subjects.size < SUBJECTS_MAX) seen.subjects.add(subject);
      if (request.isRead !== true) this.#writes.set(subject, (this.#writes.get(subject) ?? 0) + 1);
    }
  }

  #noteTraffic({ from, to }: Step, time: Micros): void {
    const isBetweenMembers = this.#members.has(from) && this.#members.has(to);
    for (const node of [from, to]) {
      this.#note(node, "traffic", time);
      if (isBetweenMembers) this.#note(node, "members", time);
    }
  }

  #onWorkload(record: TraceRecord): void {
    if (record.kind !== "state") return;
    if (record.value === "setup") this.#preparing.add(record.node);
    // Faults begin after the last setup, also for the clients of other workloads.
    else if (this.#preparing.delete(record.node)) {
      this.#actions.length = 0;
      this.#startUpRecords = record.id;
    }
  }

  #onProcess(record: TraceRecord): void {
    if (!isProcessRecord(record)) return;
    const { node, time, fields } = record;
    if (isStart(record) && fields["reason"] === "restart") this.#log.noteRestart(node, time);
    else if (isStart(record) && this.#members.has(node)) this.#startedAt = time;
    if (isStart(record) && fields["reason"] !== "restart" && this.#isKnown(node)) this.#startUpRecords = record.id;
    if (isStart(record)) this.#oneOffs.delete(node);
    if (!isCleanExit(record)) return;
    this.#hasFiniteScript ||= this.#clients.get(node) === true;
    if (this.#clients.get(node) === true) this.#actions.push({ time, isScript: true, isChange: false });
    else if (this.#members.has(node)) this.#oneOffs.set(node, record.time);
  }

  #isKnown(node: string): boolean {
    return this.#members.has(node) || this.#clients.has(node);
  }

  #note(node: string, activity: Activity, time: Micros): void {
    const own = this.#activities.getOrInsertComputed(node, (): ActivityTimes => ({}));
    own[activity] ??= [];
    const times = own[activity];
    if (times.at(-1) !== time) times.push(time);
  }

  #noteDuration(delayMs: number, { isOwn = true } = {}): void {
    if (delayMs < SHORTEST_MS || delayMs > LONGEST_MS) return;
    const roundedMs = Math.ceil(delayMs / 100) * 100;
    this.#durationsMs.add(roundedMs);
    if (isOwn) this.#ownDurationsMs.add(roundedMs);
  }

  #describeNode(id: string, [from, to]: Survey["window"]): NodeSurvey {
    const gaps = Object.entries(this.#activities.get(id) ?? {}).flatMap(([activity, all]) => {
      const times = [from, ...all.filter((time) => time >= from && time < to), to];
      const gap = times.reduce((most, time, i) => Math.max(most, time - (times[i - 1] ?? time)), 0);
      return times.length === 2 ? [] : [[activity, gap] as const];
    });
    const isSetUp = (this.#oneOffs.get(id) ?? Infinity) <= from;
    const addressUsers = this.#addressUsers.get(id);
    const timeouts = this.#timeouts.get(id);
    return {
      id,
      ...(timeouts && { timeouts: [...timeouts] }),
      ...(addressUsers && { knownByAddressTo: [...addressUsers] }),
      isOneOff: this.#oneOffs.has(id),
      ...(isSetUp && { isSetUp }),
      ...(this.#graceful.has(id) && ({ handlesStop: true } as const)),
      hasLed: this.#leaders.has(id),
      ...(this.#primaries.has(id) && ({ wasPrimary: true } as const)),
      ...this.#readView(protectedWritesView).describeNode(id),
      gaps: Object.fromEntries(gaps),
    };
  }
}

/** `api -> db` for the site `api -> db SELECT …`. */
function nameLink(site: string): string {
  return site.split(" ", 3).join(" ");
}

function listDurations(durationsMs: ReadonlySet<number>): Micros[] {
  return thinOut([...durationsMs].sort((a, b) => a - b)).map((ms) => ms * 1_000);
}

/** Of sorted durations, keeps the longest of those that lie close together. */
function thinOut(sorted: readonly number[]): number[] {
  const kept: number[] = [];
  for (const one of sorted.toReversed()) if (one * 1.5 <= (kept.at(-1) ?? Infinity)) kept.push(one);
  return kept.slice(0, DURATIONS_MAX).reverse();
}
