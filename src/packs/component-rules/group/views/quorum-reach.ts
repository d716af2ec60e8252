import type { Micros } from "../../../../trace/record.ts";
import type { ClusterContext } from "../rule.ts";
import { type ConfigInForce, sideWithoutQuorum, type VoterSide } from "./config-view.ts";
import { CONFIGS, WORLD } from "./views.ts";

/** The quorum that each member reaches among the voters of its own configuration, with their weights. */
export class QuorumReach {
  readonly #world;
  readonly #configs;
  readonly #isWeighted: boolean;

  constructor({ views, cluster }: ClusterContext) {
    this.#world = views.of(WORLD);
    this.#configs = views.of(CONFIGS);
    this.#isWeighted = cluster.isWeighted;
  }

  isReached(member: number, now: Micros): boolean {
    if (this.#isPlain) return this.#world.reachesQuorum(member, now);
    const has = (voter: number): boolean => voter === member || (voter >= 0 && this.#world.reaches(member, voter));
    return sideWithoutQuorum(this.#configs.of(member), has) === undefined;
  }

  /**
   * The last moment at which a member had a quorum; `Infinity` if it is one by itself. A lease outlasts a change of the members, so an
   * earlier configuration counts up to its end.
   */
  last(member: number, now: Micros): Micros {
    if (this.#isPlain) return this.#world.lastQuorum(member, now);
    let last = this.#lastIn(this.#configs.of(member), member, now);
    for (const { config, time } of this.#configs.left(member))
      if (time > last) last = Math.max(last, Math.min(time, this.#lastIn(config, member, now)));
    return last;
  }

  /** The world counts the founding voters as it changes, which is faster in a large cluster. */
  get #isPlain(): boolean {
    return !this.#isWeighted && !this.#configs.hasChanged;
  }

  #lastIn({ voters, old }: ConfigInForce, member: number, now: Micros): Micros {
    const last = this.#lastOn(voters, member, now);
    return old === undefined ? last : Math.min(last, this.#lastOn(old, member, now));
  }

  #lastOn({ members, weights, total }: VoterSide, member: number, now: Micros): Micros {
    const lastReached = (voter: number): Micros => {
      if (voter === member) return Infinity;
      return voter < 0 ? 0 : this.#world.lastReached(member, voter, now);
    };
    const contacts = members.map((voter, place) => ({ time: lastReached(voter), weight: weights[place] as number }));
    let sum = 0;
    for (const { time, weight } of contacts.sort((one, other) => other.time - one.time)) {
      sum += weight;
      if (2 * sum > total) return time;
    }
    return 0;
  }
}
