// The operator of one group. Each start of a node boots only its machine, and this class decides when and how the program begins.
//
// An example. Three members of Galera, with `init`, `first`, `setup` and `operator.recover`:
//
//   0 s    all machines boot, and `init` creates the data folder on each
//   4 s    g1 starts with the arguments of `first`; g2 starts when g1 is ready, and g3 when g2 is
//   20 s   `setup` runs on g1. The group is *founded*, and the clients begin
//   25 s   g2 is killed. It starts again with the plain command, since the others run
//   30 s   all lose power. When all are back, `recovery.ts` chooses the one that starts first
import { isStart } from "../../../trace/process-ends.ts";
import type { StateRecord } from "../../../trace/record.ts";
import { Group, type GroupHost, type GroupPlan } from "./group.ts";
import { MemberChanges, type ChangeHost } from "./member-changes.ts";
import { Recovery } from "./recovery.ts";

export interface OperatorHost extends Omit<GroupHost, "onReady">, Omit<ChangeHost, "isFounded"> {
  /** Lets the nodes start that wait for this one. */
  markReady(id: string): void;
  /** A sentence on a node that was never ready. */
  describeUnready(id: string): string;
}

export class GroupOperator {
  readonly group: Group;
  readonly changes: MemberChanges;
  readonly #host: OperatorHost;
  readonly #recovery: Recovery | undefined;
  /** The nodes whose `init` has begun on their disk, and has not ended. */
  readonly #unprepared = new Set<string>();
  readonly #everReady = new Set<string>();
  #stage: "starting" | "setup" | "founded" = "starting";

  constructor(plan: GroupPlan, host: OperatorHost) {
    this.#host = host;
    this.group = new Group(plan, { ...host, onReady: (id) => this.onReady(id) });
    this.changes = new MemberChanges(this.group, { ...host, isFounded: () => this.isFounded });
    const recover = plan.operator?.recover;
    this.#recovery = recover && new Recovery(this.group, recover, () => this.#releaseDue());
    for (const id of plan.ids) host.world.node(id).holdsProgram = plan.isHeld;
    this.changes.markSpares();
  }

  get isFounded(): boolean {
    return this.#stage === "founded";
  }

  /** Takes a record of a process, and acts in a later event. */
  onProcess(record: StateRecord): void {
    const { group } = this;
    const { node: id } = record;
    if (isStart(record) && !group.plan.isHeld) group.release(id);
    else if (isStart(record)) {
      group.setPhase(id, "preparing");
      group.after(0, () => this.#prepare(id, Number(record.fields["incarnation"])));
    } else if (record.value === "down") {
      group.setPhase(id, "down");
      this.#recovery?.onDown();
      group.after(0, () => {
        // An installer cannot go on from half of its work.
        if (this.#unprepared.has(id) && group.world.node(id).state === "down") group.world.node(id).disk.wipe();
        this.#releaseDue();
      });
    }
  }

  /** Takes the sign that a node is ready, and acts in a later event. A command of `init` may give that sign too. */
  onReady(id: string): void {
    const { group } = this;
    if (group.findPhase(id) !== "starting") return;
    group.setPhase(id, "ready");
    this.#everReady.add(id);
    group.after(0, () => {
      if (group.plan.setup === undefined) this.#host.markReady(id);
      this.changes.onReady(id);
      this.#releaseDue();
      if (this.#stage === "starting" && group.plan.firstIds.every((one) => this.#everReady.has(one))) this.#setUp();
    });
  }

  /** The reason why the group is not founded. */
  describeUnfounded(): string {
    const { group } = this;
    const { label, firstIds } = group.plan;
    const late = firstIds.filter((id) => !this.#everReady.has(id));
    const blocking = late.find((id) => group.findPhase(id) !== "held");
    if (blocking === undefined || group.findPhase(blocking) === "preparing")
      return `The run ended during the set-up of ${label}.`;
    return `${label} was never set up, because ${blocking} was never ready: ${this.#host.describeUnready(blocking)}`;
  }

  #prepare(id: string, incarnation: number): void {
    const { group } = this;
    const node = group.world.node(id);
    if (node.incarnation !== incarnation || node.state === "down" || node.isInRescue) return;
    const needsInit = node.running?.access?.isDiskNew === true || this.#unprepared.has(id);
    const commands = needsInit ? (group.plan.init ?? []) : [];
    if (commands.length > 0) this.#unprepared.add(id);
    group.runAll(id, { key: "init", commands, onInterrupted: () => undefined }, () => {
      if (node.incarnation !== incarnation || node.state === "down") return;
      // A real machine is installed long before its first fault.
      if (this.#unprepared.delete(id)) group.world.writeBack([id]);
      group.setPhase(id, "held");
      this.#releaseDue();
    });
  }

  /** Lets each held program begin whose turn has come. */
  #releaseDue(): void {
    const { group } = this;
    const { ids, firstIds, first, operator } = group.plan;
    const hasFounder = this.#everReady.has(ids[0] as string);
    if (hasFounder && this.#recovery?.advance() === true) return;
    for (const [i, id] of ids.entries()) {
      if (group.findPhase(id) !== "held") continue;
      const isEarly = first !== undefined && firstIds.slice(0, i).some((one) => !this.#everReady.has(one));
      if (isEarly) continue;
      if (this.changes.hasJoined(id)) group.release(id, operator?.join);
      else group.release(id, i === 0 && !hasFounder ? first : undefined);
    }
  }

  #setUp(): void {
    const { group } = this;
    const { firstIds, setup = [] } = group.plan;
    this.#stage = "setup";
    group.runAll(firstIds[0] as string, { key: "setup", commands: setup }, () => {
      this.#stage = "founded";
      for (const id of firstIds) this.#host.markReady(id);
    });
  }
}
