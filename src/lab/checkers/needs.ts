import type { TraceListener } from "../../trace/listeners.ts";
import type { Checker } from "./checker.ts";

/**
 * Decides which rules apply to a run. A user's program that declares nothing may use any component, so its records are
 * the evidence. Rules therefore run from the start, and only those that apply get a verdict.
 */
export class Needs {
  readonly listeners: readonly TraceListener[];
  readonly #unmet = new Set<Checker>();

  /**
   * @param declared  Records that the programs declare.
   * @param onDone    Called when a listener needs no more records.
   */
  constructor(checkers: readonly Checker[], declared: readonly string[], onDone: () => void) {
    const waiting = new Map<readonly string[], Checker[]>();
    for (const checker of checkers) {
      const { needs } = checker;
      if (needs === undefined || needs.some((one) => declared.includes(one))) continue;
      this.#unmet.add(checker);
      waiting.set(needs, [...(waiting.get(needs) ?? []), checker]);
    }
    this.listeners = [...waiting].map(([triggers, rules]) => {
      const listener = {
        triggers,
        isDone: false,
        on: (): void => {
          if (listener.isDone) return;
          for (const rule of rules) this.#unmet.delete(rule);
          listener.isDone = true;
          onDone();
        },
      };
      return listener;
    });
  }

  areMet(checker: Checker): boolean {
    return !this.#unmet.has(checker);
  }
}
