import type { FaultText } from "../../../../../src/sim/faults/registry.ts";
import { scheduleFaults } from "../../../../../src/sim/faults/schedule.ts";
import type { Shims } from "../../../../../src/sim/node/patches/calls.ts";
import { ProcessShims } from "../../../../../src/sim/node/api/shims.ts";
import { outsideNodes } from "../../../../../src/sim/node/patches/sandbox.ts";
import { TestWorld, type WorldOptions } from "../../../world.ts";
import { faultSchema } from "../../../faults/built-in.ts";

/** Notes what happens at a node, with the virtual time in ms. */
export type Note = (what: string) => void;

/** A cluster whose nodes run code that is written for Node.js alone. */
export class NetWorld extends TestWorld {
  readonly log: string[] = [];

  constructor(
    programs: Readonly<Record<string, (note: Note) => void>>,
    { faults = [], ...options }: WorldOptions & { readonly faults?: readonly FaultText[] } = {},
  ) {
    const log: string[] = [];
    const bodies = Object.entries(programs).map(([id, program]) => [
      id,
      (): void => {
        program((what) => log.push(`${String(this.kernel.now / 1_000)} ${id} ${what}`));
      },
    ]);
    super(Object.fromEntries(bodies) as Record<string, () => void>, {
      ...options,
      cluster: { shims: (env): Shims => new ProcessShims(env, outsideNodes), ...options.cluster },
    });
    this.log = log;
    scheduleFaults({ cluster: this.cluster, faults: faults.map((fault) => faultSchema.parse(fault)) });
  }
}
