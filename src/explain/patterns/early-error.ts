// An `error` event that comes before its listener: in `connect().on("error", …)`, `connect` emits it before it returns.
import type { CodeEvent, Diagnosis, RunEvidence } from "../diagnosis.ts";
import { RELEVANCE } from "../relevance.ts";

const LISTENER = String.raw`\s*\.(?:on|once|addListener)\(\s*["']error["']`;
/** A listener is looked for in this many lines from the call on. */
const LINES_MAX = 8;

/** `file:line` of the caller in the error's stack that was about to add a listener to the result of its call. */
export function findLateListener({
  damage: { error },
  origins,
}: Pick<RunEvidence, "damage" | "origins">): string | undefined {
  if (error?.emitter === undefined) return undefined;
  for (const frame of error.stack) {
    const [, file = "", line = "", column = ""] = /^at (?!async )(?:.*? \()?(.+):(\d+):(\d+)\)?$/.exec(frame) ?? [];
    const code =
      origins.sources[file]
        ?.split("\n")
        .slice(Number(line) - 1, Number(line) - 1 + LINES_MAX)
        .join("\n") ?? "";
    const variable = /(\w+) = (?:new )?[\w.]*$/.exec(code.slice(0, Number(column) - 1))?.[1];
    // Without their arguments, the calls that follow show whether they belong to one chain.
    let rest = code.slice(Number(column) - 1).replace(new RegExp(LISTENER, "g"), ".listenForErrors(");
    while (/\([^()]*\)/.test(rest)) rest = rest.replace(/\([^()]*\)/g, "");
    const isChained = /^(?:new )?\w+(?:\s*\.\w+)*\.listenForErrors/.test(rest);
    if (isChained || (variable !== undefined && rest.includes(`${variable}.listenForErrors`))) return `${file}:${line}`;
  }
  return undefined;
}

export function diagnoseEarlyError(
  error: CodeEvent,
  { listener, isInRequest }: { readonly listener: string; readonly isInRequest: boolean },
): Diagnosis {
  return {
    relevance: RELEVANCE.named,
    requests: [error.request],
    marks: [],
    // The steps of a request already end with its error.
    notes: isInRequest ? [] : [error],
    remedy: {
      text: "Emit the error only after the call has returned, as with `process.nextTick`. If that code is not yours, put the call into a `try` block.",
    },
    describe: (wording, faults) => [
      ...faults,
      `The error was **emitted inside the call that makes the emitter**${wording.at(error)}, before its caller could add the listener at \`${listener}\`.`,
    ],
  };
}
