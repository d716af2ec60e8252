// The main script of every Node.js process in a live run. It loads only the code of its own task.
import { runAgent } from "../hosts/live/agent/agent.ts";
import type { Program } from "../ports/node.ts";

/** The programs and workloads whose definitions have `live`, by the names of their programs. */
const PROGRAMS: Readonly<Record<string, () => Promise<Program<never>>>> = {
  "ha-node": async () => (await import("../programs/ha-node/ha-node.ts")).haNode,
  "pos-adapter": async () => (await import("../programs/pos-adapter/pos-adapter.ts")).posAdapter,
  ofd: async () => (await import("../programs/ofd/server.ts")).ofdServer,
  redis: async () => (await import("../programs/redis/server.ts")).redisServer,
  "ryw-proxy": async () => (await import("../programs/ryw-proxy/ryw-proxy.ts")).rywProxy,
  "isolation-device": async () => (await import("../programs/isolation-device/isolation-device.ts")).isolationDevice,
  "kv-client": async () => (await import("./component-rules/ha/workloads/kv.ts")).kvClient,
  "sessions-client": async () => (await import("./component-rules/ha/workloads/sessions.ts")).sessionsClient,
  "receipts-client": async () => (await import("./component-rules/receipts/workload.ts")).receiptsClient,
};

runAgent(async (task, agent) => {
  switch (task.type) {
    case "file":
      return (await import("../hosts/live/agent/user-file.ts")).prepareFile(task, agent);
    case "client": {
      const { serveModule } = await import("./workloads/client/served-module.ts");
      return (await import("../hosts/live/agent/client-module.ts")).prepareClient(task.file, agent, serveModule);
    }
    case "program": {
      const load = PROGRAMS[task.name];
      if (load === undefined) throw new RangeError(`The program "${task.name}" cannot run live.`);
      return (await import("../hosts/live/agent/built-in.ts")).prepareProgram(await load(), agent);
    }
  }
});
