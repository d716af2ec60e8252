// The rules of the workloads, on the test store and on the test program for Maelstrom.
import { join } from "node:path";

const STORE = "packs/workloads/store";

/** `story` returns `bug` of the server or `flaw` of the client, further keys of the workload, and `faults`. */
function store(kind, story) {
  return (s) => {
    const { bug = "none", flaw, count = 1, rate = 15, faults = [], env, ...keys } = story(s);
    const primary = count === 1 ? s.node("db") : `${s.node("db")}1`;
    const server = s.file(
      `${STORE}/server.js`,
      { ID: "{id}", PRIMARY: primary, SYNCS_FOLDER: 1, BUG: s.isBroken ? bug : "none" },
      ["connection.js", "package.json"],
    );
    const variables = {
      KIND: kind,
      ...env,
      ...(s.isBroken && flaw),
      ...(!s.hasOptionalFunctions && { IS_MINIMAL: 1 }),
    };
    const client = { client: join(import.meta.dirname, "../../..", STORE, "client.js"), env: variables };
    const times = { rate: s.rate(rate), timeout: s.ms(1_000), until: s.at(1_500), settle: s.ms(3_000) };
    return {
      nodes: [{ name: s.node("db"), count, ...server }],
      workload: [{ kind, ...client, target: s.node("db"), clients: 2, ...times, ...keys }],
      faults,
    };
  };
}

function restart(s) {
  return [{ kind: "kill", node: s.node("db"), at: s.at(500), for: s.ms(200) }];
}

const forgets = (s) => ({ bug: "forgets", faults: restart(s) });

/** @type {import("../pairs.mjs").Pair[]} */
export const workloadPairs = [
  { rule: "linearizable", scenario: store("register", forgets) },
  { rule: "set-complete", scenario: store("set", (s) => ({ ...forgets(s), keys: 1 })) },
  { rule: "counter-adds-up", scenario: store("counter", (s) => ({ ...forgets(s), keys: 1 })) },
  { rule: "ids-unique", scenario: store("unique-ids", forgets) },
  { rule: "log-keeps-records", scenario: store("log", forgets) },
  {
    rule: "subscribers-receive",
    // A message is due only a second after the subscription.
    scenario: store("pubsub", (s) => ({ flaw: { SKIPS: 1 }, from: s.at(0), until: s.at(4_000) })),
  },
  { rule: "isolation", scenario: store("list-append", forgets) },
  { rule: "bank-balances", scenario: store("bank", () => ({ bug: "keeps-money" })) },
  {
    rule: "queue-delivers",
    // This queue forgets an element when it sends it, so a fault during its load would leave the rule undecided.
    scenario: store("queue", (s) => ({ bug: "peeks", exactlyOnce: true, from: s.at(0) })),
  },
  {
    rule: "lock-excludes",
    scenario: store("lock", (s) => ({
      bug: "split",
      count: 2,
      clients: 4,
      rate: 40,
      lease: s.ms(500),
      from: s.at(0),
      until: s.at(2_500),
      env: { HAS_NO_TOKENS: 1, RENEWS: 1 },
    })),
  },
  { rule: "replicas-agree", scenario: store("set", () => ({ bug: "split", count: 2, keys: 1 })) },
  {
    rule: "majority-serves",
    scenario: store("set", (s) => ({ bug: "read-only-after-restart", faults: restart(s), keys: 1 })),
  },
  { rule: "enough-operations", broken: "inconclusive", scenario: store("unique-ids", () => ({ bug: "refuses" })) },
  {
    rule: "maelstrom-protocol",
    scenario: (s) => ({
      nodes: [
        {
          count: 2,
          protocol: "maelstrom",
          ...s.file("packs/maelstrom/node.mjs", { KIND: "echo", BUG: s.isBroken ? "wrong-type" : "none" }),
        },
      ],
      workload: [
        { kind: "echo", clients: 2, rate: s.rate(15), timeout: s.ms(1_000), from: s.at(0), until: s.at(1_500) },
      ],
    }),
    except: { nodeNames: "Maelstrom's protocol fixes the names n0, n1 and so on" },
  },
].map((pair) => ({ weight: 2, ...pair }));
