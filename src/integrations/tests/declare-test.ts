import { placeOf, programFrames } from "../../lab/run/stack-frames.ts";
import { mayBeDebugged } from "../../sim/node/patches/debugger.ts";
import { ScenarioFailure } from "./scenario-failure.ts";
import type { ScenarioSource } from "./scenario-source.ts";
import { listParents, type Runner, type TestIdentity, type VitestTask } from "./test-identity.ts";
import { relative } from "../../text/paths.ts";
import { explainTimeout } from "./explain-timeout.ts";

/** The part of a runner's test context that is used. `node:test` has no task, Jest has nothing. */
export interface GivenContext {
  readonly signal?: AbortSignal;
  readonly fullName?: string;
  readonly task?: VitestTask & { readonly file: { readonly filepath: string } };
}

/** `test`, `test.only` or `test.skip` of a runner. */
export type Declare = (
  name: string,
  options: { readonly timeout: number },
  run: (context: GivenContext) => Promise<void>,
) => unknown;

export interface RunningTest extends TestIdentity {
  /** Aborted when its time is over, or the user ends it. */
  readonly signal: AbortSignal;
}

export interface DeclaredTest {
  readonly name: string;
  /** ms of real time. */
  readonly timeout: number;
  readonly runner?: Runner;
  /** The function that the test's file calls: a failure points to where it does. */
  readonly calledAs: (...args: never[]) => unknown;
  readonly run: (test: RunningTest) => Promise<void>;
}

/** The longest delay of a timer, which every runner accepts. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

/** Declares a test whose failures point to the line that declares it, since no line of its own runs. */
export function declareTest(declare: Declare, { name, timeout, runner = "vitest", calledAs, run }: DeclaredTest): void {
  const place = { stack: "" };
  Error.captureStackTrace(place, calledAs);
  const frames = place.stack.split("\n").slice(1).join("\n");
  declare(name, { timeout: mayBeDebugged() ? TIMEOUT_MS_MAX : timeout }, async (context) => {
    const { signal = new AbortController().signal, task } = context;
    const file = task === undefined ? findCaller(place.stack).file : relative(".", task.file.filepath);
    explainTimeout(signal, `Raise it with the option timeout, which is now ${timeout} ms.`, addNotes);
    try {
      await run({ file, name, parents: listParents(context, name), instance: place, runner, signal });
    } catch (thrown) {
      if (thrown instanceof ScenarioFailure) thrown.stack = `${thrown.name}: ${thrown.message}\n${frames}`;
      throw thrown;
    }
  });
}

/** The innermost frame that is not of this package. */
export function findCaller(stack: string): { readonly file: string; readonly line: string } {
  const [, file = "", line = ""] = /^(.*):(\d+):\d+$/.exec(placeOf(programFrames(stack)) ?? "") ?? [];
  return { file, line };
}

export function optionsOf<Options extends { readonly scenario: ScenarioSource }>(
  given: ScenarioSource | Options,
): Options | { readonly scenario: ScenarioSource } {
  return typeof given === "object" && "scenario" in given ? given : { scenario: given };
}

/** Puts lines below the message of an error; its kind, its stack and its diff stay what they are. */
export function addNotes(thrown: unknown, notes: readonly string[]): void {
  if (!isError(thrown)) return;
  const { message: before, stack = "" } = thrown;
  const added = `\n\n${notes.map((line) => line && `  ${line}`).join("\n")}`;
  // Jest and node:test print the stack, which has its own copy of the message.
  const messageAt = before === "" ? -1 : stack.indexOf(before);
  const end = messageAt < 0 ? `${stack}\n    at `.indexOf("\n    at ") : messageAt + before.length;
  const texts = { message: before + added, stack: stack.slice(0, end) + added + stack.slice(end) };
  // The message of a DOMException has no setter.
  for (const [key, value] of Object.entries(texts))
    Reflect.defineProperty(thrown, key, { value, writable: true, configurable: true });
}

/** Jest runs tests in a realm with another class `Error`. */
export function isError(thrown: unknown): thrown is Error {
  return thrown instanceof Error || Error.isError(thrown) || thrown instanceof DOMException;
}
