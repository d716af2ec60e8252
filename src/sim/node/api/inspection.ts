import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import type { NodeProcess } from "./node-process.ts";
import { createOpaque } from "./opaque.ts";
import type { Shims } from "./shim.ts";

/** Bindings that hold only constants and pure functions. */
const PURE_BINDINGS: ReadonlySet<unknown> = new Set(["buffer", "config", "constants", "natives", "util", "uv"]);

/** Those that the parser of every supported Node.js has. */
const HTTP_METHODS = `ACL BIND CHECKOUT CONNECT COPY DELETE GET HEAD LINK LOCK M-SEARCH MERGE MKACTIVITY MKCALENDAR MKCOL
  MOVE NOTIFY OPTIONS PATCH POST PROPFIND PROPPATCH PURGE PUT REBIND REPORT SEARCH SOURCE SUBSCRIBE
  TRACE UNBIND UNLINK UNLOCK UNSUBSCRIBE`;

/** Packages read the lists of a binding while they load, also for features that the program never uses. Only a call is refused. */
function createBinding(name: string): object {
  const binding = createOpaque(`process.binding("${name}")`, { advice: "Use a newer version of the package." });
  if (name !== "http_parser") return binding;
  const methods = HTTP_METHODS.split(/\s+/);
  Object.assign(Reflect.get(binding, "HTTPParser") as object, { methods });
  return Object.assign(binding, { methods, allMethods: methods });
}

/** Calls that only inspect or configure Node.js itself. Packages make them while they load, or for metrics. */
export function inspection({ env, variables }: NodeProcess): Shims {
  const nothing = (): undefined => undefined;
  const noteHooks = (): void => env.observer.point("module.hooks");
  return {
    "process.binding": ([name], original) => (PURE_BINDINGS.has(name) ? original(name) : createBinding(String(name))),
    "process._getActiveHandles": () => [],
    "process._getActiveRequests": () => [],
    "process.finalization.register": nothing,
    "process.finalization.registerBeforeExit": nothing,
    "process.loadEnvFile": ([path = ".env"]) => {
      const loaded = parseEnv(readFileSync(path as string, "utf8")) as Record<string, string>;
      env.machine?.noteAside?.({ type: "env-file", variables: loaded });
      for (const [name, value] of Object.entries(loaded)) variables[name] ??= value;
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
    // Those of the system and of NODE_EXTRA_CA_CERTS are the host's.
    "node:tls.getCACertificates": ([type = "default"], original) =>
      type === "system" || type === "extra" ? [] : original(type === "default" ? "bundled" : type),
    "node:tls.setDefaultCACertificates": nothing,
    "node:trace_events.getEnabledCategories": nothing,
    "node:v8.getCppHeapStatistics": () => ({ committed_size_bytes: 0, resident_size_bytes: 0, used_size_bytes: 0 }),
    "node:v8.takeCoverage": nothing,
    "node:v8.stopCoverage": nothing,
  };
}
