// Counts what retries and fallbacks hide from the metrics of an outage. `INCIDENT_COUNTS` describes each count.
import { faultLog } from "../../lab/checkers/faults/fault-log.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { INCIDENT_COUNTS, Metrics } from "../../results/metrics.ts";
import type { Survey } from "../../survey/survey.ts";
import { requestLog } from "../../service/outages/requests.ts";
import type { Follower } from "../../examine/runs/following.ts";
import type { Step } from "../../trace/calls/step.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { RegularWork } from "../../service/regular/regular-work.ts";
import { successLog } from "../../service/regular/success-log.ts";
import type { Incident } from "./incident.ts";
import { SkippedRuns } from "./skipped-runs.ts";

/** A shorter fault, or one in which fewer calls are due, shows no rate. */
const OUTAGE_MIN: Micros = 20_000_000;
const DUE_CALLS_MIN = 5;
/** A connection that was taken since then may still be at work. */
const IN_USE_MAX: Micros = 5_000_000;

type Counts = Partial<Record<keyof typeof INCIDENT_COUNTS, number | undefined>>;

interface CountedRound {
  readonly begunAt: Micros;
  readonly faultIds: readonly string[];
}

export class HiddenCounts {
  readonly #run: Steering;
  readonly #incident: Incident;
  readonly #survey: Survey;
  /** The times of the calls to the incident's dependency, and of the attempts to connect to it. */
  readonly #times = { calls: [] as Micros[], connects: [] as Micros[] };

  readonly #skipped: SkippedRuns;

  constructor(
    run: Steering,
    incident: Incident,
    { survey, work }: { readonly survey: Survey; readonly work: readonly RegularWork[] },
  ) {
    this.#skipped = new SkippedRuns(work);
    this.#run = run;
    this.#incident = incident;
    this.#survey = survey;
    const on = (record: TraceRecord): void => {
      if (record.kind === "sent" && this.#isToDependency({ from: record.node, to: record.to }))
        this.#times.connects.push(record.time);
    };
    run.cluster.trace.listen({ triggers: ["sent:tcp.connect"], on });
  }

  begin(): void {
    this.#skipped.begin(this.#run.readView(successLog));
  }

  onStep(step: Step): void {
    if (step.type === "call" && this.#isToDependency(step)) this.#times.calls.push(this.#run.cluster.kernel.now);
  }

  /** @param follower  Present in a run that breaks single calls. */
  measure(round: CountedRound, follower: Follower | undefined): Metrics {
    const counts: Counts =
      this.#incident.ways === undefined
        ? {
            "failed-attempts": this.#countRetried(round),
            "outage-calls": this.#findCallRate(round),
            "skipped-runs": this.#skipped.count(this.#run.readView(successLog)),
          }
        : { "later-failures": this.#countLater(round), "held-connections": this.#countHeld(round, follower) };
    const entries = Object.entries(counts).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, { value, unit: "count", measuredBy: "incident" }] as const],
    );
    return Object.fromEntries(entries);
  }

  #isToDependency({ from, to }: Pick<Step, "from" | "to">): boolean {
    const { nodes, users = [] } = this.#incident;
    return users.includes(from) && nodes.includes(to);
  }

  #listFaults({ faultIds }: CountedRound): { readonly from: Micros; readonly to: Micros }[] {
    return this.#run.readView(faultLog).started.filter(({ id }) => faultIds.includes(id));
  }

  /** An attempt that no retry has cured is `unserved`. Counting it here too would punish a service that fails sooner. */
  #countRetried({ begunAt }: CountedRound): number | undefined {
    const { loads } = this.#run.readView(requestLog);
    const times = loads.flatMap(({ demand }) => demand.curedAt);
    return loads.length === 0 ? undefined : times.filter((time) => time >= begunAt).length;
  }

  /** In percent of the rate without faults. */
  #findCallRate(round: CountedRound): number | undefined {
    const outage = this.#listFaults(round).find(({ from, to }) => to - from >= OUTAGE_MIN && to < Infinity);
    if (outage === undefined) return undefined;
    const { sites, window } = this.#survey;
    const usual = sites.filter((site) => site.type === "call" && this.#isToDependency(site));
    const due =
      (usual.reduce((sum, { count }) => sum + count, 0) * (outage.to - outage.from)) / (window[1] - window[0]);
    const counts = Object.values(this.#times).map((all) => all.filter((t) => t >= outage.from && t < outage.to).length);
    return due < DUE_CALLS_MIN ? undefined : Math.round((100 * Math.max(...counts)) / due);
  }

  #countLater(round: CountedRound): number | undefined {
    const { loads } = this.#run.readView(requestLog);
    const breaks = this.#listFaults(round);
    const isLater = ({ begunAt, time }: { readonly begunAt: Micros; readonly time: Micros }): boolean =>
      begunAt > round.begunAt && breaks.every(({ from, to }) => to < begunAt || from > time);
    return loads.length === 0
      ? undefined
      : loads.flatMap(({ failedAttempts }) => failedAttempts).filter(isLater).length;
  }

  /** A connection that is held from the start, as for a subscription, is rightly taken anew after its reset. */
  #countHeld({ begunAt }: CountedRound, follower: Follower | undefined): number | undefined {
    const leases = follower?.listLeases();
    if (leases === undefined) return undefined;
    const countAt = (time: Micros): number =>
      leases.filter(({ takenAt = Infinity, releasedAt = Infinity }) => takenAt < time - IN_USE_MAX && releasedAt > time)
        .length;
    return Math.max(0, countAt(this.#run.cluster.kernel.now) - countAt(begunAt));
  }
}
