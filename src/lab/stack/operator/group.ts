// One group as its operator sees it: the commands of its entry, and the state of its nodes.
import {
  enterMachine,
  formatCommand,
  runOnNode,
  type ExecOptions,
  type ExecResult,
} from "../../../sim/process/exec.ts";
import type { SimWorld } from "../../../sim/world.ts";
import type { StartChanges, Word } from "../../../ports/exec.ts";
import type { Micros } from "../../../trace/record.ts";
import type { OperatorKeys } from "../../scenario/operator-schema.ts";
import type { StartRule } from "../start-order.ts";

/** An installer may take long, and a command that waits for ever must still end the run soon. */
const SETUP_TIMEOUT: Micros = 120_000_000;

export interface GroupPlan extends OperatorKeys {
  readonly label: string;
  /** Its first members, and then its spares. */
  readonly ids: readonly string[];
  readonly firstIds: readonly string[];
  readonly ready: StartRule["ready"];
  /** False for nodes with `run`, whose program starts with its machine. */
  readonly isHeld: boolean;
}

/** `preparing` while `init` runs, `held` until the operator releases the program, and `starting` until that is ready. */
export type Phase = "down" | "preparing" | "held" | "starting" | "ready";

export interface GroupHost {
  readonly world: SimWorld;
  /** Ends the run as not decided. */
  fail(reason: string): void;
  onReady(id: string): void;
}

export class Group {
  readonly plan: GroupPlan;
  readonly world: SimWorld;
  readonly fail: GroupHost["fail"];
  readonly #host: GroupHost;
  readonly #phases = new Map<string, Phase>();

  constructor(plan: GroupPlan, host: GroupHost) {
    this.plan = plan;
    this.world = host.world;
    this.fail = (reason) => host.fail(reason);
    this.#host = host;
  }

  /** The members, with those in doubt. */
  get members(): string[] {
    return this.plan.ids.filter((id) => this.world.node(id).standing !== "spare");
  }

  findPhase(id: string): Phase {
    return this.#phases.get(id) ?? "down";
  }

  setPhase(id: string, phase: Phase): void {
    this.#phases.set(id, phase);
  }

  isRunning(id: string): boolean {
    return this.findPhase(id) === "starting" || this.findPhase(id) === "ready";
  }

  /** Lets the program of a held node begin. */
  release(id: string, { command, args, env }: StartChanges = {}): void {
    const { world, plan } = this;
    const { incarnation } = world.node(id);
    this.setPhase(id, "starting");
    const members = plan.ids.filter((one) => one === id || this.members.includes(one));
    if (plan.isHeld) enterMachine(world, id, (access) => access.release({ command, args, env, members }));
    if (typeof plan.ready === "object" && "after" in plan.ready)
      this.after(plan.ready.after, () => {
        if (world.node(id).incarnation === incarnation) this.#host.onReady(id);
      });
  }

  run(id: string, options: ExecOptions, onEnd: (result: ExecResult) => void): void {
    runOnNode(this.world, id, { ...options, members: this.members }, onEnd);
  }

  /**
   * Runs the commands of a key one after another. One that fails ends the run.
   *
   * @param steps.onInterrupted  Called in place of that, if the node has gone down.
   */
  runAll(
    id: string,
    steps: { key: string; commands: readonly (readonly Word[])[]; onInterrupted?: () => void },
    onDone: () => void,
  ): void {
    const [command, ...commands] = steps.commands;
    if (command === undefined) return onDone();
    this.run(id, { command, timeout: SETUP_TIMEOUT }, ({ outcome, code, description }) => {
      if (code === 0) this.runAll(id, { ...steps, commands }, onDone);
      else if (steps.onInterrupted && (outcome === "interrupted" || outcome === "not-started")) steps.onInterrupted();
      else
        this.fail(
          `A command in ${steps.key} of ${this.plan.label} failed: on ${id}, ${formatCommand(command)} ${description}`,
        );
    });
  }

  /** Schedules work of the operator, with the cause of this moment. */
  after(delay: Micros, work: () => void): void {
    const { trace, kernel } = this.world;
    const { cause } = trace;
    this.world.at(kernel.now + delay, () => {
      trace.cause = cause;
      work();
    });
  }
}
