// What the rules of this folder do in a long run and in its controls.
import type { Micros } from "../../trace/record.ts";
import {
  goesOn,
  isAbnormal,
  listDoing,
  listIdTallies,
  listWriting,
  Recovery,
  type WorkState,
} from "../regular/normal.ts";
import { listRegularWork, type RegularWork } from "../regular/regular-work.ts";
import { successLog, type SuccessLog, type WorkHistory } from "../regular/success-log.ts";
import type { Span } from "../regular/tally.ts";
import type { LongRun, Probe } from "../../lab/checkers/other-runs.ts";
import { formatDuration } from "../../text/units.ts";
import { PROOF_MIN, TIMES } from "../times.ts";

/** What a probe follows. Plain data, like all its other settings. */
export interface Watched {
  readonly suspects: readonly RegularWork[];
  readonly all: readonly RegularWork[];
}

/** Work that has not come back, as a long run shows it. */
export interface Silence {
  /** {@link RegularWork.id} */
  readonly id: string;
  /** Its calls since the last success, and the last answer. */
  readonly attempts: number;
  readonly refusal: string | undefined;
  /** True if one of those calls was made in the second half of the wait. */
  readonly isStillTried: boolean;
  /** True if messages still came in that half, though too seldom. */
  readonly mayHavePings: boolean;
  /** The ids for which it goes on. */
  readonly served: readonly string[];
}

export interface Observation {
  readonly until: Micros;
  readonly states: Readonly<Record<string, WorkState>>;
  readonly silences: readonly Silence[];
  readonly history?: WorkHistory;
  /** The kinds that go on instead. */
  readonly ongoing: readonly Pick<RegularWork, "name" | "cluster" | "operation">[];
}

export interface SeenLease {
  readonly key: string;
  readonly ttl: Micros;
}

/** What brought stopped work back. `isPrompt` is false if that took so long that it may have come back by itself. */
export type Remedy =
  | { readonly type: "dead-session"; readonly server: string; readonly client: string }
  | { readonly type: "restart"; readonly at: Micros; readonly isPrompt: boolean }
  /** The service stayed down until this lease had expired. */
  | { readonly type: "long-stop"; readonly lease: SeenLease }
  /** A step of the clocks, in a run with a lease that outlasts the whole wait. */
  | { readonly type: "long-lease"; readonly lease: SeenLease }
  /** `expiry`: set if a step of {@link TIMES.claim} was enough. By that time, the clocks would have got as far by themselves. */
  | { readonly type: "clock-step"; readonly expiry?: Micros }
  | { readonly type: "none" };

export interface RemedyPlan {
  readonly servers: readonly string[];
  readonly restarted: readonly string[];
  /** The wait after each attempt, and the longer one after the restart, in which the leases of the old processes expire. */
  readonly patience: Micros;
  readonly afterRestart: Micros;
  /** The longest lease of the run. */
  readonly lease: SeenLease | undefined;
}

function defineProbe<Value>(settings: readonly unknown[], carryOut: Probe<Value>["carryOut"]): Probe<Value> {
  return { name: JSON.stringify(settings), views: [successLog], carryOut };
}

/** Waits for the return to normal, and tells what it saw. */
export function observeUntil(watched: Watched, until: Micros): Probe<Observation> {
  return defineProbe(["observe", watched, until], (run) => observe(run, watched, until));
}

interface OutageLimit {
  isLate(work: RegularWork, success: Micros | undefined): boolean;
}

export function areBackInTime(
  all: readonly RegularWork[],
  { states }: Pick<Observation, "states">,
  limit: OutageLimit,
): boolean {
  return all.every((work) => !isAbnormal(states[work.id]) && !limit.isLate(work, states[work.id]?.since));
}

/** Lists the regular work of a span that begins after `lead`, and not before `from`. */
export function measureWork(times: { from: Micros; lead: Micros; length: Micros }): Probe<RegularWork[]> {
  return defineProbe(["measure", times], async (run) => {
    await run.waitUntil(Math.max(run.now, times.from) + times.lead);
    const from = run.now;
    run.read(successLog).reset();
    await run.waitUntil(from + times.length);
    return listRegularWork(run.read(successLog), { from, to: run.now });
  });
}

export interface Doubling {
  readonly id: string;
  readonly nodes: readonly string[];
  readonly rate: number;
  readonly until: Micros;
}

/** Measures the rate of multiplied work in a span. It ends early once all of it has had its usual rate. */
export function measureDoubling({ suspects, all }: Watched, from: Micros, to: Micros): Probe<Doubling[]> {
  return defineProbe(["doubling", suspects, from, to], async (run) => {
    const recovery = new Recovery(suspects, all);
    if (await run.waitUntil(from, () => recovery.update(run.read(successLog), run.now))) return [];
    run.read(successLog).reset();
    await run.waitUntil(to);
    return recovery.open.flatMap((work) => {
      const tallies = listWriting(work, run.read(successLog)).flatMap(({ byNode }) => [...byNode]);
      const busy = tallies.filter(([, tally]) => tally.isRegular({ from, to }));
      const count = busy.reduce((sum, [, tally]) => sum + tally.count, 0);
      const nodes = busy.map(([node]) => node).sort();
      return nodes.length > (work.type === "upkeep" ? 1 : 0)
        ? { id: work.id, nodes, rate: count / (to - from), until: to }
        : [];
    });
  });
}

