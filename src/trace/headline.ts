// Says in a few words what went wrong in a run, for the console, test reports and the page.
import { truncateWords } from "./decoder.ts";
import type { RunResult } from "./result.ts";
import { maskSecrets } from "./secrets/masks.ts";
import type { Verdict, Violation } from "./verdict.ts";

const HEADLINE_MAX = 90;

/** The verdict that was violated first. */
export function findEarliestViolated({ verdicts }: Pick<RunResult, "verdicts">): Verdict | undefined {
  return verdicts
    .filter(({ violation }) => violation !== undefined)
    .sort((a, b) => (a.violation?.time ?? 0) - (b.violation?.time ?? 0))[0];
}

/**
 * The words of the program that failed, if it had any. Otherwise the headline of the rule, or the start of the message.
 *
 * @param options.isBare  Quotes nothing of the run.
 */
export function describeViolation(
  verdict: Verdict,
  { nodes }: Pick<RunResult, "nodes">,
  { isBare = false }: { readonly isBare?: boolean } = {},
): string {
  const { violation, headline, checker } = verdict;
  if (violation === undefined || isBare) return headline ?? `The rule "${truncateWords(verdict.title, 70)}" was broken`;
  if (violation.comparison !== undefined) return maskSecrets(violation.comparison.headline);
  const [node = ""] = violation.nodes;
  const program = nodes.find(({ id }) => id === node)?.program ?? node;
  const own = findOwnWords(checker, violation, program) ?? headline ?? firstClauses(violation.message);
  return truncateWords(maskSecrets(own.replace(/\s+/g, " ").replace(/\.$/, "")), HEADLINE_MAX);
}

function findOwnWords(checker: string, violation: Violation, program: string): string | undefined {
  const { message, observed, facts, lines, nodes } = violation;
  const asserted = /AssertionError(?: \[\w+\])?: ([^"\n]+?)(?:\)\.|\) at |"|$)/.exec(message)?.[1];
  if (asserted !== undefined) return asserted;
  const said = /died of an uncaught error \((.*?)\)(?: at [\d.]+ s)?\. It/s.exec(message)?.[1] ?? findLastLine(message);
  switch (checker) {
    case "finally":
      return (
        said ?? `The final check ${truncateWords(String(facts?.["check"]), 40)} failed: ${firstSentence(observed)}`
      );
    case "clients-succeed":
      if (violation.expected !== "exit code 0") return firstSentence(message);
      return said === undefined ? `${program} ${observed}` : `${program} failed: "${truncateWords(said, 64)}"`;
    case "no-failed-exit":
      return `${nodes[0] ?? program} ${observed}${said === undefined ? "" : `: "${truncateWords(said, 56)}"`}`;
    case "no-uncaught-exception":
      return `${nodes[0] ?? program} threw ${observed.split("\n", 1).join("")}`;
    default:
      // Under these rules each line alone is a normal one.
      return /^at-most-on(c)?e/.test(checker) ? undefined : lines?.findLast(({ isCause }) => isCause)?.text;
  }
}

/** The last line of a process that has words, from the sentence that quotes its output. */
function findLastLine(message: string): string | undefined {
  return /Its last lines?: "(.*)"$/s
    .exec(message)?.[1]
    ?.split('", "')
    .findLast((line) => /\p{L}{2}/u.test(line));
}

/** A long message up to the last comma or semicolon that fits. */
function firstClauses(message: string): string {
  return message.length <= HEADLINE_MAX ? message : (/^(.{30,89})[,;] /s.exec(message)?.[1] ?? message);
}

function firstSentence(text: string): string {
  return text.split(/(?<=\.) (?=[A-Z])/, 1).join("");
}
