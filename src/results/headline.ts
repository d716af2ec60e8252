// Says in a few words what went wrong in a run, for the console, test reports and the page.
import { describeAssertion } from "./assertion.ts";
import { withSignalName } from "../trace/crash.ts";
import { truncateWords } from "../trace/decoder.ts";
import { findRootError, fitLine } from "../trace/log-lines.ts";
import type { ErrorOutcome, RunResult } from "./result.ts";
import { maskSecrets } from "../text/secrets/masks.ts";
import { shortenUuids } from "../text/words.ts";
import type { Verdict, Violation } from "./verdict.ts";

const HEADLINE_MAX = 90;
/** The root of an error is the most useful part of its headline, which may therefore be longer. */
const ROOT_MAX = 120;
const REQUEST_MAX = 60;

/**
 * The words of the program that failed, if it had any. Otherwise the headline of the rule, or the start of the message.
 *
 * @param options.isBare  Quotes nothing of the run.
 */
export function describeViolation(
  verdict: Verdict,
  { nodes, errors = [] }: Pick<RunResult, "nodes" | "errors">,
  { isBare = false }: { readonly isBare?: boolean } = {},
): string {
  const { violation, headline, checker } = verdict;
  if (violation === undefined || isBare) return headline ?? `Rule failed: ${truncateWords(verdict.title, 70)}`;
  if (violation.comparison !== undefined) return maskSecrets(violation.comparison.headline);
  if (violation.anomaly !== undefined) return maskSecrets(violation.anomaly.headline);
  const wrongAnswer = checker === "clients-succeed" ? describeWrongAnswer(violation) : undefined;
  if (wrongAnswer !== undefined) return wrongAnswer;
  const [node = ""] = violation.nodes;
  const program = nodes.find(({ id }) => id === node)?.program ?? node;
  const own =
    (violation.crash === undefined ? findAssertion(violation, errors) : undefined) ??
    findOwnWords(checker, violation, program) ??
    violation.headline ??
    headline ??
    firstClauses(violation.message);
  const lengthMax = checker === "no-failed-exit" ? HEADLINE_MAX + ROOT_MAX : HEADLINE_MAX;
  return truncateWords(maskSecrets(own.replace(/\s+/g, " ").replace(/\.$/, "")), lengthMax);
}

/** A long request and its answer are shortened apart, so that neither pushes out the other, or what was expected. */
function describeWrongAnswer({ headline, message, expected }: Violation): string | undefined {
  const ending = `; expected ${expected}`;
  if (headline !== undefined || message.length <= HEADLINE_MAX || !message.endsWith(`${ending}.`)) return undefined;
  const text = shortenUuids(maskSecrets(message.slice(0, -ending.length - 1).replace(/\s+/g, " ")));
  const [, request, answer] = /^(.*?) (got .*)$/.exec(text) ?? [];
  if (request === undefined || answer === undefined) return undefined;
  return `${truncateWords(request, REQUEST_MAX)} ${truncateWords(answer, HEADLINE_MAX)}${truncateWords(maskSecrets(ending), HEADLINE_MAX)}`;
}

function findAssertion({ message, record }: Violation, errors: readonly ErrorOutcome[]): string | undefined {
  const error = errors.find((one) => one.record === record);
  const thrown = /^AssertionError(?: \[\w+\])?: (Expected values .*)/s.exec(error?.message ?? "")?.[1];
  const asserted = thrown ?? /AssertionError(?: \[\w+\])?: ([^"\n]+?)(?:\)\.|\) at |"|$)/.exec(message)?.[1];
  return asserted === undefined ? undefined : describeAssertion(asserted, error);
}

function findOwnWords(checker: string, violation: Violation, program: string): string | undefined {
  const { message, observed, facts, lines, nodes } = violation;
  const said = /died of an uncaught error \((.*?)\)(?: at [\d.]+ s)?\. It/s.exec(message)?.[1] ?? findLastLine(message);
  switch (checker) {
    case "finally":
      return (
        said ?? `The final check ${truncateWords(String(facts?.["check"]), 40)} failed: ${firstSentence(observed)}`
      );
    case "clients-succeed":
      if (violation.expected !== "exit code 0") return violation.headline ?? firstSentence(message);
      return said === undefined
        ? `${program} ${observed}`
        : `${program} failed: "${truncateWords(fitLine(said, 64), 64)}"`;
    case "no-failed-exit": {
      // An error that the process printed long before its end is not its cause.
      const printed = facts?.isOutputOld === true ? undefined : findRootError(listLastLines(message));
      const root = violation.crash?.message ?? printed ?? said;
      return `${nodes[0] ?? program} ${withSignalName(observed)}${root === undefined ? "" : `: "${truncateWords(root, ROOT_MAX)}"`}`;
    }
    case "no-uncaught-exception":
      return `${nodes[0] ?? program} threw ${observed.split("\n", 1).join("")}`;
    default: {
      // Only under a rule such as `never` is a printed line wrong by itself. Any other rule has its own words.
      const line = /^(never|always) /.test(checker) ? lines?.findLast(({ isCause }) => isCause)?.text : undefined;
      return line && fitLine(line, HEADLINE_MAX);
    }
  }
}

/** The output of a process, from the sentence that quotes it. */
function listLastLines(message: string): string[] {
  return /Its last lines?: "(.*)"$/s.exec(message)?.[1]?.split('", "') ?? [];
}

function findLastLine(message: string): string | undefined {
  return listLastLines(message).findLast((line) => /\p{L}{2}/u.test(line));
}

/** A long message up to the last comma or semicolon that fits. */
function firstClauses(message: string): string {
  return message.length <= HEADLINE_MAX ? message : (/^(.{30,89})[,;] /s.exec(message)?.[1] ?? message);
}

function firstSentence(text: string): string {
  return text.split(/(?<=\.) (?=[A-Z])/, 1).join("");
}
