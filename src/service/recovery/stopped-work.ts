// Decides whether silent work has stopped for good.
import type { Micros } from "../../trace/record.ts";
import { FOLLOWERS } from "../regular/followers.ts";
import { CHANCE_GAPS, GAPS, PROOF_MIN, TIMES } from "../times.ts";
import type { RegularWork } from "../regular/regular-work.ts";
import { suggestsLostState } from "../calls/refusals.ts";
import type { ProbeResult } from "../../lab/checkers/other-runs.ts";
import {
  isUnexplainedWait,
  observeUntil,
  tryRemedies,
  type Observation,
  type Remedy,
  type RemedyPlan,
} from "./probes.ts";
import { describeStall, type Stall, type StallEnd } from "./stall-story.ts";
import { findGapMax, keepRegular } from "./control.ts";
import type { Conclusion, Suspicion } from "./suspicion.ts";
import { listDoing, type WorkState } from "../regular/normal.ts";

type Waited = Observation & { readonly remedy?: Remedy };

/** @param glance  What the short continuation has shown. @returns `undefined` if the suspicion is cleared. */
export async function judgeStopped(
  suspicion: Suspicion,
  candidates: readonly RegularWork[],
  glance: Observation,
): Promise<Conclusion | undefined> {
  const shared = await suspicion.probeSharedControl();
  if (shared.problem !== undefined) return { type: "unchecked", reason: shared.problem, work: candidates[0] };
  const early = listStalls(suspicion, keepRegular(candidates, shared.value), { seen: glance, control: shared.value });
  const [first] = early;
  if (first === undefined) return undefined;
  const refused = early.find(({ work, silence }) => work.type === "request" && suggestsLostState(silence?.refusal));
  if (refused !== undefined && !(await isCuredByRestart(suspicion, refused.work))) {
    const reason = `its clients get ${refused.silence?.refusal ?? ""}, as if they had lost their session or their data`;
    return { type: "unchecked", reason, work: refused.work };
  }
  if (suspicion.bound === undefined && suspicion.isConfirmed("stopped"))
    return conclude(suspicion, early, { seen: glance, control: shared.value });

  // Work that is back may first have a backlog, which this wait need not outlast.
  const suspects = early.map(({ work }) => ({ ...work, rate: Infinity }));
  const waited = await waitLong(suspicion, suspects);
  if (waited.problem !== undefined) return warnOfDoubt(suspicion, first, { seen: glance, problem: waited.problem });
  const seen = waited.value;
  suspicion.noteLater(seen);
  if (listStalls(suspicion, suspects, { seen, control: shared.value }).length === 0) return undefined;
  const { value: control, problem } = await suspicion.probeControl();
  if (problem !== undefined) return warnOfDoubt(suspicion, first, { seen, problem });
  return conclude(suspicion, listStalls(suspicion, keepRegular(suspects, control), { seen, control }), {
    seen,
    control,
  });
}

/** A restart brings back no session and no data. If it ends the refusals, the service itself was stuck. */
async function isCuredByRestart(suspicion: Suspicion, work: RegularWork): Promise<boolean> {
  const { runs, all } = suspicion;
  const plan = planRemedies(suspicion, GAPS * work.gapMax);
  const brief = { ...plan, afterRestart: work.firstAt + plan.patience };
  const tried = await runs.probeLongRun(tryRemedies({ suspects: [work], all }, suspicion.findGlanceEnd([work]), brief));
  return tried.value?.remedy?.type === "restart";
}

/** If only received messages have stopped: the writes that they lead to without faults, all of which then go on. */
async function listSurvivingEffects({ runs, all }: Suspicion, stalls: readonly Stall[]): Promise<string[]> {
  const silent = stalls.filter(({ work, silence }) => work.operation === "messages from" && silence !== undefined);
  const others = stalls.filter((stall) => !silent.includes(stall));
  // Their sender goes on calling the same server, which answers that it has reached nobody.
  const isOfSender = ({ work, silence }: Stall): boolean =>
    silence?.isStillTried === true && silent.some((own) => own.work.latest.peer === work.latest.peer);
  if (!others.every(isOfSender)) return [];
  const { value: followers } = await runs.readBaseline(FOLLOWERS);
  // A queue writes through scripts, which count as upkeep.
  const writes = all.filter(({ type }) => type === "effect" || type === "write" || type === "upkeep");
  const lists = silent.map(({ work }) =>
    writes.filter(({ id }) => followers?.get(`${work.cluster} ${work.name}`)?.has(id) === true),
  );
  const hasStopped = ({ id }: RegularWork): boolean => others.some(({ work }) => work.id === id);
  return lists.some((list) => list.length === 0 || list.some(hasStopped))
    ? []
    : [...new Set(lists.flat().map(({ label }) => label))];
}

