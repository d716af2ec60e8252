// The assertions of a command: JSON lines that it writes to a special file, in the format of the Antithesis SDKs.
//
//   {"antithesis_assert":{"assert_type":"always","message":"the log has no gap","condition":false,"details":{"index":7}}}
//   {"faultline_report":{"kind":"agree","key":"entry 7","value":"set x 1"}}
//
// The file lies on no disk. native/command passes on each write at once, so a killed process loses none.
import { isAbsolute } from "node:path";
import { z } from "zod";
import { ASSERTION_KINDS } from "../../ports/events.ts";
import { readReport } from "../../ports/assertion-values.ts";
import { readContent, shortenContent, type Content } from "../../ports/content.ts";
import type { Assertion } from "../../sim/process/assertion-log.ts";
import { relative } from "../../text/paths.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import { truncate } from "../../trace/decoder.ts";
import { decodeLog } from "../process/turns.ts";
import { APP } from "./view.ts";

/** ASSERTION_STREAM of native/command. */
export const ASSERTION_STREAM = 3;
/** Go's SDK breaks this assertion itself in a program that is built without cgo, which only Antithesis needs. */
const ABOUT_THE_BUILD = "Go application under test compiled with CGO enabled";
const LINE_MAX = 16 * 1_024 * 1_024;

const location = z.looseObject({ file: z.string().nullish(), begin_line: z.number().nullish() }).nullish();
const assertSchema = z
  .looseObject({
    assert_type: z.enum(["always", "sometimes", "reachability"]),
    message: z.string(),
    id: z.string().nullish(),
    condition: z.boolean().optional(),
    hit: z.boolean().default(true),
    must_hit: z.boolean().default(true),
    location,
    details: z.unknown().optional(),
  })
  .refine((line) => line.condition !== undefined || line.assert_type === "reachability" || !line.hit, {
    path: ["condition"],
    error: "expected true or false",
  });
const reportSchema = z
  .strictObject({
    kind: z.enum(ASSERTION_KINDS),
    key: z.string(),
    value: z.unknown().optional(),
    /** Our own functions have read the value already, or have failed to. */
    text: z.string().optional(),
    problem: z.string().optional(),
    location,
  })
  .refine(({ kind, problem }) => problem !== undefined || /^(agree|exclusive|monotonic)$/.test(kind), {
    path: ["kind"],
    error: "expected agree, exclusive or monotonic",
  })
  .refine((line) => "value" in line || (line.text ?? line.problem) !== undefined, {
    path: ["value"],
    error: "expected a value",
  });
/** The SDKs also write their version and events of the program, which are passed over. */
const lineSchema = z.looseObject({
  antithesis_assert: assertSchema.optional(),
  faultline_report: reportSchema.optional(),
});

export class AssertionFile {
  /** By the number of an open file, since each process may be in the middle of a line. */
  readonly #partialLines = new Map<number, string>();
  readonly #onAssertion: (assertion: Assertion) => void;

  constructor(onAssertion: (assertion: Assertion) => void) {
    this.#onAssertion = onAssertion;
  }

  /** @returns for a malformed line: the rest of a sentence that begins with the command's name. */
  write(opened: number, bytes: string): string | undefined {
    const lines = ((this.#partialLines.get(opened) ?? "") + bytes).split("\n");
    const last = lines.at(-1) as string;
    // A whole object needs no line end.
    const isWhole = last.length > LINE_MAX || (last.endsWith("}") && parseJson(last) !== undefined);
    if (isWhole || last === "") this.#partialLines.delete(opened);
    else this.#partialLines.set(opened, lines.pop() as string);
    for (const line of lines) {
      const problem = line.trim() === "" ? undefined : this.#read(decodeLog(line));
      if (problem !== undefined)
        return `wrote a malformed line to its file of assertions: ${problem}. The line is ${truncate(maskSecrets(decodeLog(line)), 200)}\nExpected one JSON object on each line, such as {"antithesis_assert":{"assert_type":"always","message":"…","condition":true}}.`;
    }
    return undefined;
  }

  #read(line: string): string | undefined {
    const json = parseJson(line);
    if (json === undefined) return "it is no JSON";
    const { data, error } = lineSchema.safeParse(json);
    const [issue] = error?.issues ?? [];
    if (issue !== undefined) return [issue.path.join(".") || [], issue.message].flat().join(": ");
    if (data?.antithesis_assert?.message === ABOUT_THE_BUILD) return undefined;
    if (data?.antithesis_assert !== undefined) this.#onAssertion(toAssertion(data.antithesis_assert));
    else if (data?.faultline_report !== undefined) this.#onAssertion(toReport(data.faultline_report));
    else if (data !== undefined && "assert_type" in data) return "its fields belong under the key antithesis_assert";
    return undefined;
  }
}

/** A whole number of 64 bits keeps all its digits. */
function parseJson(text: string): unknown {
  const revive = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
    typeof value === "number" && /^-?\d{16,}$/.test(context?.source ?? "") ? BigInt(context?.source ?? 0) : value;
  try {
    return JSON.parse(text, /\d{16}/.test(text) ? revive : undefined);
  } catch {
    return undefined;
  }
}

function toAssertion(line: z.output<typeof assertSchema>): Assertion {
  const { assert_type: type, message: name, hit, must_hit: mustHit, condition = false } = line;
  const kind = type === "reachability" ? (mustHit ? "sometimes" : "unreachable") : type;
  const isTrue = type === "reachability" ? mustHit : condition;
  const content = isTrue ? undefined : readDetails(line.details);
  const place = findPlace(line);
  // Our own functions take any message, and their source tells which are constant.
  const isConstant = typeof line.id === "string" && !/\.[cm]?[jt]s:\d+$/.test(place);
  const written = { place, isConstant, isDeclaration: !hit, isOptional: !mustHit, content };
  return { kind, name, isTrue, value: undefined, written };
}

function readDetails(details: unknown): Content | undefined {
  const entries = Object.entries(details ?? {});
  const [[key, text] = []] = entries;
  if (entries.length === 1 && key === "text" && typeof text === "string") return { text: shortenContent(text) };
  const content = readContent(details);
  return entries.length === 0 || "problem" in content ? undefined : content;
}

function toReport(line: z.output<typeof reportSchema>): Assertion {
  const { kind, key: name, value, text, problem } = line;
  const given = problem === undefined ? undefined : { problem };
  const content = text === undefined ? (given ?? readReport({ kind, name, value })) : { text };
  return { kind, name, isTrue: true, value: undefined, written: { place: findPlace(line), content } };
}

/** A compiler has written the paths of the host into a program, and an interpreter finds the project in its own folder. */
function findPlace({ location: given }: { readonly location?: z.output<typeof location> }): string {
  const { file, begin_line: line } = given ?? {};
  if (!file) return "";
  const own = file.startsWith(`${APP}/`) ? file.slice(APP.length + 1) : file;
  const near = isAbsolute(own) ? relative(".", own) : own;
  return `${near.startsWith("..") ? own : near}:${line ?? 0}`;
}
