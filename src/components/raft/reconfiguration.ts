import type { NodeId } from "../../ports/node.ts";
import { changeGroup, countedOf, joinFrom, type GroupChange, type GroupConfig, type Member } from "./group-config.ts";

/**
 * Result of a change of the group. `refused`: nothing changed, with the reason. `unknown`: leadership was lost first.
 */
export type ChangeOutcome =
  | { readonly status: "committed"; readonly index: number }
  | { readonly status: "refused"; readonly reason: string }
  | { readonly status: "unknown" };

export interface ReconfigurationHost {
  /** The configuration in force, and where it stands in the log. */
  config(): GroupConfig;
  configIndex(): number;
  commitIndex(): number;
  /** Why no configuration may be appended now; `undefined` when one may. */
  refusal(): string | undefined;
  append(config: GroupConfig): void;
  /** The disk a member answers from; `undefined` while it has not answered. */
  diskOf(id: NodeId): string | undefined;
  /** Grows whenever {@link ReconfigurationHost.diskOf} may give something else than before. */
  diskChanges(): number;
  /** True if exactly this member answers and has all committed entries. */
  isCaughtUp(member: Member): boolean;
  /** True if this node is a voter. */
  isVoter(): boolean;
  stepDown(reason: string): void;
}

/**
 * Changes the group in single committed steps (§6, joint consensus).
 *
 * The configuration in force contains everything that remains to be done, so any later leader can continue. A joint
 * configuration ends once it is committed. A learner that should vote becomes a voter after it has caught up. A
 * member that answers from another disk becomes a new learner, because its promises are lost.
 */
export class Reconfiguration {
  readonly #host: ReconfigurationHost;
  #done: ((outcome: ChangeOutcome) => void) | undefined;
  /** The configuration that wanted nothing when it was looked at last, and the disk changes then. */
  #settled: GroupConfig | undefined;
  #settledAt = -1;

  constructor(host: ReconfigurationHost) {
    this.#host = host;
  }

  /** @param done  Called once; `committed` when the last step of the change is, promotions of learners not awaited. */
  request(change: GroupChange, done: (outcome: ChangeOutcome) => void): void {
    const reason = this.#isPending ? "another change is under way" : this.#host.refusal();
    const next = reason ?? changeGroup(this.#host.config(), change);
    if (typeof next === "string") {
      done({ status: "refused", reason: next });
      return;
    }
    this.#done = done;
    this.#host.append(next);
  }

  /** Takes the next step, if one is due. Called whenever something a step waits for may have come. */
  advance(): void {
    if (this.#host.configIndex() > this.#host.commitIndex()) return;
    const config = this.#host.config();
    // Asked several times for every answer, and nearly never is anything wanted.
    if (config === this.#settled && this.#settledAt === this.#host.diskChanges() && this.#done === undefined) return;
    if (config.old.length > 0) {
      if (this.#host.refusal() === undefined) this.#host.append({ members: config.members, old: [] });
      return;
    }
    const done = this.#done;
    this.#done = undefined;
    done?.({ status: "committed", index: this.#host.configIndex() });
    if (!this.#host.isVoter()) this.#host.stepDown("removed from the group");
    else this.#correct(config);
  }

  /** The leadership ends. */
  close(): void {
    const done = this.#done;
    this.#done = undefined;
    done?.({ status: "unknown" });
  }

  get #isPending(): boolean {
    return this.#host.configIndex() > this.#host.commitIndex() || this.#host.config().old.length > 0;
  }

  /** Corrects a settled configuration: replaces members with lost disks, and promotes learners that should vote. */
  #correct(config: GroupConfig): void {
    if (!this.#isAnythingWanted(config)) {
      this.#settled = config;
      this.#settledAt = this.#host.diskChanges();
      return;
    }
    const strays = config.members.filter((member) => this.#isStray(member));
    const ready = config.members.filter((member) => member.becomes !== "" && this.#host.isCaughtUp(member));
    if ((strays.length === 0 && ready.length === 0) || this.#host.refusal() !== undefined) return;
    const members = config.members.map((member) => {
      // One thing at a time: a stray is made a learner first.
      if (strays.includes(member)) return relearn(member, this.#host.diskOf(member.id) as string);
      return strays.length === 0 && ready.includes(member) ? promote(member) : member;
    });
    const next = joinFrom(config, members);
    // Without any voter left, the group must wait for an operator.
    if (countedOf(next).some(({ kind, weight }) => kind === "voter" && weight > 0)) this.#host.append(next);
  }

  #isAnythingWanted({ members }: GroupConfig): boolean {
    for (const member of members) if (member.becomes !== "" || this.#isStray(member)) return true;
    return false;
  }

  #isStray(member: Member): boolean {
    const disk = this.#host.diskOf(member.id);
    return disk !== undefined && disk !== member.disk;
  }
}

/** A member of the same name with an empty memory: it counts for nothing before it has learned everything again. */
function relearn(member: Member, disk: string): Member {
  const becomes = member.kind === "learner" ? member.becomes : member.kind;
  return { ...member, disk, kind: "learner", becomes };
}

function promote(member: Member): Member {
  return { ...member, kind: member.becomes === "" ? member.kind : member.becomes, becomes: "" };
}
