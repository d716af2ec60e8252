import type { TraceRecord } from "../../trace/record.ts";

/** Something that should happen in at least one run of a sweep; where it never does, the sweep has not been where it should. */
export interface Probe {
  /** Short description of the event: `a leader was fenced`. */
  readonly name: string;
  /** Records that it reads: `kind`, `kind:name` or `kind:prefix*`. */
  readonly triggers: readonly string[];
  /** Watches one run. @returns whether it has happened with this record; `undefined` while it could not have. */
  watch(): (record: TraceRecord) => boolean | undefined;
}

/** A probe that a single record decides. */
export function onRecord(name: string, triggers: readonly string[], happens: (record: TraceRecord) => boolean): Probe {
  return { name, triggers, watch: () => happens };
}

/** A component that has a name claims its states with it: `breaker>ofd`. */
function triggersOf(key: string): string[] {
  return [`state:${key}`, `state:${key}>*`];
}

/** Defines an event for the coverage of a sweep: a node's state takes one of these values. */
export function onState(name: string, key: string, ...values: readonly [string, ...string[]]): Probe {
  return onRecord(name, triggersOf(key), (record) => record.kind === "state" && values.includes(record.value));
}

/** Defines an event for the coverage of a sweep: one node has all these states at the same moment. */
export function onStates(name: string, wanted: Readonly<Record<string, string>>): Probe {
  const keys = Object.keys(wanted);
  return {
    name,
    triggers: keys.flatMap(triggersOf),
    watch() {
      const held = new Map<string, Set<string>>();
      // A node whose program has no fence is not one that was never fenced.
      const known = new Set<string>();
      return (record) => {
        if (record.kind !== "state") return false;
        const own = held.get(record.node) ?? new Set();
        held.set(record.node, own);
        const key = record.key.split(">")[0] as string;
        known.add(key);
        if (record.value === wanted[key]) own.add(key);
        else own.delete(key);
        return known.size < keys.length ? undefined : own.size === keys.length;
      };
    },
  };
}
