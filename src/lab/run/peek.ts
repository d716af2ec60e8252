import { outsideNodes } from "../../sim/node/patches/sandbox.ts";
import { ProcessShims } from "../../sim/node/api/shims.ts";
import { SimWorld } from "../../sim/world.ts";
import { hostedProgram } from "../../sim/node/loader/start-process.ts";
import { Kernel } from "../../sim/kernel/kernel.ts";
import { Rng } from "../../sim/kernel/rng.ts";
import { TraceWriter } from "../../trace/trace-writer.ts";

/** Virtual time in which a file must have said what it is, µs. */
const LOOK_US = 1_000_000;

/**
 * Returns the default export of a code file, which may be a scenario or a user's server. It runs on a simulated node,
 * so it cannot reach this machine.
 *
 * @returns `undefined` if there is none, or if the file fails.
 */
export async function peekAtExport(file: string): Promise<unknown> {
  let seen: unknown;
  const program = hostedProgram({
    file,
    name: "file",
    start: (exports: unknown) => {
      seen = (Object(exports) as { readonly default?: unknown }).default ?? exports;
    },
  });
  const kernel = new Kernel({ trace: new TraceWriter({ keep: false }) });
  const cluster = new SimWorld({
    kernel,
    rng: new Rng("1"),
    nodes: [{ id: "n1", role: "node", program, config: {}, peers: [] }],
    network: { latency: { constant: 1_000 }, lossPpm: 0, duplicatePpm: 0, reorderPpm: 0, reorderBy: 0 },
    disk: { opLatency: { constant: 20 }, syncLatency: { constant: 1_000 }, loseUnsynced: true },
    shims: (env) => new ProcessShims(env, outsideNodes),
  });
  cluster.startAll();
  try {
    await kernel.run(LOOK_US);
  } catch {
    // An error here proves nothing: running the file as a program reports its errors.
  } finally {
    cluster.close();
  }
  return seen;
}
