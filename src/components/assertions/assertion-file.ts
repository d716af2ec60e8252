// Writes assertions as JSON lines, in the format of the Antithesis SDKs, if a variable names a file for them. A `command` node has it.
import {
  ASSERTION_FILE_VARIABLE,
  findConditionProblem,
  readName,
  readReport,
  REPORT_KINDS,
} from "../../ports/assertion-values.ts";
import { readContent } from "../../ports/content.ts";
import { ASSERTION_CHANNEL, type AssertionCall } from "../../ports/events.ts";

/** A message may have an id in it. */
const REMEMBERED_MAX = 10_000;
const TYPES: Readonly<Record<string, string>> = {
  always: "always",
  sometimes: "sometimes",
  unreachable: "reachability",
};

interface Channel {
  readonly hasSubscribers: boolean;
  publish(call: AssertionCall): void;
}

/** The channel of the assertions. Without a simulation and without that variable, nothing subscribes to it. */
export function openAssertionChannel(): Channel {
  const channel = process.getBuiltinModule("node:diagnostics_channel").channel(ASSERTION_CHANNEL);
  // eslint-disable-next-line faultline/no-real-world-properties -- The functions have no ports, and this only says where to write.
  const path = process.env[ASSERTION_FILE_VARIABLE] ?? "";
  if (path !== "" && !channel.hasSubscribers) channel.subscribe(createWriter(path));
  return channel;
}

function createWriter(path: string): (call: unknown) => void {
  const { openSync, writeFileSync } = process.getBuiltinModule("node:fs");
  const written = new Set<string>();
  let descriptor: number | undefined;
  return (given) => {
    const call = given as AssertionCall;
    const isReport = REPORT_KINDS.includes(call.kind);
    // As in the SDKs, only the first pass and the first failure of a condition are written.
    const outcome = `${call.kind} ${findConditionProblem(call) ?? call.isTrue} ${readName(call.name)}`;
    if (!isReport && (TYPES[call.kind] === undefined || written.has(outcome))) return;
    if (!isReport && written.size < REMEMBERED_MAX) written.add(outcome);
    try {
      writeFileSync((descriptor ??= openSync(path, "a")), `${JSON.stringify(toLine(call))}\n`);
    } catch {
      // No assertion throws, also not for a file that cannot be written.
    }
  };
}

function toLine(call: AssertionCall): object {
  const { kind, isTrue, value } = call;
  const message = readName(call.name);
  const location = findLocation(call);
  const problem = findConditionProblem(call);
  if (REPORT_KINDS.includes(kind) || problem !== undefined)
    return {
      faultline_report: { kind, key: message, location, ...(problem === undefined ? readReport(call) : { problem }) },
    };
  const content = value === undefined || isTrue ? undefined : readContent(value);
  const details = content !== undefined && "text" in content ? { text: content.text } : null;
  const display = kind.charAt(0).toUpperCase() + kind.slice(1);
  const type = { assert_type: TYPES[kind], display_type: display, must_hit: kind !== "unreachable" };
  return { antithesis_assert: { hit: true, ...type, message, id: message, condition: isTrue, location, details } };
}

function findLocation({ callee }: AssertionCall): { readonly file: string; readonly begin_line: number } {
  const holder: { stack?: unknown } = {};
  Error.captureStackTrace(holder, callee);
  const [, file = "", line = 0] =
    /^\s*at (?:.*? \()?(?:file:\/\/)?(.+):(\d+):\d+\)?$/m.exec(String(holder.stack)) ?? [];
  return { file, begin_line: Number(line) };
}
