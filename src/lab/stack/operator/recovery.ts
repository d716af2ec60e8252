// The start of a group after all of it was down. Such a cluster does not form by itself: its operator finds the member with the latest
// data, starts that one as a new cluster, and lets the others join it.
import { formatCommand, type ExecResult } from "../../../sim/process/exec.ts";
import type { Word } from "../../../ports/exec.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Group, GroupPlan } from "./group.ts";

/** A first member that is not ready after this time may be waiting for the others. */
const PATIENCE: Micros = 30_000_000;

type RecoveryPlan = NonNullable<NonNullable<GroupPlan["operator"]>["recover"]>;

/** One attempt. A node that goes down before the first member runs ends it, and the next one begins again. */
interface Attempt {
  first?: string;
}

export class Recovery {
  readonly #group: Group;
  readonly #plan: RecoveryPlan;
  readonly #onEnd: () => void;
  #attempt: Attempt | undefined;

  /** @param onEnd  Called when the held members may start. */
  constructor(group: Group, plan: RecoveryPlan, onEnd: () => void) {
    this.#group = group;
    this.#plan = plan;
    this.#onEnd = onEnd;
  }

  /** Begins if that is due. @returns true while the members must stay held. */
  advance(): boolean {
    const group = this.#group;
    const first = this.#attempt?.first;
    if (first !== undefined && group.findPhase(first) !== "starting") this.#attempt = undefined;
    if (this.#attempt !== undefined) return true;
    if (group.members.some((id) => group.isRunning(id))) return false;
    // Any member may have the latest data, so all must be back.
    const members = group.members.filter((id) => group.world.node(id).standing === "member");
    if (members.every((id) => group.findPhase(id) === "held")) this.#rank(members, (this.#attempt = {}));
    return true;
  }

  onDown(): void {
    if (this.#attempt?.first === undefined) this.#attempt = undefined;
  }

  #rank(members: readonly string[], attempt: Attempt): void {
    const { rank: command } = this.#plan;
    if (command === undefined) return this.#start(members[0] as string, attempt);
    const ranks = new Map<string, number>();
    for (const id of members)
      this.#group.run(id, { command }, (result) => {
        const rank = this.#attempt === attempt ? this.#readRank(id, command, result) : undefined;
        if (rank === undefined || ranks.set(id, rank).size < members.length) return;
        const highest = Math.max(...ranks.values());
        this.#start(members.find((one) => ranks.get(one) === highest) as string, attempt);
      });
  }

  #readRank(
    id: string,
    command: readonly Word[],
    { outcome, code, lines, description }: ExecResult,
  ): number | undefined {
    if (outcome === "interrupted") return undefined;
    const last = lines.findLast((line) => line.trim() !== "") ?? "";
    const number = /-?\d+(?=\s*$)/.exec(last)?.[0];
    if (code === 0 && number !== undefined) return Number(number);
    const group = this.#group;
    const fail = (): void =>
      group.fail(
        `operator.recover.rank of ${group.plan.label} gave no number at the end of its output: on ${id}, ${formatCommand(command)} ${description}`,
      );
    // No member may start first now. If the fault has damaged this one's files, its own start shows that.
    group.release(id);
    group.world.node(id).awaitEnd(fail);
    group.after(PATIENCE, fail);
    return undefined;
  }

  #start(first: string, attempt: Attempt): void {
    const group = this.#group;
    const { exec } = this.#plan;
    const steps = { key: "operator.recover", commands: exec ? [exec] : [], onInterrupted: () => undefined };
    group.runAll(first, steps, () => {
      if (this.#attempt !== attempt) return;
      attempt.first = first;
      group.world.trace.point(1, first, "operator.recover", {});
      group.release(first, this.#plan);
      group.after(PATIENCE, () => {
        if (this.#attempt !== attempt) return;
        this.#attempt = undefined;
        this.#onEnd();
      });
    });
  }
}
