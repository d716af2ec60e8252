import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import type { NodeProcess } from "./node-process.ts";
import { createOpaque } from "./opaque.ts";
import type { Shims } from "./shim.ts";

/** Bindings that hold only constants and pure functions. */
const PURE_BINDINGS: ReadonlySet<unknown> = new Set(["buffer", "config", "constants", "natives", "util", "uv"]);

/** Calls that only inspect or configure Node.js itself. Packages make them while they load, or for metrics. */
export function inspection({ env, variables }: NodeProcess): Shims {
  const nothing = (): undefined => undefined;
  const noteHooks = (): void => env.observer.point("module.hooks");
  return {
    "process.binding": ([name], original) =>
      PURE_BINDINGS.has(name)
        ? original(name)
        : createOpaque(`process.binding("${String(name)}")`, { advice: "Use a newer version of the package." }),
    "process._getActiveHandles": () => [],
    "process._getActiveRequests": () => [],
    "process.finalization.register": nothing,
    "process.finalization.registerBeforeExit": nothing,
    "process.loadEnvFile": ([path = ".env"]) => {
      for (const [name, value] of Object.entries(parseEnv(readFileSync(path as string, "utf8"))))
        variables[name] ??= String(value);
    },
    "node:async_hooks.executionAsyncId": () => 0,
    "node:async_hooks.triggerAsyncId": () => 0,
    "node:crypto.secureHeapUsed": () => ({ total: 0, used: 0, utilization: Number.NaN, min: 2 }),
    ...Object.fromEntries(
      ["node:inspector", "node:inspector/promises"].flatMap((name) => [
        [`${name}.url`, nothing],
        [`${name}.close`, nothing],
      ]),
    ),
    "node:module.register": noteHooks,
    "node:module.registerHooks": () => {
      noteHooks();
      return { deregister: nothing };
    },
    "node:tls.getCACertificates": () => [],
    "node:tls.setDefaultCACertificates": nothing,
    "node:trace_events.getEnabledCategories": nothing,
    "node:v8.getCppHeapStatistics": () => ({ committed_size_bytes: 0, resident_size_bytes: 0, used_size_bytes: 0 }),
    "node:v8.takeCoverage": nothing,
    "node:v8.stopCoverage": nothing,
  };
}
