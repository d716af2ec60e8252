// The promises in a table of incidents: which tables judge data, what their runs get for that, and the lines that say so.
import { PROMISES, type PromiseName } from "../../history/promises/names.ts";
import { listUnreadSteps } from "../../history/promises/gaps.ts";
import { type Lesson, listFreshReads } from "../../history/promises/learn.ts";
import type { ProbeResult } from "../../lab/checkers/other-runs.ts";
import { chooseAuditedLoads } from "../../lab/run/audited-load.ts";
import { needsOwnRun } from "../../lab/scenario/auditor.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { declarePromises, listHeldPromises, type StatedPromises } from "../../lab/scenario/promises-schema.ts";
import { hasDataToJudge } from "../../model/audit.ts";
import { recheck } from "../../plans/generate-plan.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import { describeExemption, nameLagging, nameSteps } from "../../service/promises/promise-rules.ts";
import { listWords } from "../../text/words.ts";
import type { IncidentBase } from "./incident-base.ts";
import { OPEN_SPAN } from "./watcher-span.ts";

/** The incidents of a search are judged like its other runs. */
function hasData({ template: { scenario }, survey: { cluster } }: SearchedScenario): boolean {
  if (scenario.incidents === undefined) return scenario.promises !== undefined;
  return hasDataToJudge(scenario, cluster?.role === "under-test" ? cluster.peers : []);
}

export function isAudited(base: SearchedScenario): boolean {
  return hasData(base) && chooseAuditedLoads(base.template.scenario).type === "audited";
}

/** @param open  The scenario of a timing. If it has the auditor itself, it waits for the final reads, and so loses its `duration`. */
export function withAudit(open: LoadedScenario, base: IncidentBase): LoadedScenario {
  const choice = chooseAuditedLoads(open.scenario);
  if (!hasData(base) || choice.type !== "audited") return open;
  const { duration, promises = {}, workload = [], ...input } = open.input;
  return recheck(open, {
    ...input,
    ...(duration !== undefined && needsOwnRun(open.scenario) && { duration }),
    promises: declarePromises(promises, base.acceptedPromises ?? []),
    workload: workload.map((entry, index) => (index === choice.index ? { ...entry, audit: OPEN_SPAN } : entry)),
  });
}

/** What a table says about its data. Plain data. */
export interface DataReport {
  /** Those that an update stores; absent if the table has no auditor. */
  readonly promises?: readonly PromiseName[];
  /** Those and the accepted ones. */
  readonly held?: readonly PromiseName[];
  readonly isUnjudged: boolean;
  /** The sentence about what it promises, and then those about the promises that it lacks. They make one line. */
  readonly promiseLine?: readonly string[];
  /** The further lines, on what was not judged. */
  readonly notes: readonly string[];
}

/** @param taught  Absent if the table has no auditor. */
export function describeData(base: IncidentBase, taught: ProbeResult<Lesson> | undefined): DataReport {
  const { scenario } = base.template;
  const choice = chooseAuditedLoads(scenario);
  // A history has rules of its own, and the user's own checks may judge data too.
  if (!hasData(base) || choice.type === "history") return { isUnjudged: false, notes: [] };
  const hasOwnChecks =
    scenario.finally.length > 0 || [scenario.checks].flat().some((check) => typeof check === "object");
  const unjudged = (advice: string): DataReport =>
    hasOwnChecks ? { isUnjudged: false, notes: [] } : { isUnjudged: true, notes: [`No data was judged. ${advice}`] };
  if (choice.type === "unjudged") return unjudged(choice.advice);
  const { value: lesson, problem = "an incident needs a load that goes on" } = taught ?? {};
  if (lesson === undefined) return unjudged(`The promises are unknown, because ${problem}.`);

  const stated = scenario.promises ?? {};
  const promises = listHeldPromises(stated, lesson.promises);
  const held = listHeldPromises(stated, [...lesson.promises, ...(base.acceptedPromises ?? [])]);
  const promiseLine = describePromises(held, { stated, lesson });
  const advice = adviseOnUnreadSteps(lesson);
  if (!lesson.judgeable.includes("kept")) {
    const { isUnjudged, notes } = unjudged(
      advice ?? "No step writes. Add one, and a step that reads what it has written.",
    );
    return { promises, held, isUnjudged, promiseLine, notes };
  }
  const leftOut = [...(advice === undefined ? [] : [advice]), ...new Set(choice.leftOut)];
  const notes = [...leftOut.map((text) => `Not judged: ${text}`), ...pointToStrongerJudge(base, held)];
  return { promises, held, isUnjudged: false, promiseLine, notes };
}

function describePromises(
  held: readonly PromiseName[],
  { stated, lesson }: { readonly stated: StatedPromises; readonly lesson: Lesson },
): string[] {
  const isPartlyFresh = stated.fresh === undefined && !held.includes("fresh") && listFreshReads(lesson).length > 0;
  const lacking = PROMISES.filter((name) => !held.includes(name) && lesson.judgeable.includes(name)).map((name) => {
    const isDenied = stated[name] === false || lesson.promises.includes(name);
    if (!isDenied && name === "fresh" && isPartlyFresh)
      return `whether ${nameLagging(lesson)} is fresh (a control run shows old data)`;
    return `${PROMISE_WORDS[name].claim} (${isDenied ? "denied" : describeExemption(name, lesson)})`;
  });
  const fresh = nameSteps(lesson.steps, listFreshReads(lesson));
  const claims = [...held.map((name) => PROMISE_WORDS[name].claim), ...(isPartlyFresh ? [`${fresh} is fresh`] : [])];
  const promised = `Promises: ${claims.join("; ") || "none"}.`;
  if (lacking.length === 0) return [promised];
  const isGuessed = stated.fresh === undefined && lesson.lagging.length > 0 && !held.includes("fresh");
  const key = isGuessed ? " If every read must be fresh, add promises: { fresh: true }." : "";
  return [promised, `Not judged: ${lacking.join("; ")}.${key}`];
}

/** The auditor sees only which values are there in the end. A cluster can do more wrong than that. */
function pointToStrongerJudge({ survey: { cluster } }: IncidentBase, held: readonly PromiseName[]): string[] {
  if ((cluster?.peers.length ?? 0) < 2) return [];
  const workloads = held.includes("fresh") ? "log, queue and register" : "log and queue";
  return [
    `Plain requests cannot judge the order of entries, or one that was read and then lost. The workloads ${workloads} can, with a client of a few lines: docs/guides/clients.md.`,
  ];
}

function adviseOnUnreadSteps(lesson: Lesson): string | undefined {
  const { steps, acknowledgements } = lesson;
  const unread = listUnreadSteps(steps, lesson);
  const [index] = unread;
  const { name, readBack: read } = steps[index ?? -1] ?? {};
  if (index === undefined) return undefined;
  if (acknowledgements[index] === undefined)
    return `${name} never succeeded for the auditor, whose {key} is k100 or higher and whose {n} has seven digits.`;
  const names = listWords(unread.map((step) => steps[step]?.name ?? ""));
  const advice = steps.some((step) => step.name === read)
    ? `Send "{n}" or "{uuid}" in a field that the answer repeats, so that a read can tell the writes apart.`
    : `Add a step that reads it back, such as { request: "${read}" }.`;
  return `No read shows the effect of ${names}. ${advice}`;
}
