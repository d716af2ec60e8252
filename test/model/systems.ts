import { join } from "node:path";

const STORES = join(import.meta.dirname, "systems.mjs");
const TAKEOVER = join(import.meta.dirname, "../verdicts/metamorphic/programs/takeover.mjs");
const NOTES = [{ request: "POST /notes/{key}", json: { note: "note {n}" } }, { request: "GET /notes/{key}" }];

const createLoad = (steps: object[]) => [
  { kind: "http", target: "http://n", clients: 3, rate: "6/s", until: "14s", steps },
];

function createStore(DESIGN: string, isBroken: boolean, others: object[] = []) {
  const env = { ID: "{id}", ...(others.length === 0 && { PEERS: "{peers}" }), DESIGN, BUG: isBroken ? "yes" : "no" };
  return { name: DESIGN, nodes: [...others, { name: "n", count: 3, run: STORES, env }], workload: createLoad(NOTES) };
}

/** Four designs. Each has its writers, and the rule that its mistake breaks. */
export const SYSTEMS = {
  leader: {
    writers: "one",
    rules: ["no-split-brain"],
    create(isBroken: boolean) {
      const env = { ID: "{id}", SECOND: "n2", SCALE: "1", BUG: isBroken ? "keeps-leading" : "" };
      const nodes = [{ name: "n", count: 3, run: TAKEOVER, env }];
      return { name: "leader", nodes, workload: createLoad([{ request: "POST /bookings" }]) };
    },
  },
  shards: {
    writers: "per-key",
    rules: ["writes-stay", "data-survives-restart"],
    create: (isBroken: boolean) => createStore("shards", isBroken),
  },
  equals: { writers: "all", rules: ["members-agree"], create: (isBroken: boolean) => createStore("equals", isBroken) },
  redis: {
    writers: "all",
    rules: ["writes-stay", "data-survives-restart"],
    create: (isBroken: boolean) =>
      createStore("redis", isBroken, [
        { name: "redis", program: "redis", config: { appendonly: "yes", appendfsync: "always" } },
      ]),
  },
};