/** Waits for stopped work, and then tries what an operator would. `remedy` is absent if it came back by itself. */
export function tryRemedies(
  watched: Watched,
  until: Micros,
  plan: RemedyPlan,
): Probe<Observation & { remedy?: Remedy }> {
  return defineProbe(["remedies", watched, until, plan], async (run) => {
    const seen = await observe(run, watched, until);
    const stopped = watched.suspects.filter(({ id }) => seen.states[id]?.type === "silent");
    if (stopped.length === 0) return seen;
    const recovery = new Recovery(stopped);
    const isBack = (): boolean => {
      recovery.update(run.read(successLog), run.now);
      return recovery.open.every(({ id }) => recovery.states[id]?.type !== "silent");
    };
    run.read(successLog).reset();
    return { ...seen, remedy: await findRemedy(run, isBack, plan) };
  });
}

/** Keep this order. A restart also ends dead sessions, and a step of the clocks also frees a leaked lock. */
export async function findRemedy(run: LongRun, isBack: () => boolean, plan: RemedyPlan): Promise<Remedy> {
  const waitFor = (time: Micros): Promise<boolean> => run.waitUntil(run.now + time, isBack);
  for (const server of plan.servers) {
    const [client] = run.endDeadSessions(server);
    if (client !== undefined && (await waitFor(plan.patience))) return { type: "dead-session", server, client };
  }
  const restartedAt = run.now;
  if (plan.restarted.length > 0) run.inject({ kind: "restart", nodes: plan.restarted, how: "kill", down: "1s" });
  if (await waitFor(plan.afterRestart))
    return { type: "restart", at: run.now, isPrompt: run.now - restartedAt <= plan.patience };
  const { lease, restarted } = plan;
  const isLong = lease !== undefined && lease.ttl > TIMES.wait;
  if (lease !== undefined && !isLong && restarted.length > 0) {
    const down = lease.ttl + PROOF_MIN;
    run.inject({ kind: "restart", nodes: restarted, how: "kill", down: formatDuration(down) });
    await run.waitUntil(run.now + down);
    if (await waitFor(plan.patience)) return { type: "long-stop", lease };
  }
  run.inject({ kind: "step", nodes: ["all"], by: formatDuration(TIMES.claim) });
  if (await waitFor(plan.patience))
    return isLong ? { type: "long-lease", lease } : { type: "clock-step", expiry: run.now + TIMES.claim };
  run.inject({ kind: "step", nodes: ["all"], by: "24h" });
  if (!(await waitFor(plan.patience))) return { type: "none" };
  return isLong ? { type: "long-lease", lease } : { type: "clock-step" };
}

/** True if only the passing of time helped, although no lease of the run explains that wait. */
export function isUnexplainedWait({ type }: { readonly type: string }): boolean {
  return type === "long-stop" || type === "clock-step";
}

async function observe(run: LongRun, { suspects, all }: Watched, until: Micros): Promise<Observation> {
  const recovery = new Recovery(suspects, all);
  const from = run.now;
  await run.waitUntil(until, () => recovery.update(run.read(successLog), run.now));
  const log = run.read(successLog);
  return { ...describeRecovery(recovery, log, { from, to: run.now }), history: log.readHistory(run.now) };
}

/** What the last part of the judged run shows, if that run has itself waited for long enough. */
export function observeEnded({ suspects, all }: Watched, log: SuccessLog, span: Span): Observation {
  const recovery = new Recovery(suspects, all);
  recovery.update(log, span.to, log.load?.to);
  return describeRecovery(recovery, log, span);
}

function describeRecovery({ states, open }: Recovery, log: SuccessLog, span: Span): Observation {
  const silent = open.filter(({ id }) => states[id]?.type === "silent");
  const ongoing = log.listKinds().filter(({ successes }) => silent.some((work) => goesOn(successes, work, span.to)));
  return {
    until: span.to,
    states,
    silences: silent.map((work) => describeSilence(work, log, span)),
    ongoing: ongoing.map(({ name, cluster, operation }) => ({ name, cluster, operation })),
  };
}

export function describeSilence(work: RegularWork, log: SuccessLog, { from, to: now }: Span): Silence {
  const [kind] = work.ids === undefined ? listDoing(work, log) : [];
  const served = listIdTallies(work, log).flatMap(([value, tally]) => (goesOn(tally, work, now) ? value : []));
  const isStillTried = (kind?.lastCall?.sent.time ?? 0) > (from + now) / 2;
  const mayHavePings = work.type === "message" && (kind?.successes.last ?? 0) > (from + now) / 2;
  return { id: work.id, attempts: kind?.attempts ?? 0, refusal: kind?.refusal, isStillTried, mayHavePings, served };
}
