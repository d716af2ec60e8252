import { jsonLines, ObserverLog } from "../../src/live/observer-log.ts";
import { runLive, type RunLiveOptions } from "../../src/live/run-live.ts";
import type { Program } from "../../src/ports/node.ts";

interface Told extends Omit<RunLiveOptions<unknown>, "program" | "services"> {
  readonly module: string;
  readonly export: string;
  readonly services: { readonly redis1: string; readonly outlets: string };
}

// A node whose isolation device is outlets that a server on this machine switches: `DELETE /HOST` cuts one off.
const { module, export: name, services, ...options } = JSON.parse(process.argv[2] ?? "") as Told;
const { redis1, outlets } = services;
const programs = (await import(module)) as Readonly<Record<string, Program>>;
process.stdin.once("end", () => process.exit()).resume();
await runLive({
  ...options,
  program: programs[name] as Program,
  services: {
    redis1,
    outlets: {
      redis: "redis1",
      key: outlets,
      cut: async (host) => {
        const { ok, status } = await fetch(`${outlets}/${host}`, { method: "DELETE" });
        if (!ok) throw new Error(`status ${String(status)}`);
      },
    },
  },
  observer: ({ id: node, incarnation, clock }) =>
    new ObserverLog({ node, incarnation, clock, sink: jsonLines((line) => process.stdout.write(line)) }),
});
