import { createHook } from "node:async_hooks";
import { realTurns } from "./real-turns.ts";
import { sandbox } from "./sandbox.ts";

/**
 * Types of async resources that do real work, with their descriptions. Promises, ticks, user types and possibly
 * synchronous work (ciphers, compression) are omitted.
 */
const REAL: readonly (readonly [RegExp, string])[] = [
  [/^(Timeout|Immediate)$/, "a real timer"],
  [/^(FS|FILEHANDLE|STATWATCHER|DIRHANDLE)/, "a read or write of a real file"],
  [/^(TCP|UDP|PIPECONNECT|JSUDP|STREAMPIPE)/, "a real connection"],
  [/^(GETADDRINFO|GETNAMEINFO|QUERYWRAP)/, "a real look-up of a name"],
  [/^(WORKER|MESSAGEPORT)/, "another thread"],
];

/**
 * Detects real async resources that bypass the patches, through an earlier reference or a native `import()`. Too slow
 * for every run. @returns a function that stops watching.
 */
export function watchResources(): () => void {
  const init = (_id: number, type: string): void => {
    const { node, shims, onNonDeterministicCall } = sandbox;
    if (node === undefined || (type === "Immediate" && realTurns.isAllowed(shims))) return;
    const what = REAL.find(([names]) => names.test(type))?.[1];
    if (what === undefined) return;
    sandbox.node = undefined;
    const holder: { stack?: string } = {};
    Error.captureStackTrace(holder, init);
    const isRefused = shims === undefined;
    onNonDeterministicCall?.({ node, api: `${what} (${type})`, kind: "act", stack: holder.stack ?? "", isRefused });
    sandbox.node = node;
  };
  const hook = createHook({ init }).enable();
  return () => {
    hook.disable();
  };
}
