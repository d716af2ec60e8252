import { compareRuns } from "../../runner/replay.ts";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";
import { failureText, failureTitle } from "../tests/scenario-failure.ts";
import { finishedRun, verdictOf, verdictText, printWarnings } from "../tests/judged-run.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import { maskTexts } from "../../text/secrets/secrets.ts";
import { requireListedRules } from "../../lab/run/listed-rules.ts";
import { examine } from "../../examine/examine.ts";

export interface Matched {
  readonly pass: boolean;
  readonly message: () => string;
}

/**
 * The assertions about runs, such as `toHold`, which importing `faultline/vitest` adds to `expect`. Each takes a
 * finished run, or its result.
 */
export const matchers = {
  toHold(received: unknown, rule?: string): Matched {
    const run = finishedRun(received);
    const { result } = run;
    if (rule === undefined) {
      const ended = requireListedRules(result);
      const pass = ended.exitCode === 0;
      if (pass) printWarnings(result);
      return {
        pass,
        message: () =>
          pass
            ? `Expected ${nameOf(result)} not to hold, and it does: no rule of ${judgedIn(result)} failed.`
            : `Expected ${nameOf(result)} to hold: ${failureTitle(ended)}\n\n${failureText({ ...run, result: ended })}`,
      };
    }
    printWarnings(result, [verdictOf(result, rule)]);
    return onRule(run, { rule, verb: "hold", test: ({ verdict }) => verdict === "holds" });
  },

  toViolate(received: unknown, rule?: string): Matched {
    const run = finishedRun(received);
    const { result } = run;
    if (rule !== undefined)
      return onRule(run, { rule, verb: "be violated", test: ({ verdict }) => verdict === "violated" });
    const pass = result.verdicts.some(({ verdict }) => verdict === "violated");
    return {
      pass,
      message: () =>
        pass
          ? `Expected ${nameOf(result)} to violate no rule: ${failureTitle(result)}\n\n${failureText(run)}`
          : `Expected ${nameOf(result)} to violate a rule, and ${judgedIn(result)} passed.`,
    };
  },

  toHaveExercised(received: unknown, rule: string): Matched {
    const run = finishedRun(received);
    return onRule(run, { rule, verb: "be exercised", test: ({ judged }) => judged > 0 });
  },

  /** The scenario of this run gives the same run, record for record, when it runs again in this process. */
  async toBeDeterministic(received: unknown): Promise<Matched> {
    const first = finishedRun(received);
    const { result } = first;
    const second = await examine({
      scenario: result.scenario as unknown as ScenarioInput,
      seed: result.seed,
      keepTrace: true,
    });
    const { isSame, divergence } = maskTexts(compareRuns(first, second), createMask(first, second));
    const digests = `digest ${result.digest}, then ${second.result.digest}`;
    return {
      pass: isSame,
      message: () =>
        isSame
          ? `Expected ${nameOf(result)} to be another run when it runs again, and every record is the same (${digests}).`
          : [
              `Expected ${nameOf(result)} to be the same run when it runs again: ${digests}.`,
              ...(divergence === undefined
                ? ["  To see the first different record, keep the records of the first run (keepTrace: true)."]
                : [
                    `  The runs differ from record ${divergence.record} on:`,
                    `  first  ${divergence.first}`,
                    `  then   ${divergence.second}`,
                  ]),
            ].join("\n"),
    };
  },
};

interface OnRule {
  readonly rule: string;
  readonly verb: string;
  readonly test: (verdict: RunResult["verdicts"][number]) => boolean;
}

function onRule(run: FinishedRun, { rule, verb, test }: OnRule): Matched {
  const { result } = run;
  const found = verdictOf(result, rule);
  const pass = test(found);
  const name = found.invariant === "" ? found.checker : `${found.checker} (${found.invariant})`;
  return {
    pass,
    message: () =>
      `Expected ${name} ${pass ? "not " : ""}to ${verb} in ${nameOf(result)}; it ${createMask(run)(verdictText(found))}\n  The rule: ${found.rule}`,
  };
}

function nameOf({ scenarioName, seed }: RunResult): string {
  return `${scenarioName} (seed ${seed})`;
}

function judgedIn({ verdicts }: RunResult): number {
  return verdicts.filter(({ verdict }) => verdict === "holds").length;
}
