// The test that has called `simulate`, as far as its runner tells. `simulate` is the same function for every runner.
import { programFrames } from "../../lab/run/stack-frames.ts";
import { findTestGlobal } from "../../sim/node/patches/main-realm.ts";
import { findCaller } from "./declare-test.ts";
import { listParents, type TestIdentity, type VitestTask } from "./test-identity.ts";
import { relative } from "../../text/paths.ts";

/** The argument of a test's function in vitest or `node:test`. */
export interface TestContext {
  readonly signal?: AbortSignal;
  readonly name?: string;
  readonly fullName?: string;
  readonly task?: VitestTask;
}

/** The further parts of a context in vitest. */
interface VitestContext extends TestContext {
  readonly task?: VitestTask & { readonly result?: { state?: string; readonly errors?: object[] } };
  readonly onTestFinished?: (handler: () => void) => void;
}

export interface CurrentTest extends TestIdentity {
  /** Line of the call. */
  readonly line: string;
  /** Aborted when the runner gives the test up. */
  readonly signal: AbortSignal | undefined;
  /** True if the runner has gone on to another test; absent if that cannot be known. */
  readonly isOver?: () => boolean;
  /** Registers a handler for the end of a test that has not failed. What it throws fails the test. Only vitest needs this. */
  readonly onPassed?: (handler: () => void) => void;
  /** Begins to watch `expect.soft`, which does not throw. @returns a function that takes its first failure since then away from vitest. */
  readonly watchSoftFailures?: () => () => object | undefined;
}

interface RunnerGlobals {
  readonly __vitest_worker__?: {
    readonly filepath?: string;
    readonly current?: VitestTask & {
      readonly type: string;
      readonly concurrent?: boolean;
      readonly context?: TestContext;
    };
  };
  readonly expect?: {
    getState?(): {
      readonly testPath?: string;
      readonly currentTestName?: string;
      readonly currentConcurrentTestName?: () => string | undefined;
    };
  };
}

/** @param stack  Of the call of `simulate`. */
export function findCurrentTest(stack: string, context: TestContext | undefined): CurrentTest {
  const { __vitest_worker__: vitest, expect } = findTestGlobal() as RunnerGlobals;
  const { file, line } = findCaller(stack);
  const place = programFrames(stack).join();
  if (vitest !== undefined) {
    // Among concurrent tests, the current one is only the latest to have started.
    const task = vitest.current?.type === "test" && vitest.current.concurrent !== true ? vitest.current : undefined;
    const own = context?.task ?? task;
    return {
      runner: "vitest",
      file: vitest.filepath === undefined ? file : relative(".", vitest.filepath),
      name: own?.name ?? "",
      parents: listParents({ task: own }),
      instance: own ?? place,
      line,
      signal: (context ?? task?.context)?.signal,
      onPassed: (handler) => whenPassed(context ?? task?.context, handler),
      watchSoftFailures: () => watchSoftFailures(own),
    };
  }
  const jest = expect?.getState?.();
  if (jest?.testPath === undefined) {
    const { name = "", signal } = context ?? {};
    const parents = listParents(context ?? {}, name);
    // `node --test` sets the variable in the process of each file, or else has the flag itself.
    const isUnderRunner = "NODE_TEST_CONTEXT" in process.env || process.execArgv.includes("--test");
    const runner = context !== undefined || isUnderRunner ? "node:test" : "node";
    return { runner, file, name, parents, instance: context ?? place, line, signal };
  }
  const name = jest.currentConcurrentTestName?.() ?? jest.currentTestName ?? "";
  const running = findRunningJestTest();
  const instance = running?.concurrent === false ? running : place;
  const test = { runner: "jest", file: relative(".", jest.testPath), name, instance, line, signal: undefined } as const;
  return running?.concurrent === false ? { ...test, isOver: () => findRunningJestTest() !== running } : test;
}

function watchSoftFailures(task: VitestContext["task"]): () => object | undefined {
  const before = task?.result?.errors?.length ?? 0;
  return () => {
    const result = task?.result;
    const [failure] = result?.errors?.splice(before, 1) ?? [];
    // The test may catch the error that is thrown in its place.
    if (failure !== undefined && result?.errors?.length === 0) result.state = "run";
    return failure;
  };
}

function whenPassed(context: VitestContext | undefined, handler: () => void): void {
  try {
    context?.onTestFinished?.(() => {
      if (context.task?.result?.state !== "fail" && context.signal?.aborted !== true) handler();
    });
  } catch {
    // vitest refuses it inside such a handler, where the test is over anyway.
  }
}

/** Jest has no signal for a timeout. Its runner keeps its state under a symbol of the global object. */
function findRunningJestTest(): { readonly concurrent?: boolean } | null | undefined {
  const realm = findTestGlobal();
  const key = Object.getOwnPropertySymbols(realm).find(({ description }) => description === "JEST_STATE_SYMBOL");
  const state = key && (Reflect.get(realm, key) as { currentlyRunningTest?: object | null } | undefined);
  return state?.currentlyRunningTest;
}
