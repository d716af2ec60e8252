// The promises in a table of incidents: which tables judge data, what their runs get for that, and the lines that say so.
import { PROMISES, type PromiseName } from "../../history/promises/audit.ts";
import type { Lesson } from "../../history/promises/learn.ts";
import type { ProbeResult } from "../../lab/checkers/other-runs.ts";
import { chooseAuditedLoad } from "../../lab/run/audited-load.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { declarePromises, listHeldPromises } from "../../lab/scenario/promises-schema.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import { runLine } from "../../results/replay-line.ts";
import type { SearchedScenario } from "../../plans/variations.ts";
import { recheck } from "../../plans/generate-plan.ts";
import { nameControlSeed } from "../../service/runs/control-seeds.ts";
import { listWords } from "../../text/words.ts";
import type { IncidentBase } from "./incident-base.ts";
import { OPEN_SPAN } from "./watcher-span.ts";

/** True for the table of a cluster, and for any scenario with the key `promises`. */
function wantsAudit({ template: { scenario }, survey: { cluster } }: SearchedScenario): boolean {
  const isCluster = cluster?.standing === "subject" && cluster.peers.length > 1;
  return scenario.promises !== undefined || (isCluster && scenario.incidents !== undefined);
}

export function isAudited(base: SearchedScenario): boolean {
  return wantsAudit(base) && chooseAuditedLoad(base.template.scenario).type === "audited";
}

/** @param open  The scenario of a timing. Its run must wait for the final reads, so it loses its `duration`. */
export function withAudit(open: LoadedScenario, base: IncidentBase): LoadedScenario {
  const choice = chooseAuditedLoad(open.scenario);
  if (!wantsAudit(base) || choice.type !== "audited") return open;
  const { duration: _, promises = {}, workload = [], ...input } = open.input;
  return recheck(open, {
    ...input,
    promises: declarePromises(promises, base.acceptedPromises ?? []),
    workload: workload.map((entry, index) => (index === choice.index ? { ...entry, audit: OPEN_SPAN } : entry)),
  });
}

export interface BrokenPromise {
  /** In sentences, with the evidence and the next step. */
  readonly text: string;
  /** An update gives up a promise that is only accepted. One that is new beside older accepted results only warns until an update. */
  readonly failsOn: "any" | "check" | "update";
}

/** What a table says about its data. Plain data. */
export interface DataReport {
  /** Those that an update stores; absent if the table has no auditor. */
  readonly promises?: readonly PromiseName[];
  readonly isUnjudged: boolean;
  /** The promises that count, although a control run has broken them. */
  readonly broken?: readonly BrokenPromise[];
  readonly notes: readonly string[];
}

/**
 * @param taught  Absent if the table has no auditor.
 * @param isUpgrade  True if the accepted results are older than promises.
 */
export function describeData(
  base: IncidentBase,
  taught: ProbeResult<Lesson> | undefined,
  { isUpgrade }: { readonly isUpgrade: boolean },
): DataReport {
  const { scenario } = base.template;
  const choice = chooseAuditedLoad(scenario);
  // A history has rules of its own, and the user's own checks may judge data too.
  if (!wantsAudit(base) || choice.type === "history") return { isUnjudged: false, notes: [] };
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
  const lacking = PROMISES.filter((name) => !held.includes(name) && lesson.judgeable.includes(name)).map((name) => {
    const { claim, refutation } = PROMISE_WORDS[name];
    const isDenied = stated[name] === false || lesson.promises.includes(name);
    return `${claim} (${isDenied ? "denied" : refutation})`;
  });
  const lines = [
    `Promises: ${held.map((name) => PROMISE_WORDS[name].claim).join("; ") || "none"}.`,
    ...(lacking.length === 0 ? [] : [`Not promised: ${lacking.join("; ")}.`]),
  ];
  const advice = adviseOnUnreadSteps(lesson);
  const hasData = lesson.judgeable.includes("kept");
  if (hasData)
    return {
      promises,
      broken: held.flatMap((name) => describeBroken(name, lesson, { loaded: base.loaded, isUpgrade }) ?? []),
      isUnjudged: false,
      notes: [lines.join(" "), ...(advice === undefined ? [] : [`Not judged: ${advice}`])],
    };
  const { isUnjudged, notes } = unjudged(
    advice ?? "No step writes. Add one, and a step that reads what it has written.",
  );
  return { promises, isUnjudged, notes: [lines.join(" "), ...notes] };
}

function describeBroken(
  name: PromiseName,
  { refutations, promises: learned }: Lesson,
  { loaded: { scenario, source }, isUpgrade }: { readonly loaded: LoadedScenario; readonly isUpgrade: boolean },
): BrokenPromise | undefined {
  const { control, evidence } = refutations?.[name] ?? {};
  if (control === undefined) return undefined;
  let failsOn: BrokenPromise["failsOn"] = "any";
  if (scenario.promises?.[name] !== true) {
    if (!learned.includes(name)) failsOn = "check";
    else if (isUpgrade) failsOn = "update";
  }
  const { claim, refutation } = PROMISE_WORDS[name];
  const acceptance = failsOn === "check" ? "run --update" : `write promises: { ${name}: false }`;
  const command = runLine({ ...source, path: source?.path ?? scenario.name, seed: nameControlSeed(control) });
  const next = `If that is intended, ${acceptance}. To see its steps and variables: ${command}`;
  return { text: `A control run breaks the promise "${claim}": ${refutation}. ${evidence} ${next}`, failsOn };
}

function adviseOnUnreadSteps({ steps, registers, counters, acknowledgements }: Lesson): string | undefined {
  const isRead = (index: number): boolean =>
    registers.some(({ effects }) => effects[index] !== "none") ||
    counters.some(({ addends }) => addends.some(({ step }) => step === index));
  const unread = [...steps.entries()].filter(([index, { isWrite }]) => isWrite && !isRead(index));
  const [first] = unread;
  if (first === undefined) return undefined;
  const [index, { name, readBack: read }] = first;
  if (acknowledgements[index] === undefined)
    return `${name} never succeeded for the auditor, whose {key} is k100 or higher and whose {n} has seven digits.`;
  const names = listWords(unread.map(([, step]) => step.name));
  const advice = steps.some((step) => step.name === read)
    ? `Put "{n}" or "{uuid}" into its body, so that a read can tell the writes apart.`
    : `Add a step that reads it back, such as { request: "${read}" }.`;
  return `No read shows the effect of ${names}. ${advice}`;
}
