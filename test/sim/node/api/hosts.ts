import { ProcessShims } from "../../../../src/sim/node/api/shims.ts";
import { outsideNodes } from "../../../../src/sim/node/patches/sandbox.ts";
import { TestWorld, type Body, type WorldOptions } from "../../world.ts";

/** A cluster whose nodes have Node's API, as programs of users do. */
export function hostedWorld(bodies: Readonly<Record<string, Body>>, options: WorldOptions = {}): TestWorld {
  const shims = (env: ConstructorParameters<typeof ProcessShims>[0]): ProcessShims =>
    new ProcessShims(env, outsideNodes);
  return new TestWorld(bodies, { ...options, cluster: { shims, ...options.cluster } });
}
