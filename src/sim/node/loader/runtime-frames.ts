// Constant stack frames that take the place of Node.js and the simulator for a program that reads frames itself.

/** The name of the simulator's own scripts for such a program. */
export const HIDDEN_SCRIPT = "node:internal/simulator";

/** What each method of such a frame returns. */
const ANSWERS = {
  getColumnNumber: 1,
  getEnclosingColumnNumber: 1,
  getEnclosingLineNumber: 1,
  getEvalOrigin: undefined,
  getFileName: HIDDEN_SCRIPT,
  getFunction: undefined,
  getFunctionName: null,
  getLineNumber: 1,
  getMethodName: null,
  getPosition: 0,
  getPromiseIndex: null,
  getScriptHash: "",
  getScriptNameOrSourceURL: HIDDEN_SCRIPT,
  getThis: undefined,
  getTypeName: null,
  isAsync: false,
  isConstructor: false,
  isEval: false,
  isNative: false,
  isPromiseAll: false,
  isToplevel: true,
  toString: `${HIDDEN_SCRIPT}:1:1`,
} satisfies Record<keyof NodeJS.CallSite | "toString", unknown>;

/** source-map-support copies a frame by the members of its prototype. */
const PROTOTYPE = Object.fromEntries(Object.entries(ANSWERS).map(([name, value]) => [name, (): unknown => value]));

/** Node.js has at least two frames below a module or a timer, and packages index them without a check. */
export function createRuntimeFrames(): NodeJS.CallSite[] {
  return Array.from({ length: 2 }, () => Object.create(PROTOTYPE) as NodeJS.CallSite);
}