interface Evidence {
  readonly seen: Waited;
  readonly control: readonly RegularWork[];
}

/** The work that stayed silent, and then that which came back late. */
function listStalls(suspicion: Suspicion, suspects: readonly RegularWork[], { seen, control }: Evidence): Stall[] {
  const stalls = suspects.flatMap((work): Stall[] => {
    const usual = control.find(({ id }) => id === work.id) ?? work;
    const silence = seen.silences.find(({ id }) => id === work.id);
    if (silence !== undefined)
      return silence.served.length < (work.ids?.values.length ?? 1) ? [{ work, usual, silence }] : [];
    const state = seen.states[work.id];
    if (state?.type !== "normal" || !suspicion.isLate(work, state.since)) return [];
    const isChance = suspicion.measureOutage(work, state.since) < CHANCE_GAPS * usual.gapMax;
    return isChance && suspicion.bound === undefined ? [] : [{ work, usual, backAt: state.since }];
  });
  const rank = ({ silence, usual }: Stall): number => (silence === undefined ? 2 : Number(isGuess({ silence, usual })));
  // The wait of an idle queue succeeds only by its timeout, so the busiest queue takes the place of the first.
  const isPoll = ({ work }: Stall): boolean =>
    work.ids === undefined && listDoing(work, suspicion.log).some(({ lastCall }) => lastCall?.request.mayWait);
  const polls = stalls.filter(isPoll).sort((a, b) => b.usual.rate - a.usual.rate);
  return stalls.map((stall) => (isPoll(stall) ? (polls.shift() as Stall) : stall)).sort((a, b) => rank(a) - rank(b));
}

/** A missing id may be a status, and rare messages may be slower work. */
function isGuess({ usual, silence }: Pick<Stall, "usual" | "silence">): boolean {
  return usual.ids?.areCertain === false || silence?.mayHavePings === true;
}

async function waitLong(suspicion: Suspicion, suspects: readonly RegularWork[]): Promise<ProbeResult<Waited>> {
  const { runs, all, bound, endTime, circumstances } = suspicion;
  const watched = { suspects, all };
  const plan = planRemedies(suspicion, GAPS * findGapMax(suspects));
  if (bound !== undefined) return runs.probeLongRun(observeUntil(watched, endTime + bound + plan.patience));
  const healedAt = Math.max(...suspects.map((work) => circumstances.findHealedAt(work)));
  const until = Math.max(healedAt + TIMES.wait, endTime) + plan.patience;
  const probe = tryRemedies(watched, until, plan);
  // Work that requests bring back gets as many of them as a tolerated outage has, and more at the end.
  const rest = { from: Math.max(healedAt + TIMES.outage, endTime) + plan.patience, to: until - 2 * plan.patience };
  let tried = await runs.probeLongRun(rest.from < rest.to ? { ...probe, rest } : probe);
  // The rest itself may have cured it, as when a pool closes its idle connections.
  const isBackAfterRest = ({ since = 0 }: WorkState): boolean => since > rest.from;
  if (Object.values(tried.value?.states ?? {}).some(isBackAfterRest)) tried = await runs.probeLongRun(probe);
  const remedy = tried.value?.remedy;
  const hasClockFault = suspects.some((work) => circumstances.hasClockFault(work));
  const expiry = remedy && findExpiry(remedy, { hasClockFault });
  if (expiry === undefined) return tried;
  const untouched = await runs.probeLongRun(observeUntil(watched, expiry + plan.patience));
  return untouched.value?.silences.length === 0 ? untouched : tried;
}

/** If the work may have come back by itself: the time by which it would. */
function findExpiry(remedy: Remedy, { hasClockFault }: { readonly hasClockFault: boolean }): Micros | undefined {
  // A lease of 25 minutes ends after the restart too, and so would seem to need it.
  if (remedy.type === "restart") return remedy.isPrompt ? undefined : remedy.at;
  // A claim that ends at a stored time looks like no lease. After a clock fault, that time is the damage itself.
  return remedy.type === "clock-step" && !hasClockFault ? remedy.expiry : undefined;
}

