import { join } from "node:path";
import { scheduleFaults } from "../../../src/sim/faults/schedule.ts";
import { ProcessShims } from "../../../src/sim/node/api/shims.ts";
import { hostedProgram } from "../../../src/sim/node/loader/start-process.ts";
import { outsideNodes } from "../../../src/sim/node/patches/sandbox.ts";
import type { NodeEnv } from "../../../src/ports/node.ts";
import { EPOCH_MS } from "../../../src/text/units.ts";
import { faultSchema } from "../../sim/faults/built-in.ts";
import { TestWorld } from "../../sim/world.ts";
import type { Outage } from "./patterns.ts";

/** The medians that `client.mjs` prints. */
export type Styles = Record<"all" | "calls" | "heartbeats" | "uploads", { recoveryMs: number; answers: number }>;

/** Runs the two programs of `relay.py` on simulated machines, with the same latency. */
export async function simulate(outages: readonly Outage[], seed = "1"): Promise<Styles> {
  const variables = { HOST: "server", ORIGIN_MS: String(EPOCH_MS), HEAL_MS: String(outages.at(-1)?.toMs) };
  const run = (name: string) => (env: NodeEnv) =>
    hostedProgram({ file: join(import.meta.dirname, `${name}.mjs`), name, env: variables }).start(env, {});
  const world = new TestWorld(
    { server: run("server"), client: run("client") },
    {
      seed,
      network: { latency: { logNormal: { median: 2_000, p99: 12_000 } } },
      cluster: { shims: (env) => new ProcessShims(env, outsideNodes) },
    },
  );
  const faults = outages.map(({ fromMs, toMs, lossPercent }) => {
    const fault =
      lossPercent === 100
        ? { kind: "partition", shape: "isolate", node: "server" }
        : { kind: "loss", links: "all", rate: `${lossPercent}%` };
    return faultSchema.parse({ ...fault, at: `${fromMs}ms`, for: `${toMs - fromMs}ms` });
  });
  scheduleFaults({ cluster: world.cluster, faults });
  let printed: Styles | undefined;
  world.cluster.trace.listen({
    triggers: ["point:stdout"],
    on: (record) => {
      if (record.kind === "point") printed = JSON.parse(String(record.fields["text"]));
    },
  });
  await world.run(300_000);
  if (printed === undefined) throw new Error("The client has not recovered.");
  return printed;
}
