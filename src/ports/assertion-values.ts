// Reads what a program has passed to an assertion. A program in JavaScript may pass anything.
import { readContent, type Content } from "./content.ts";
import type { AssertionCall, AssertionKind } from "./events.ts";

/** The variable that names the file for assertions. The SDKs of Antithesis read it too. */
export const ASSERTION_FILE_VARIABLE = "ANTITHESIS_SDK_LOCAL_OUTPUT";

/** In a key, this stands for the node that reports it. */
export const OWN_NODE = "{node}";

/** The start of the keys of our components, whose assertions take for granted that disks and stores keep their data. */
export const COMPONENT_KEY = "Faultline's";

/** These compare the reports of all nodes under one key. */
export const REPORT_KINDS: readonly string[] = ["agree", "exclusive", "monotonic"] satisfies AssertionKind[];

export function readReport({ kind, name, value }: Pick<AssertionCall, "name" | "value"> & { kind: string }): Content {
  const key: unknown = name;
  if (!["string", "number", "bigint"].includes(typeof key))
    return { problem: `its key is ${key === null ? "null" : `of type ${typeof key}`}, and must be a text` };
  if (kind === "monotonic" && typeof value !== "bigint" && !Number.isFinite(value))
    return {
      problem: `its value is ${typeof value === "number" ? value : `of type ${typeof value}`}, and must be a finite number`,
    };
  return readContent(value);
}

/** A promise is true whatever it will give. */
export function findConditionProblem({ condition }: Pick<AssertionCall, "condition">): string | undefined {
  const isPromise = typeof condition === "object" && condition !== null && "then" in condition;
  return isPromise ? "its condition is a promise, so an await is missing" : undefined;
}

export function readName(name: unknown): string {
  if (typeof name === "string") return name;
  return typeof name === "number" || typeof name === "bigint" ? String(name) : "(no text)";
}
