import { config, GROUP_SESSION_MS, logger } from "../common/config.ts";
import { LogError, type Assignment } from "../common/protocol.ts";
import type { Store } from "./store.ts";

export type Groups = Record<string, { owner: string | null; committed: number }[]>;

/** Cooperative rebalancing: a partition moves only once its owner has let go of it, or its session has ended. */
export class GroupCoordinator {
  readonly #store: Store<Groups>;
  readonly #sessions = new Map<string, { group: string; seenAt: number }>();

  constructor(store: Store<Groups>) {
    this.#store = store;
    for (const [group, slots] of Object.entries(store.value)) {
      for (const { owner } of slots) if (owner) this.#sessions.set(owner, { group, seenAt: performance.now() });
    }
  }

  heartbeat(group: string, member: string, holding: number[]): Promise<Assignment> {
    this.#sessions.set(member, { group, seenAt: performance.now() });
    return this.#store.update((groups) => {
      for (const [id, { seenAt }] of this.#sessions)
        if (performance.now() - seenAt > GROUP_SESSION_MS) this.#sessions.delete(id);
      const members = [...this.#sessions]
        .filter(([, session]) => session.group === group)
        .map(([id]) => id)
        .sort();
      const slots = (groups[group] ??= Array.from({ length: config.PARTITIONS }, () => ({
        owner: null,
        committed: 0,
      })));
      const partitions: Assignment["partitions"] = [];
      for (const [id, slot] of slots.entries()) {
        const target = members[id % members.length];
        const released = slot.owner === member && !holding.includes(id);
        if (slot.owner !== target && (released || !members.includes(slot.owner!))) {
          logger.info({ group, partition: id, from: slot.owner, to: target }, "partition reassigned");
          slot.owner = target;
        }
        if (slot.owner === member && target === member) partitions.push({ id, committed: slot.committed });
      }
      return { partitions };
    });
  }

  commit(group: string, member: string, partition: number, offset: number): Promise<{ committed: number }> {
    return this.#store.update((groups) => {
      const slot = groups[group]?.[partition];
      if (slot?.owner !== member) throw new LogError("FENCED");
      slot.committed = Math.max(slot.committed, offset);
      return { committed: slot.committed };
    });
  }
}
