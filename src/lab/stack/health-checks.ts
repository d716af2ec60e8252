// Repeats the command of `ready: { exec }` on a node until it succeeds. Docker goes on after that, but does nothing about a failure.
import { formatCommand, runOnNode } from "../../sim/process/exec.ts";
import type { SimWorld } from "../../sim/world.ts";
import { CHECK_TIMEOUT, type HealthCheck } from "../scenario/ready-schema.ts";

export class HealthChecks {
  readonly #world: SimWorld;
  /** The description of the last attempt of each node. */
  readonly #failures = new Map<string, string>();

  constructor(world: SimWorld) {
    this.#world = world;
  }

  /** Checks the process that the node has just started, until that is healthy or has ended. */
  begin(id: string, check: HealthCheck, onHealthy: () => void): void {
    const world = this.#world;
    const node = world.node(id);
    const { incarnation } = node;
    const isRunning = (): boolean => node.incarnation === incarnation && node.state !== "down";
    const attempt = (): void => {
      if (!isRunning()) return;
      runOnNode(
        world,
        id,
        { command: check.exec, timeout: check.timeout ?? CHECK_TIMEOUT, isQuiet: true },
        (result) => {
          if (!isRunning()) return;
          if (result.code === 0) return onHealthy();
          this.#failures.set(id, result.description);
          world.at(world.kernel.now + check.every, attempt);
        },
      );
    };
    world.at(world.kernel.now + check.every, attempt);
  }

  /** Continues "it was never ready:". */
  describe(id: string, { exec }: HealthCheck): string {
    const failure = this.#failures.get(id) ?? "had not ended once.";
    return `its health check, ${formatCommand(exec)}, ${failure.replace(/Its last lines?:/, "That printed").replace(/"$/, '".')}`;
  }
}
