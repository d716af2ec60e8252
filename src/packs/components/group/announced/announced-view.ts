// The rules of a group need its members and settings before the first record. A built-in program declares them. A user's program
// announces them by the events of its components, at any time. So this view keeps the records from the first announcement on, and
// at the end of the run replays them to the rules, once for each instance.
import { neighbourhoodsView } from "../../../../lab/checkers/causes/neighbourhoods.ts";
import type { CheckerContext, CheckerFold } from "../../../../lab/checkers/checker.ts";
import type { RunFacts } from "../../../../lab/checkers/facts.ts";
import { CLIENT_CALL_TRIGGERS } from "../../../../lab/checkers/history/history-kinds.ts";
import { defineView, Views } from "../../../../lab/checkers/views/views.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../trace/units.ts";
import { clusterOf, findClusters } from "../cluster.ts";
import { dispatchRecords } from "./dispatch.ts";
import { listRecords } from "./instance-records.ts";
import { ANNOUNCEMENTS, findInstances } from "./instances.ts";
import { findOpenReconnect, RECONNECTING } from "./reconnects.ts";
import { RulePart, type PartedRule } from "./rule-part.ts";

/** About 400 MB. A Raft group of three needs an hour of virtual time for so many. */
const RECORDS_MAX = 2_000_000;

const PROTOCOLS = ["raft", "detector", "kv", "repl", "lease", "isolation", "redis"];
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

export class AnnouncedView implements TraceListener {
  readonly triggers = [
    "state",
    "fault",
    ...CLIENT_CALL_TRIGGERS,
    ...PROTOCOLS.flatMap((protocol) => [`sent:${protocol}.*`, `delivered:${protocol}.*`]),
    ...POINT_FAMILIES.map((family) => `point:${family}.*`),
    ...POINTS.map((point) => `point:${point}`),
  ];
  /** True from the first announcement of a member on. */
  hasAnnouncement = false;
  readonly #run: RunFacts;
  readonly #members: ReadonlySet<string>;
  readonly #neighbourhoods;
  readonly #rules: PartedRule[] = [];
  #records: TraceRecord[] = [];
  #fullAt: Micros | undefined;

  constructor(views: Views) {
    const { run } = views;
    this.#run = run;
    this.#neighbourhoods = views.of(neighbourhoodsView);
    this.#members = new Set(findClusters(run).flatMap((nodes) => nodes.map(({ id }) => id)));
  }

  on(record: TraceRecord): void {
    this.hasAnnouncement ||=
      record.kind === "point" && ANNOUNCEMENTS.includes(record.name) && this.#members.has(record.node);
    if (this.#records.length >= RECORDS_MAX) this.#fullAt ??= record.time;
    else if (this.hasAnnouncement || precedesComponents(record)) this.#records.push(record);
  }

  add(rule: PartedRule): void {
    this.#rules.push(rule);
  }

  /** Judges all rules that were added. Later calls do nothing. */
  judge(endTime: Micros): void {
    const rules = this.#rules.splice(0);
    const records = this.#records;
    this.#records = [];
    if (rules.length === 0) return;
    const found = findInstances(this.#run, records);
    const parts = rules.map((): RulePart[] => []);
    const end = this.#fullAt ?? endTime;
    for (const instance of found.instances) {
      const views = new Views({ ...instance.run, faults: [...this.#run.faults, RECONNECTING] });
      // Without messages, the states alone would let deadlines pass late.
      views.timetable({ triggers: ["point"] });
      const own = rules.map((rule) => new RulePart(rule, views));
      const listeners = own.map(({ fold }, i) => toListener(fold, rules[i] as PartedRule));
      const replayed = listRecords(instance, found, records, this.#neighbourhoods);
      dispatchRecords(replayed, [...views.listeners(), ...listeners], clusterOf(views));
      views.end(end);
      const reconnectingSince = findOpenReconnect(replayed);
      own.forEach((part, i) => {
        if (reconnectingSince !== undefined) part.reportSuspendedLimit(reconnectingSince);
        part.end(end);
        parts[i]?.push(part);
      });
    }
    rules.forEach(({ context, isAboutRaft }, i) => {
      if (isAboutRaft && found.raftProblem !== undefined)
        context.warn(`Raft was not checked, because ${found.raftProblem}`);
      this.#reportLimit(context);
      RulePart.conclude(context, parts[i] ?? [], found.raftProblem);
    });
  }

  #reportLimit(context: CheckerContext): void {
    if (this.#fullAt === undefined) return;
    context.unchecked(`the run after ${formatSeconds(this.#fullAt)}, because it has more than ${RECORDS_MAX} events`);
  }
}

/** True for the records that matter although no component exists yet. */
function precedesComponents(record: TraceRecord): boolean {
  if (record.kind === "point") return record.name === "lock.config" || record.name === "hlc.open";
  return record.kind === "fault" || (record.kind === "state" && record.origin === "world");
}

function toListener(fold: CheckerFold, { triggers }: PartedRule): TraceListener {
  return { triggers, target: fold, on: (record) => fold.on(record) };
}

export const ANNOUNCED = defineView((views) => new AnnouncedView(views));
