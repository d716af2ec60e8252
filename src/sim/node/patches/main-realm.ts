import { runInThisContext } from "node:vm";

/**
 * The process's own global object. A test runner that gives each test file a vm context has other globals there, and may put a copy of
 * `process` among them; Node.js itself calls only the original.
 */
export const mainGlobal = runInThisContext("globalThis") as typeof globalThis;

/** The real `process`. While a simulated process runs, the global of that name is its own. */
export const mainProcess = mainGlobal.process;
