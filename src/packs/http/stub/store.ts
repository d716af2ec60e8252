// The effects at a stub as a store. Requests that only read are none, and those with one idempotency key are one.
import type { Store, StoreDump, StoredItem } from "../../../lab/pack/store.ts";
import type { Ledger } from "./ledger.ts";

interface StubDump extends StoreDump {
  readonly ledger: Ledger;
}

/** Above the marked ids of databases. */
const FIRST_MARK = 90_000_000;
const MARK_DISTANCE = 10_000;

/** @param routes  Names of the stub's routes. */
export function openStubStore(ledger: Ledger, routes: readonly string[]): Store<StubDump> {
  const findMark = (route: string): number => FIRST_MARK + MARK_DISTANCE * routes.indexOf(route);
  return {
    holds: "effects",
    dump() {
      const places = new Map<string, Map<string, StoredItem>>();
      for (const [i, received] of ledger.effects.entries()) {
        const { route, effect } = received;
        if (effect === undefined) continue;
        const items = places.get(route) ?? new Map<string, StoredItem>();
        const id = effect.idempotencyKey ?? `#${i}`;
        if (!items.has(id)) places.set(route, items.set(id, { key: null, value: effect.content }));
      }
      const issuedIds = [...ledger.counts].flatMap(([route, count]) =>
        Array.from({ length: Math.max(0, count - findMark(route)) }, (_, i) => `${findMark(route) + i + 1}`),
      );
      const { counts, answers, effects } = ledger;
      return {
        places,
        issuedIds,
        ledger: { counts: new Map(counts), answers: new Map(answers), effects: [...effects] },
      };
    },
    restore({ ledger: wanted }) {
      refill(ledger.counts, wanted.counts);
      refill(ledger.answers, wanted.answers);
      ledger.effects.length = 0;
      for (const effect of wanted.effects) ledger.effects.push(effect);
      return true;
    },
    markIds() {
      for (const route of routes) ledger.counts.set(route, findMark(route));
    },
  };
}

function refill<Value>(map: Map<string, Value>, from: ReadonlyMap<string, Value>): void {
  map.clear();
  for (const [key, value] of from) map.set(key, value);
}
