// A process whose main program is ours, and which loads the user's file as a module.
import { basename } from "node:path";
import type { Program } from "../../../ports/node.ts";
import type { ClientModule, OpenedConnections } from "../../client-module.ts";
import { toFileUrl } from "../api/border.ts";
import { Network } from "../api/net/network.ts";
import type { Runtime } from "./runtime.ts";
import { createProcess, type ProcessOptions } from "./start-process.ts";

/** Creates a program that runs `driver` inside a Node.js process. The driver finds the file under `module` in its settings. */
export function createDrivenProgram(driver: Program<never>, options: ProcessOptions): Program<object> {
  return {
    name: driver.name,
    start(env, config) {
      const { runtime, node } = createProcess(env, options);
      const module: ClientModule = {
        name: basename(options.file),
        load: createLoader(runtime, node.border.toNode(options.file)),
        watchConnections: () => watchConnections(Network.of(node)),
      };
      return driver.start(env, { ...config, module } as never);
    },
  };
}

function createLoader(runtime: Runtime, file: string): ClientModule["load"] {
  let loads = 0;
  return () => runtime.importAgain(`${toFileUrl(file).href}${loads++ === 0 ? "" : `?instance=${loads}`}`);
}

function watchConnections(network: Network): OpenedConnections {
  const sockets = new Set<{ destroy(): unknown }>();
  network.onConnect = (socket) => sockets.add(socket);
  return {
    stop: () => {
      network.onConnect = undefined;
    },
    destroy: () => {
      for (const socket of sockets) socket.destroy();
    },
  };
}
