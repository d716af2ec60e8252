// The boundaries of `FormData`, if Node.js has loaded its undici outside a run, as for a test that makes a `Response`.
//
// undici keeps the `crypto.randomInt` that it finds when it is loaded. During a run that is our patch, and otherwise the real one, which
// nothing can replace afterwards. The drawn number then passes through only one function that we can reach:
//
//   `----formdata-undici-0${`${random(1e11)}`.padStart(11, "0")}`
//
// So that function draws again, as undici would have with our patch. The run is then the same either way.
import { mainGlobal, mainProcess } from "./main-realm.ts";

const DIGITS = 11;
const NUMBERS = 1e11;

export class FormBoundaries {
  #hasOurRandomInt = false;

  /** Call it when the patches are installed. @returns its undo function. */
  patch(): () => void {
    if (this.#hasOurRandomInt) return () => undefined;
    if (isUndiciLoaded()) return patchPadStart();
    return () => void (this.#hasOurRandomInt = isUndiciLoaded());
  }
}

function patchPadStart(): () => void {
  const { prototype } = mainGlobal.String;
  const original = Reflect.get(prototype, "padStart");
  prototype.padStart = function padStart(this: string, length, filler) {
    const isBoundary = length === DIGITS && filler === "0" && isCalledForBoundary();
    const text = isBoundary ? String(mainProcess.getBuiltinModule("node:crypto").randomInt(NUMBERS)) : this;
    return original.call(text, length, filler);
  };
  return () => void (prototype.padStart = original);
}

function isUndiciLoaded(): boolean {
  const { moduleLoadList } = mainProcess as unknown as { moduleLoadList: readonly string[] };
  return moduleLoadList.includes("NativeModule internal/deps/undici/undici");
}

function isCalledForBoundary(): boolean {
  const { getCallSites } = mainProcess.getBuiltinModule("node:util");
  return getCallSites(3, { sourceMap: false }).some(({ functionName }) => functionName === "getFormDataBoundary");
}
