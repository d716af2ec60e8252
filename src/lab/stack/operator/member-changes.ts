// Changes of membership in one group. A careful operator makes one at a time, and only while the cluster keeps its majority.
// `topology/membership.ts` has the standings through which a node goes.
import type { MemberChange } from "../../../sim/operator.ts";
import { formatCommand } from "../../../sim/process/exec.ts";
import type { Word } from "../../../ports/exec.ts";
import { MEMBERSHIP, type Standing } from "../../../topology/membership.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Group } from "./group.ts";
import { fillNode } from "./node-words.ts";
import { CHANGE_TIMEOUT } from "../../../sim/faults/process/membership.ts";
import { SECOND } from "../../../text/units.ts";

/** Time for one try of its command. The tools of etcd and Consul give up after 5 s by themselves. */
const TRY_TIMEOUT: Micros = 10 * SECOND;
const RETRY: Micros = SECOND / 2;
const POLL: Micros = SECOND / 10;
/** The exit codes of a shell for a program that it cannot run or find. */
const UNRUNNABLE = [126, 127];

export interface ChangeHost {
  /** True once the cluster is founded and set up. */
  isFounded(): boolean;
  keepsDown(id: string): boolean;
  /** A sentence with the last lines of a node's program. */
  quote(id: string): string;
  onChange(): void;
}

/** A change that is under way. */
interface Change extends MemberChange {
  readonly node: string;
  readonly deadline: Micros;
}

export class MemberChanges {
  readonly #group: Group;
  readonly #host: ChangeHost;
  /** The nodes that have come in by a join, and start with its arguments. */
  readonly #joined = new Set<string>();
  /** The joining node whose command has succeeded. */
  #added: string | undefined;
  /** By node: the last failure of the command of its change. */
  readonly #failures = new Map<string, string>();

  constructor(group: Group, host: ChangeHost) {
    this.#group = group;
    this.#host = host;
  }

  hasJoined(id: string): boolean {
    return this.#joined.has(id);
  }

  /** Call it before the first node starts. */
  markSpares(): void {
    const { ids, firstIds } = this.#group.plan;
    for (const id of ids) if (!firstIds.includes(id)) this.#setStanding(id, "spare");
  }

  begin(request: MemberChange): void {
    const group = this.#group;
    const deadline = this.#now + (request.timeout ?? CHANGE_TIMEOUT);
    const attempt = (): void => {
      const node = request.kind === "join" ? this.#findSpare() : request.node;
      const isSettled = group.members.every((id) => this.#findStanding(id) === "member");
      if (this.#now >= deadline || (isSettled && !this.#isPossible(request.kind, node))) return request.onEnd();
      if (!isSettled || node === undefined || !this.#isSafe(request.kind, node)) return group.after(POLL, attempt);
      request.onBegin();
      const change = { ...request, node, deadline };
      if (request.kind === "join") this.#join(change);
      else this.#leave(change);
    };
    attempt();
  }

  onReady(id: string): void {
    if (id !== this.#added) return;
    this.#added = undefined;
    this.#setStanding(id, "member");
  }

  /** One sentence for each change that has not ended. Call it at the end of the run. */
  describeOpen(): string[] {
    const inDoubt = this.#group.members.filter((id) => this.#findStanding(id) !== "member");
    return inDoubt.map((id) => {
      if (id === this.#added) return `${id} was never ready after its join. ${this.#host.quote(id)}`;
      const kind = this.#findStanding(id) === "joining" ? "join" : "leave";
      return this.#failures.get(id) ?? `The run ended during the ${kind} of ${id}.`;
    });
  }

  get #now(): Micros {
    return this.#group.world.kernel.now;
  }

  #findStanding(id: string): Standing {
    return this.#group.world.node(id).standing;
  }

  #setStanding(id: string, standing: Standing): void {
    const { world, plan } = this.#group;
    world.node(id).standing = standing;
    world.trace.state(1, id, MEMBERSHIP, standing, {});
    // The files of a new disk list the members at that time.
    for (const one of plan.ids)
      world.node(one).groupMembers = plan.ids.filter((other) => other === one || this.#findStanding(other) !== "spare");
    this.#host.onChange();
  }

  /** A name that the cluster has never seen comes before one that has left. */
  #findSpare(): string | undefined {
    const { world, plan } = this.#group;
    const spares = plan.ids.filter((id) => this.#findStanding(id) === "spare");
    return spares.find((id) => world.node(id).incarnation === 0) ?? spares[0];
  }

  #isPossible(kind: MemberChange["kind"], node: string | undefined): boolean {
    const { members, plan } = this.#group;
    if (node === undefined || kind === "join") return node !== undefined;
    return members.includes(node) && 2 * (members.length - 1) > plan.firstIds.length;
  }

  /** The members that run must be a majority both before and after the change, since its outcome may stay unknown. */
  #isSafe(kind: MemberChange["kind"], node: string): boolean {
    const { members } = this.#group;
    const running = this.#listRunning().filter((id) => id !== node);
    // A single member can only grow by relying on the new one.
    const needed = kind === "join" && members.length > 1 ? members.length + 1 : members.length;
    return this.#host.isFounded() && 2 * running.length > needed;
  }

  #listRunning(): string[] {
    const group = this.#group;
    const isUp = (id: string): boolean => group.world.node(id).state === "up" && group.findPhase(id) === "ready";
    return group.members.filter(isUp);
  }

