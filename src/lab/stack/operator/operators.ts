// The operators of all groups that have set-up or operations. This class joins them to the run.
import type { MemberChange, Operator } from "../../../sim/operator.ts";
import type { SimWorld } from "../../../sim/world.ts";
import type { TraceListener } from "../../../trace/listeners.ts";
import { isProcessRecord } from "../../../trace/process-ends.ts";
import type { TraceRecord } from "../../../trace/record.ts";
import type { GroupPlan } from "./group.ts";
import { GroupOperator, type OperatorHost } from "./group-operator.ts";

export interface OperatorsOptions extends Pick<OperatorHost, "markReady" | "describeUnready" | "keepsDown" | "quote"> {
  readonly world: SimWorld;
  readonly groups: readonly GroupPlan[];
  /** The clients that follow the members of a group. */
  readonly clients: readonly string[];
}

export class Operators implements Operator, TraceListener {
  readonly triggers = ["state:process"];
  readonly #world: SimWorld;
  readonly #clients: readonly string[];
  readonly #all: readonly GroupOperator[];
  #failure: string | undefined;
  #isSettled = false;

  constructor({ groups, clients, ...host }: OperatorsOptions) {
    const { world } = host;
    this.#world = world;
    this.#clients = clients;
    let isConstructed = false;
    const own = {
      fail: (reason: string): void => {
        this.#failure ??= reason;
        world.kernel.stop();
      },
      onChange: (): void => (isConstructed ? this.#informClients() : undefined),
    };
    this.#all = groups.map((plan) => new GroupOperator(plan, { ...host, ...own }));
    isConstructed = true;
    world.operator = this;
  }

  /** True once every group has started and is set up. */
  get areFounded(): boolean {
    return this.#all.every(({ isFounded }) => isFounded);
  }

  on(record: TraceRecord): void {
    if (isProcessRecord(record)) this.#find(record.node)?.onProcess(record);
  }

  onReady(id: string): void {
    this.#find(id)?.onReady(id);
  }

  change(change: MemberChange): void {
    const named = change.node ?? change.via;
    const able = this.#all.filter(({ group }) => group.plan.operator?.[change.kind] !== undefined);
    const operator = able.find(({ group }) => named === undefined || group.plan.ids.includes(named));
    this.#world.at(this.#world.kernel.now, () => (operator ? operator.changes.begin(change) : change.onEnd()));
  }

  /** The faults are over. Removed nodes that have returned are stopped, and the final reads go only to certain members. */
  settle(): void {
    this.#isSettled = true;
    for (const { group } of this.#all)
      for (const id of group.plan.ids) if (!group.members.includes(id)) this.#world.kill(id);
    if (this.#world.nodes.some(({ standing }) => standing !== "member")) this.#informClients();
  }

  /** Reasons why the run is not decided, a sentence each. */
  describeUnfinished(): string[] {
    if (this.#failure !== undefined) return [this.#failure];
    const hasBegun = ({ group }: GroupOperator): boolean =>
      this.#world.node(group.plan.ids[0] as string).incarnation > 0;
    const unfounded = this.#all.filter((operator) => !operator.isFounded && hasBegun(operator));
    return [
      ...unfounded.map((operator) => operator.describeUnfounded()),
      ...this.#all.flatMap(({ changes }) => changes.describeOpen()),
    ];
  }

  #find(id: string): GroupOperator | undefined {
    return this.#all.find(({ group }) => group.plan.ids.includes(id));
  }

  #informClients(): void {
    const serves = (id: string): boolean => {
      const { standing } = this.#world.node(id);
      return standing === "member" || (standing === "leaving" && !this.#isSettled);
    };
    const groups = this.#all.map(({ group: { plan } }) => ({ ids: plan.ids, members: plan.ids.filter(serves) }));
    for (const id of this.#clients) this.#world.node(id).control({ type: "workload.members", groups }, true);
  }
}
