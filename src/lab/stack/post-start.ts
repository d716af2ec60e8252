// Runs the commands of `postStart`. Compose runs them when it starts a container itself, and not when Docker restarts one.
import { formatCommand, runOnNode } from "../../sim/process/exec.ts";
import type { SimWorld } from "../../sim/world.ts";
import { isStart } from "../../trace/process-ends.ts";
import type { StateRecord } from "../../trace/record.ts";
import type { Hook } from "../scenario/image-schema.ts";

export class PostStart {
  /** The reason why the run is not decided, once a command has failed. */
  failure: string | undefined;
  readonly #world: SimWorld;
  readonly #hooks: ReadonlyMap<string, readonly Hook[]>;
  /** The nodes whose commands are still to succeed, each with the work that waits for them. */
  readonly #due = new Map<string, (() => void) | undefined>();

  constructor(world: SimWorld, hooks: ReadonlyMap<string, readonly Hook[]>) {
    this.#world = world;
    this.#hooks = hooks;
    for (const id of hooks.keys()) this.#due.set(id, undefined);
  }

  onProcess(record: StateRecord): void {
    const { node: id, time, value, fields } = record;
    const hooks = this.#hooks.get(id);
    if (hooks === undefined) return;
    if (value === "down" && (this.#due.has(id) || fields["reason"] === "stop")) this.#due.set(id, undefined);
    if (!isStart(record)) return;
    const node = this.#world.node(id);
    const { incarnation } = node;
    this.#world.at(time, () => {
      if (node.incarnation !== incarnation) return;
      if (node.running?.access?.isDiskNew === true && !this.#due.has(id)) this.#due.set(id, undefined);
      if (this.#due.has(id)) this.#run(id, hooks);
    });
  }

  /** Does the work when the commands of a node have succeeded. It is dropped if the node goes down first. */
  whenDone(id: string, work: () => void): void {
    if (this.#due.has(id)) this.#due.set(id, work);
    else work();
  }

  #run(id: string, [hook, ...rest]: readonly Hook[]): void {
    if (hook === undefined) {
      const work = this.#due.get(id);
      this.#due.delete(id);
      return work?.();
    }
    const { exec: command, ...options } = hook;
    runOnNode(this.#world, id, { command, ...options }, ({ outcome, code, description }) => {
      if (code === 0) return this.#run(id, rest);
      // A fault has ended the node, whose next start repeats the commands.
      if (outcome === "interrupted" || outcome === "not-started") return;
      this.failure ??= `A command after the start of ${id} failed: ${formatCommand(command)} ${description}`;
      this.#world.kernel.stop();
    });
  }
}
