// Carries out a schedule in one run, simulated or live. Each fault counts its time from the actual start of the one before it.
import type { RunHooks, Steering } from "../../lab/run/extension.ts";
import type { LoadedScenario, Scenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { hasGenerator, workloadUntil } from "../../lab/scenario/timeline.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import { FaultWriter } from "../../runner/steering/fault-writer.ts";
import { LoadEnd } from "../../lab/run/load-end.ts";
import type { LeaderWatch } from "../../topology/leadership.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { FaultOutcome } from "../../results/result.ts";
import { formatDuration } from "../../text/units.ts";
import { listWords, shortSeconds } from "../../text/words.ts";
import { findLeader, MILESTONES, watchStartUp } from "./cues.ts";
import { NodeNames } from "./node-names.ts";
import { writeFields, type Schedule, type ScheduledFault } from "./schedule.ts";

/** A run ends if its milestone has not come by then. */
const MILESTONE_WAIT: Micros = 120_000_000;
/** A fault is left out if its step, its state or its role is overdue by this much. */
const FAULT_WAIT: Micros = 15_000_000;

/**
 * The scenario in which a schedule is played: without faults, and with time for every wait.
 *
 * @returns `undefined` if other parts of the scenario refer to its faults or its times.
 */
export function prepareScenario(finding: LoadedScenario, schedule: Schedule): LoadedScenario | undefined {
  const { input, scenario } = finding;
  if (scenario.expect.length > 0 || scenario.script !== undefined) return undefined;
  const slack = schedule.growth + MILESTONE_WAIT + schedule.faults.length * FAULT_WAIT;
  const workload = input.workload?.map((entry, i) => {
    const spec = scenario.workload[i];
    // Such clients may end after an amount of work.
    if (spec === undefined || (spec.until === undefined && spec.run !== undefined)) return entry;
    const extra = hasGenerator(spec) ? slack : schedule.growth;
    if (extra === 0 && scenario.isOpenEnded) return entry;
    return { ...entry, until: formatDuration(workloadUntil(scenario, spec) + extra) };
  });
  const duration = scenario.isOpenEnded ? {} : { duration: formatDuration(scenario.duration + slack) };
  const { loaded } = checkScenario(
    { ...input, faults: [], ...duration, ...(workload && { workload }) },
    scenario.catalog,
  );
  return loaded && { ...loaded, ...(finding.source && { source: finding.source }) };
}

type Event = { readonly time: Micros } & ({ readonly fault: ScheduledFault } | { readonly ends: "load" | "run" });

export class SchedulePlayer {
  /** A sentence for each fault that hit other nodes than in the finding. */
  readonly swaps: string[] = [];
  readonly #scenario: Scenario;
  readonly #schedule: Schedule;
  readonly #events: Event[];
  readonly #names: NodeNames;
  readonly #loadEnd: LoadEnd;
  /** The id in the finding of each added fault. */
  readonly #origins = new Map<string, string>();
  #parts: { readonly run: Steering; readonly writer: FaultWriter; readonly watch: LeaderWatch } | undefined;
  #awaited: { readonly id: string; readonly goOn: () => void } | undefined;
  #release: (() => void) | undefined;
  #hasBegun = false;
  #round = 0;

  /** @param scenario  From {@link prepareScenario}. */
  constructor(scenario: Scenario, schedule: Schedule) {
    this.#scenario = scenario;
    this.#schedule = schedule;
    this.#names = new NodeNames(scenario);
    this.#loadEnd = new LoadEnd(scenario);
    const events: Event[] = [
      ...schedule.faults.map((fault) => ({ time: fault.time, fault })),
      { time: schedule.loadEnd, ends: "load" },
      ...(scenario.isOpenEnded ? [] : [{ time: schedule.end, ends: "run" } as const]),
    ];
    this.#events = events.toSorted((a, b) => a.time - b.time);
  }

  get hooks(): RunHooks {
    return {
      addsFaults: true,
      changeMachines: (machines) => this.#loadEnd.changeMachines(machines),
      connect: (run) => this.#connect(run),
    };
  }

  /** The scenario with the faults and the ends that the run had. */
  write(input: ScenarioInput, endTime: Micros): ScenarioInput {
    const lowered = this.#loadEnd.write(input).workload;
    const workload = input.workload?.map((entry, i) =>
      this.#scenario.workload.slice(i, i + 1).some(hasGenerator) ? (lowered?.[i] ?? entry) : entry,
    );
    const duration = this.#scenario.isOpenEnded ? {} : { duration: formatDuration(endTime) };
    return { ...input, faults: this.#parts?.writer.faults ?? [], ...duration, ...(workload && { workload }) };
  }

  /** @returns why the run did not test the finding's faults, if so. */
  describeShortfall(outcomes: readonly FaultOutcome[]): string | undefined {
    const { milestone, faults } = this.#schedule;
    if (!this.#hasBegun) return `The run did not get as far as ${MILESTONES[milestone]}.`;
    const tested = new Set(outcomes.filter(({ touched }) => touched > 0).map(({ id }) => this.#origins.get(id)));
    const missed = new Set(faults.map(({ origin }) => origin).filter((id) => id !== "" && !tested.has(id)));
    return missed.size === 0 ? undefined : `${listWords([...missed])} had no effect.`;
  }

  #connect(run: Steering): void {
    const { cluster } = run;
    const { milestone, faults } = this.#schedule;
    const begin = (time: Micros): void => {
      if (this.#hasBegun) return;
      this.#hasBegun = true;
      this.#playFrom(0, time);
    };
    this.#loadEnd.connect(run);
    if (faults.length > 0) this.#release = run.faults.expectMore();
    // Calls are decoded from the first byte of their connection.
    if (faults.some(({ fields }) => "at" in fields)) run.faults.observe(() => undefined);
    const on = (record: TraceRecord): void => {
      if (record.kind === "fault" && record.phase === "start" && record.fault === this.#awaited?.id)
        this.#awaited.goOn();
    };
    cluster.trace.listen({ triggers: ["fault"], on });
    const watch = watchStartUp(this.#scenario, run, (reached, time) => {
      if (reached === milestone) cluster.at(time, () => begin(time));
    });
    this.#parts = { run, watch, writer: new FaultWriter(run, this.#scenario) };
    if (faults[0]?.waitsEarly === true) begin(0);
    cluster.at(MILESTONE_WAIT, () => {
      if (!this.#hasBegun) cluster.kernel.stop();
    });
  }

  /** @param zero  The time in this run from which the schedule's times count. */
  #playFrom(index: number, zero: Micros): void {
    const event = this.#events[index];
    if (event === undefined || this.#parts === undefined) return;
    const { cluster } = this.#parts.run;
    const due = zero + event.time;
    const isEarly = "fault" in event && event.fault.waitsEarly && event.fault.round === this.#round;
    cluster.at(isEarly ? cluster.kernel.now : Math.max(due, cluster.kernel.now), () => {
      const { now } = cluster.kernel;
      if ("fault" in event) {
        const limit = Math.max(due, now) + (index === 0 && isEarly ? MILESTONE_WAIT : FAULT_WAIT);
        return this.#add(event.fault, limit, () => this.#playFrom(index + 1, cluster.kernel.now - event.time));
      }
      if (event.ends === "run") return cluster.kernel.stop();
      this.#loadEnd.endAt(now, now);
      this.#playFrom(index + 1, zero);
    });
  }

  /** @param goOn  Called when the fault has started, or has been given up at `limit`. */
  #add(fault: ScheduledFault, limit: Micros, goOn: () => void): void {
    if (this.#parts === undefined) return;
    const { run, writer, watch } = this.#parts;
    const { cluster } = run;
    if (fault.round > this.#round) this.#names.beginRound();
    this.#round = fault.round;
    const leaderNow = fault.leader && findLeader(watch, fault.leader.evidence, cluster.kernel.now);
    if (fault.leader !== undefined && leaderNow !== undefined) this.#names.follow(fault.leader.node, leaderNow);
    this.#names.noteFault(fault.origin, fault.groups);
    const { fields, swaps } = this.#names.renameIn(writeFields(fault));
    const start = "at" in fields || "when" in fields ? {} : { at: writer.findNextMoment().at };
    const draft = writer.draft(fault.kind, { ...fields, ...start });
    const giveUp = writer.start(draft);
    this.#origins.set(draft.id, fault.origin);
    if (swaps.length > 0)
      this.swaps.push(
        `Another node led at ${shortSeconds(cluster.kernel.now)}, so ${draft.id} has ${listWords(swaps)}.`,
      );
    const awaited = {
      id: draft.id,
      goOn: (): void => {
        this.#awaited = undefined;
        if (fault === this.#schedule.faults.at(-1)) this.#release?.();
        goOn();
      },
    };
    this.#awaited = awaited;
    cluster.at(limit, () => {
      if (this.#awaited !== awaited) return;
      giveUp();
      awaited.goOn();
    });
  }
}
