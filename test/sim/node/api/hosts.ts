import { outsideNodes } from "../../../../src/sim/node/patches/calls.ts";
import { ProcessStandIns } from "../../../../src/sim/node/api/shims.ts";
import { TestWorld, type Body, type WorldOptions } from "../../world.ts";

/** A cluster whose nodes have the runtime's API, as programs of users do. */
export function hostedWorld(bodies: Readonly<Record<string, Body>>, options: WorldOptions = {}): TestWorld {
  const standIns = (env: ConstructorParameters<typeof ProcessStandIns>[0]): ProcessStandIns =>
    new ProcessStandIns(env, outsideNodes);
  return new TestWorld(bodies, { ...options, cluster: { standIns, ...options.cluster } });
}
