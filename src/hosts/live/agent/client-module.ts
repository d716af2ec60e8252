// The module of a client in its real process: the other side of the `ClientModule` that the run has.
import { subscribe } from "node:diagnostics_channel";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { setFlagsFromString } from "node:v8";
import { toErrorFacts } from "../protocol.ts";
import type { Agent, PreparedTask } from "./agent.ts";
import { createLoader } from "./user-file.ts";

/** The packages that a file imports by name. */
const PACKAGE_IMPORT = /(?:\bfrom\s*|\brequire\(\s*)["']([^"'./][^"']*)["']/g;

/** @param serve  Returns the functions by which the run's driver uses the module. It receives a way to the latest copy of that. */
export async function prepareClient(
  file: string,
  { report }: Agent,
  serve: (findNamespace: () => object) => PreparedTask["functions"],
): Promise<PreparedTask> {
  const loadModule = await createLoader(file);
  let namespace: object = {};
  let loads = 0;
  preloadPackages(file);
  process.on("uncaughtException", (error, origin) =>
    report({ type: "uncaught", error: toErrorFacts(error), isRejection: origin === "unhandledRejection" }),
  );
  const load = async (): Promise<object> => {
    const number = ++loads;
    const loaded = await loadModule();
    // The run has given up on any earlier load.
    if (number === loads) namespace = loaded;
    return {};
  };
  return { functions: { load, ...watchConnections(), ...serve(() => namespace) } };
}

/** The functions behind `ClientModule.watchConnections`. */
function watchConnections(): NonNullable<PreparedTask["functions"]> {
  let opened: Socket[] = [];
  let isWatching = false;
  subscribe("net.client.socket", (message) => {
    if (isWatching) opened.push((message as { socket: Socket }).socket);
  });
  return {
    watchConnections() {
      opened = [];
      isWatching = true;
    },
    stopWatching() {
      isWatching = false;
    },
    destroyConnections() {
      for (const socket of opened) socket.destroy();
    },
  };
}

/** Loads drivers and `fetch` before the run, because all clients would otherwise compete for the processor at their first operation. */
function preloadPackages(file: string): void {
  // The HTTP parser of `fetch` is WebAssembly, whose optimisation costs more than it saves in one run.
  setFlagsFromString("--liftoff-only");
  Reflect.get(globalThis, "Response");
  const require = createRequire(file);
  for (const [, name = ""] of readFileSync(file, "utf8").matchAll(PACKAGE_IMPORT)) {
    try {
      require(name);
    } catch {
      // The module's own import reports that, if it is an error at all.
    }
  }
}
