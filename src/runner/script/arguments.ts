// Checks of the arguments of a script, which may be plain JavaScript. Each error begins with the name of the call.
import { inspect } from "node:util";
import { nearest } from "../../text/nearest.ts";
import type { Micros } from "../../trace/record.ts";
import { parseDuration } from "../../text/units.ts";
import { ScriptError } from "./script-error.ts";

export const NO_LEADER_HINT = "sim.leader() is undefined while no node leads; await sim.until(() => sim.leader()).";

export function toMicros(name: string, time: unknown): Micros {
  const micros = typeof time === "string" ? parseDuration(time) : undefined;
  if (micros !== undefined && micros >= 0) return micros;
  const message = `${name}: invalid duration ${inspect(time)}; expected a number with its unit, such as "500ms" or "2s".`;
  throw new ScriptError("SCRIPT_ARGUMENT", message);
}

export function requireKnown(name: string, options: { what: string; given: unknown; known: readonly string[] }): void {
  const { what, given, known } = options;
  if (known.includes(given as string)) return;
  const near = typeof given === "string" ? nearest(given, known) : undefined;
  const isMissing = given === undefined || given === "undefined";
  const hint = isMissing ? ` ${NO_LEADER_HINT}` : near === undefined ? "" : ` Did you mean "${near}"?`;
  const shown = typeof given === "string" ? JSON.stringify(given) : inspect(given, { depth: 0 });
  throw new ScriptError(
    "SCRIPT_ARGUMENT",
    `${name}: unknown ${what} ${shown}; expected one of ${known.join(", ")}.${hint}`,
  );
}

/** The names themselves are checked with their fault. */
export function toTargets(name: string, targets: unknown): string[] {
  const list = [targets].flat();
  const odd = list.findIndex((target) => typeof target !== "string");
  if (odd < 0) return list as string[];
  const hint = list[odd] === undefined ? ` ${NO_LEADER_HINT}` : "";
  const got =
    typeof (list[odd] as Partial<PromiseLike<unknown>> | undefined)?.then === "function"
      ? "a promise that was not awaited"
      : inspect(list[odd]);
  throw new ScriptError("SCRIPT_ARGUMENT", `${name}: expected the name of a node, got ${got}.${hint}`);
}

/** Refuses a misspelled option, which would otherwise leave its default in place. */
export function requireOptions(name: string, options: unknown, known: readonly string[]): void {
  if (typeof options !== "object" || options === null) {
    const message = `${name}: expected options such as { ${known[0] ?? ""}: … }, got ${inspect(options)}.`;
    throw new ScriptError("SCRIPT_ARGUMENT", message);
  }
  for (const key of Object.keys(options)) requireKnown(name, { what: "option", given: key, known });
}
