// Decides whether the steps of a workload can stand for the functions `read` and `write` of a register.
import type { Plain } from "../../../data/plain.ts";
import { isJsonPath, selectJson } from "../content.ts";
import { toText } from "../values.ts";

/** The parts of a step that matter here. */
interface MarkedStep {
  readonly as?:
    | { readonly read?: Plain | undefined; readonly write?: Plain | undefined; readonly value: Plain }
    | undefined;
  readonly json?: Plain | undefined;
  readonly keep?: unknown;
  readonly until?: unknown;
}

interface Fields {
  readonly steps: readonly object[];
  readonly rounds?: unknown;
  readonly collide?: unknown;
}

/** @returns what `generator: register` expects of these fields, if they lack it. */
export function findRegisterProblem({ steps, rounds, collide }: Fields): string | undefined {
  if (rounds !== undefined || collide !== undefined) return "neither rounds nor collide beside it";
  const marked = steps.filter((step): step is MarkedStep => "as" in step && step.as !== undefined);
  if (marked.length < steps.length) return "as in every step; other requests belong under setup";
  if (marked.some(({ keep, until }) => (keep ?? until) !== undefined))
    return "steps without keep and until, because each is sent by itself";
  const writes = marked.filter(({ as }) => as?.write !== undefined);
  if (writes.length === 0 || writes.length === marked.length) return "a step that reads and a step that writes";
  const keys = new Set(marked.map(findKeyTemplate));
  if (keys.size > 1 || /\{(?!key\})/.test([...keys].join()))
    return "the same key in every step, with no name in it but {key}";
  const isUnique = (step: MarkedStep): boolean => /\{(n|uuid)\}/.test(resolve(step, step.as?.value));
  return writes.every(isUnique) ? undefined : "{n} or {uuid} in each value that is written";
}

/** The key of a step, before its names are filled in. */
export function findKeyTemplate(step: MarkedStep): string {
  return resolve(step, step.as?.read ?? step.as?.write);
}

function resolve({ json }: MarkedStep, value: Plain | undefined): string {
  return toText((isJsonPath(value) ? selectJson(json, value) : value) ?? null);
}
