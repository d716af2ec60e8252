// The one way from the records of a cluster to the rules of a group:
//
//   records ─▶ backlog ─▶ findInstances ─▶ one InstanceJudge for each instance ─▶ one verdict for each rule
//
// A rule needs the members and settings of an instance before its first record, but components announce those during the run. So the
// records wait in a backlog until no announcement can change the instances. Then the rules start, and catch up:
//
// - A program that declares its components, such as `ha-node`, has announced them all when each member has claimed a role.
// - Any other program may still add a component that depends on earlier records, such as a fence on a running Raft node. Its rules
//   start at the end of the run.
// - A cluster that has announced nothing is judged with the settings of the scenario, as it runs. An announcement replaces that instance.
//
// Before any of this, `sim/node/api/event-check.ts` warns of an event that no rule can read. The rules of locks need no backlog:
// `lock/lock-realms.ts` decides during the run which clusters share a lock.
import { neighbourhoodsView } from "../../../../lab/checkers/faults/neighbourhoods.ts";
import type { RunFacts } from "../../../../lab/checkers/facts.ts";
import { CLIENT_CALL_TRIGGERS } from "../../../../lab/checkers/history/history-kinds.ts";
import { defineView, type Views } from "../../../../lab/checkers/views/views.ts";
import type { Subscriptions, TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, PointRecord, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { clusterOf, findClusters } from "../cluster.ts";
import { InstanceJudge } from "./instance-judge.ts";
import { ANNOUNCEMENTS, describeUnannounced, findInstances, type Instances } from "./instances.ts";
import { RulePart, type PartedRule } from "./rule-part.ts";

/** About 400 MB. A Raft group of three needs an hour of virtual time for so many. */
const BACKLOG_MAX = 2_000_000;

const PROTOCOLS = ["raft", "detector", "kv", "repl", "lease", "isolation", "redis", "http"];
const POINT_FAMILIES = [
  "raft",
  "fence",
  "detector",
  "election",
  "ping",
  "database",
  "disk",
  "store",
  "repl",
  "lock",
  "halt",
  "guard",
  "shutdown",
  "promotion",
  "lease",
  "ofd",
];
const POINTS = ["hlc.open", "hlc.held", "failover", "divergence", "lost-found", "split-brain", "stale-leadership"];

/** The points that matter although no component of a group exists yet. */
const EARLY_POINTS = ["lock.config", "hlc.open"];

/** The states that a component of a group reports after its announcement. */
const GROUP_STATES = ["role", "lease", "writable", "fence", "coordinator", "view"];

export class AnnouncedView implements TraceListener {
  /** All that a rule of a group reads. */
  readonly triggers = [
    "state",
    "fault",
    ...CLIENT_CALL_TRIGGERS,
    ...PROTOCOLS.flatMap((protocol) => [`sent:${protocol}.*`, `delivered:${protocol}.*`]),
    ...POINT_FAMILIES.map((family) => `point:${family}.*`),
    ...POINTS.map((point) => `point:${point}`),
  ];
  readonly isRelay = true;
  readonly #run: RunFacts;
  readonly #members: ReadonlySet<string>;
  readonly #isDeclared: boolean;
  readonly #neighbourhoods;
  readonly #rules: PartedRule[] = [];
  /** The members that have claimed a role. */
  readonly #withRole = new Set<string>();
  #subscriptions!: Subscriptions;
  #phase: "unannounced" | "collecting" | "judging" | "ended" = "unannounced";
  #backlog: TraceRecord[] = [];
  #found: Instances | undefined;
  #judges: readonly InstanceJudge[] = [];
  /** The announcements from which the instances were found. */
  readonly #known = new Set<string>();
  /** Time of the first other announcement after a full backlog. */
  #outdatedAt: Micros | undefined;

  constructor(views: Views) {
    const { run } = views;
    this.#run = run;
    this.#neighbourhoods = views.of(neighbourhoodsView);
    this.#members = new Set(findClusters(run).flatMap((nodes) => nodes.map(({ id }) => id)));
    this.#isDeclared = clusterOf(views).isDeclared;
  }

  add(rule: PartedRule): void {
    this.#rules.push(rule);
  }

  attach(subscriptions: Subscriptions): void {
    this.#subscriptions = subscriptions;
    const isWatching = (): boolean => this.#isWatching;
    subscriptions.add({
      triggers: ["state", "fault", ...[...ANNOUNCEMENTS, ...EARLY_POINTS].map((point) => `point:${point}`)],
      on: (record) => this.on(record),
      get isDone() {
        return !isWatching();
      },
    });
  }

  /** True while the rules read the records themselves. */
  get isDone(): boolean {
    return this.#isWatching || (this.#phase === "judging" && this.#judges.every(({ instance }) => instance.isWhole));
  }

  /** True while an announcement may replace the running instance. A listener with fewer triggers then stands in for the view. */
  get #isWatching(): boolean {
    return this.#phase === "unannounced" && this.#found !== undefined;
  }

  on(record: TraceRecord): void {
    if (this.#phase === "unannounced" && this.#isAnnouncement(record)) this.#dropUnannounced();
    if (this.#phase === "unannounced") this.#onUnannounced(record);
    else if (this.#phase === "collecting") this.#collect(record);
    else this.#forward(record);
  }

  /** Ends all rules that were added. Later calls do nothing. */
  end(endTime: Micros): void {
    if (this.#phase === "ended") return;
    if (this.#phase === "collecting") this.#start(findInstances(this.#run, this.#backlog, this.#isDeclared));
    else if (this.#found === undefined) this.#start(describeUnannounced(this.#run));
    this.#phase = "ended";
    for (const judge of this.#judges) judge.end(this.#outdatedAt ?? endTime);
    const raftProblem = this.#found?.raftProblem;
    this.#rules.forEach(({ context, isAboutRaft }, i) => {
      if (isAboutRaft && raftProblem !== undefined) context.warn(`Raft was not checked, because ${raftProblem}`);
      if (this.#outdatedAt !== undefined) {
        const reason = `the components changed after more than ${BACKLOG_MAX} events`;
        context.unchecked(`the run after ${formatSeconds(this.#outdatedAt)}, because ${reason}`);
      }
      const parts = this.#judges.map((judge) => judge.parts[i] as RulePart);
      RulePart.conclude(context, parts, raftProblem);
    });
  }

  #onUnannounced(record: TraceRecord): void {
    if (this.#found === undefined && !isOfScenario(record)) {
      this.#start(describeUnannounced(this.#run));
      for (const judge of this.#judges) judge.on(record);
    }
    if (precedesComponents(record)) this.#backlog.push(record);
    // It writes the records of its declared components itself.
    if (this.#isDeclared && this.#isClaim(record) && GROUP_STATES.includes(record.key)) this.#settle();
  }

  #dropUnannounced(): void {
    for (const judge of this.#judges) judge.replace();
    this.#judges = [];
    this.#phase = "collecting";
    this.#subscriptions.reroute();
  }

  #collect(record: TraceRecord): void {
    this.#backlog.push(record);
    if (this.#isAnnouncement(record)) this.#known.add(identify(record));
    else if (this.#isClaim(record) && record.key === "role") this.#withRole.add(record.node);
    const isComplete = this.#isDeclared && this.#withRole.size === this.#members.size;
    if (!isComplete && this.#backlog.length < BACKLOG_MAX) return;
    this.#start(findInstances(this.#run, this.#backlog, this.#isDeclared));
    this.#settle();
  }

  /** Starts the rules for these instances, with the backlog. */
  #start(all: Instances): void {
    const options = { all, rules: this.#rules, neighbourhoods: this.#neighbourhoods };
    this.#found = all;
    this.#judges = all.instances.map((instance) => new InstanceJudge(instance, options));
    for (const judge of this.#judges) {
      for (const record of this.#backlog) judge.on(record);
      if (judge.instance.isWhole) judge.subscribe(this.#subscriptions);
    }
  }

  /** Keeps the present instances for the rest of the run. */
  #settle(): void {
    this.#phase = "judging";
    this.#backlog = [];
    this.#subscriptions.reroute();
  }

  #forward(record: TraceRecord): void {
    if (this.#isAnnouncement(record) && !this.#known.has(identify(record))) this.#outdatedAt ??= record.time;
    if (this.#outdatedAt === undefined) for (const judge of this.#judges) judge.on(record);
  }

  #isAnnouncement(record: TraceRecord): record is PointRecord {
    return record.kind === "point" && ANNOUNCEMENTS.includes(record.name) && this.#members.has(record.node);
  }

  #isClaim(record: TraceRecord): record is StateRecord {
    return record.kind === "state" && record.origin !== "world" && this.#members.has(record.node);
  }
}

/** True for faults, and for the states of processes, links and clocks. */
function isOfScenario(record: TraceRecord): boolean {
  return record.kind === "fault" || (record.kind === "state" && record.origin === "world");
}

function precedesComponents(record: TraceRecord): boolean {
  return record.kind === "point" ? EARLY_POINTS.includes(record.name) : isOfScenario(record);
}

/** A component that starts again with the same settings has the same text. */
function identify({ node, name, fields }: PointRecord): string {
  return JSON.stringify([node, name, fields]);
}

export const ANNOUNCED = defineView((views) => new AnnouncedView(views));