/** Only the clusters that do regular work are restarted. Another one may be a store, or a script that has set something up. */
export function planRemedies(
  { log, all, circumstances }: Pick<Suspicion, "log" | "all" | "circumstances">,
  turns: Micros,
): RemedyPlan {
  const { run } = log;
  const services = run.stack?.services ?? [];
  const clusters = all.map(({ type, cluster, latest }) =>
    type === "request" ? log.findCluster(latest.peer) : cluster,
  );
  return {
    servers: run.nodes.flatMap(({ id, role }) => (role === "node" && !services.includes(id) ? id : [])),
    restarted: services.filter(
      (id) => clusters.includes(log.findCluster(id)) && run.stack?.extras?.includes(id) !== true,
    ),
    patience: TIMES.patience + turns,
    afterRestart: TIMES.afterRestart + turns,
    lease: circumstances.findLongestLease(),
  };
}

async function conclude(
  suspicion: Suspicion,
  stalls: readonly Stall[],
  evidence: Evidence,
): Promise<Conclusion | undefined> {
  const [first] = stalls;
  if (first === undefined) return undefined;
  const effects = suspicion.bound === undefined ? await listSurvivingEffects(suspicion, stalls) : [];
  const end: StallEnd = effects.length > 0 ? { type: "bypassed", effects } : findEnd(suspicion, first, evidence);
  if (end.type === "bypassed" || end.type === "moved") suspicion.meter.later.isWorkBack = true;
  const violation = describeStall(suspicion, {
    stall: first,
    others: stalls.slice(1),
    end,
    until: evidence.seen.until,
  });
  const scripts = suspicion.log.run.stack?.scripts ?? [];
  // A client that has given up is a part of the test, and takes the service's work with it.
  const isOfTest = ({ work: { latest }, silence }: Stall): boolean =>
    silence?.isStillTried === false && (scripts.includes(latest.node) || scripts.includes(latest.peer));
  const isCertain =
    !isGuess(first) && !stalls.some(isOfTest) && !stalls.every((stall) => isRefusedByPeer(suspicion, stall));
  const isFailure =
    isCertain && (["restart", "none", "bound", "provisional"].includes(end.type) || isUnexplainedWait(end));
  if (!isFailure) return { type: "warning", message: violation.message };
  const facts = { ...violation.facts, ...(isCutShort(suspicion, first) && { isCutShort: true }) };
  return { type: "failure", violation: { ...violation, facts } };
}

/** A deposed primary may go on sending heartbeats, which its successor answers with 409. If the cluster has clients, they show whether that matters. */
function isRefusedByPeer({ log, all }: Suspicion, { work, silence }: Stall): boolean {
  const isToPeer = log.findCluster(work.latest.peer) === work.cluster;
  const hasClients = all.some(({ type }) => type === "request");
  return isToPeer && hasClients && silence?.isStillTried === true && /^4\d\d\b/.test(silence.refusal ?? "");
}

/** True if only the long run shows the stall. The judged run then has too little of it for an explanation or a picture. */
function isCutShort({ circumstances, endTime }: Suspicion, { work }: Stall): boolean {
  return endTime < circumstances.findHealedAt(work) + PROOF_MIN + GAPS * work.gapMax;
}

function findEnd({ bound, all }: Suspicion, { work, silence, backAt }: Stall, { seen, control }: Evidence): StallEnd {
  const isNew = ({ name, cluster }: Observation["ongoing"][number]): boolean =>
    ![...all, ...control].some((known) => known.name === name && known.cluster === cluster);
  const substitute = seen.ongoing.find((kind) => kind.cluster === work.cluster && isAlike(kind, work) && isNew(kind));
  // Beside calls that keep failing, a new one more likely reports their errors.
  if (silence?.isStillTried === false && substitute !== undefined)
    return { type: "moved", operation: substitute.operation };
  if (bound !== undefined) return { type: "bound", bound };
  return backAt === undefined ? (seen.remedy ?? { type: "provisional" }) : { type: "late" };
}

/** True for two operations with the same verb, such as `POST /jobs/first` and `POST /jobs/second`. */
function isAlike(one: Pick<RegularWork, "operation">, other: Pick<RegularWork, "operation">): boolean {
  return one.operation.split(" ")[0] === other.operation.split(" ")[0];
}

function warnOfDoubt(
  suspicion: Suspicion,
  stall: Stall,
  { seen, problem }: { readonly seen: Observation; readonly problem: string },
): Conclusion {
  const story = { stall, others: [], end: { type: "undecided", problem }, until: seen.until } as const;
  return { type: "warning", message: describeStall(suspicion, story).message };
}
