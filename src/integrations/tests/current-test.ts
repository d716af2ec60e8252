// The test that has called `simulate`, as far as its runner tells. `simulate` is the same function for every runner.
import { relative } from "node:path";
import { findCaller, type Runner } from "./declare-test.ts";

/** The argument of a test's function in vitest or `node:test`. */
export interface TestContext {
  readonly signal?: AbortSignal;
  readonly name?: string;
  readonly task?: { readonly name: string };
}

export interface CurrentTest {
  readonly runner: Runner;
  /** Relative to the working directory. */
  readonly file: string;
  /** Empty if it is unknown. */
  readonly name: string;
  /** Line of the call. */
  readonly line: string;
  /** Aborted when the runner gives the test up. */
  readonly signal: AbortSignal | undefined;
  /** True if the runner has gone on to another test; absent if that cannot be known. */
  readonly isOver?: () => boolean;
}

interface RunnerGlobals {
  readonly __vitest_worker__?: {
    readonly filepath?: string;
    readonly current?: {
      readonly type: string;
      readonly name: string;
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
  const { __vitest_worker__: vitest, expect } = globalThis as RunnerGlobals;
  const { file, line } = findCaller(stack);
  if (vitest !== undefined) {
    // Among concurrent tests, the current one is only the latest to have started.
    const task = vitest.current?.type === "test" && vitest.current.concurrent !== true ? vitest.current : undefined;
    return {
      runner: "vitest",
      file: vitest.filepath === undefined ? file : relative(".", vitest.filepath),
      name: (context?.task ?? task)?.name ?? "",
      line,
      signal: (context ?? task?.context)?.signal,
    };
  }
  const jest = expect?.getState?.();
  if (jest?.testPath === undefined)
    return { runner: "node:test", file, name: context?.name ?? "", line, signal: context?.signal };
  const name = jest.currentConcurrentTestName?.() ?? jest.currentTestName ?? "";
  const test = { runner: "jest", file: relative(".", jest.testPath), name, line, signal: undefined } as const;
  const running = findRunningJestTest();
  return running?.concurrent === false ? { ...test, isOver: () => findRunningJestTest() !== running } : test;
}

/** Jest has no signal for a timeout. Its runner keeps its state under a symbol of the global object. */
function findRunningJestTest(): { readonly concurrent?: boolean } | null | undefined {
  const key = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === "JEST_STATE_SYMBOL");
  const state = key && (Reflect.get(globalThis, key) as { currentlyRunningTest?: object | null } | undefined);
  return state?.currentlyRunningTest;
}