  #join(change: Change): void {
    const group = this.#group;
    const { world } = group;
    const { node } = change;
    const join = group.plan.operator?.join;
    if (world.node(node).incarnation > 0) {
      world.crash(node);
      world.node(node).disk.wipe();
    }
    if (!group.plan.isHeld && !this.hasJoined(node)) world.node(node).upgrade({ args: join?.args, env: join?.env });
    this.#joined.add(node);
    this.#setStanding(node, "joining");
    let isStarted = false;
    const start = (): void => {
      if (!isStarted) this.#keepStarting(node, this.#now + 2 * CHANGE_TIMEOUT);
      isStarted = true;
    };
    if (join?.start === "before") start();
    this.#repeat(change, join?.exec, (hasSucceeded) => {
      // If the command had its effect after all, the cluster counts on this node.
      start();
      if (!hasSucceeded) return change.onEnd();
      this.#added = node;
      if (group.findPhase(node) === "ready") this.onReady(node);
      this.#awaitMember(change);
    });
  }

  /** A new member may give up when it cannot reach the cluster, so the operator starts it again until it has been ready. */
  #keepStarting(id: string, until: Micros): void {
    const group = this.#group;
    if (this.#findStanding(id) !== "joining") return;
    const node = group.world.node(id);
    if (node.state === "down" && !this.#host.keepsDown(id)) node.start(node.incarnation === 0 ? "start" : "restart");
    if (this.#now < until) group.after(SECOND, () => this.#keepStarting(id, until));
  }

  #awaitMember(change: Change): void {
    const { node, deadline } = change;
    if (this.#findStanding(node) !== "joining") return change.onEnd();
    if (this.#now < deadline) return this.#group.after(POLL, () => this.#awaitMember(change));
    change.onEnd();
  }

  #leave(change: Change): void {
    const group = this.#group;
    const { world } = group;
    const { node, returnsAfter } = change;
    this.#setStanding(node, "leaving");
    this.#repeat(change, group.plan.operator?.leave?.exec, (hasSucceeded) => {
      if (hasSucceeded) {
        this.#setStanding(node, "spare");
        world.kill(node);
      }
      if (!hasSucceeded || returnsAfter === undefined) return change.onEnd();
      group.after(returnsAfter, () => {
        if (this.#findStanding(node) === "spare" && !this.#host.keepsDown(node)) world.restart(node);
        change.onEnd();
      });
    });
  }

  /** Tries a command on one member after another, until it succeeds or the time is over. */
  #repeat(change: Change, written: readonly Word[] | undefined, onEnd: (hasSucceeded: boolean) => void): void {
    if (written === undefined) return onEnd(true);
    const group = this.#group;
    this.#failures.delete(change.node);
    const machines = group.world.nodes.map(({ id }) => id);
    const command = fillNode(written, { node: change.node, group: group.plan.ids, machines });
    const attempt = (number: number): void => {
      const running = this.#listRunning();
      const others = running.filter((id) => id !== change.node);
      const via = number === 0 && running.includes(change.via ?? "") ? change.via : others[number % others.length];
      const retry = (): void =>
        this.#now < change.deadline ? group.after(RETRY, () => attempt(number + 1)) : onEnd(false);
      if (via === undefined) return retry();
      group.run(via, { command, timeout: TRY_TIMEOUT }, ({ code, description }) => {
        if (code === 0) return onEnd(true);
        const failure = `operator.${change.kind} of ${group.plan.label} never succeeded: on ${via}, ${formatCommand(command)} ${description}`;
        this.#failures.set(change.node, failure);
        if (UNRUNNABLE.includes(code)) group.fail(failure);
        else retry();
      });
    };
    attempt(0);
  }
}
