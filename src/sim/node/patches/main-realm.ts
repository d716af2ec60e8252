import { runInThisContext } from "node:vm";

/**
 * The process's own global object. A test runner that gives each test file a vm context has other globals there, and may put a copy of
 * `process` among them; Node.js itself calls only the original.
 */
export const mainGlobal = runInThisContext("globalThis") as typeof globalThis;

/** The real `process`. While a simulated process runs, the global of that name is its own. */
export const mainProcess = mainGlobal.process;

const TEST_GLOBAL = Symbol.for("faultline.test-global");

/**
 * The global object of the running test file. It is not ours under Jest with CommonJS, where scripts/bundle/jest-bridge.cjs loads
 * this package once for all test files of a process.
 */
export function findTestGlobal(): typeof globalThis {
  return (Reflect.get(mainGlobal, TEST_GLOBAL) as typeof globalThis | undefined) ?? globalThis;
}

/** `instanceof Error`, also for an error of another realm. */
export function isErrorOfAnyRealm(value: unknown): value is Error {
  return value instanceof Error || Error.isError(value);
}
