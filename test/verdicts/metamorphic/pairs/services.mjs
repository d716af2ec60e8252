// The rules for any program: its processes, calls, requests and states.

const SERVICE = "verdicts/metamorphic/programs/service.cjs";

function service(s, bug, env = {}) {
  return s.file(SERVICE, { BUG: s.isBroken ? bug : "none", INDEX: "{index}", ...env });
}

/** The service under HTTP steps. `story` returns the keys of the workload, and `lasts` in ms. */
function requested(bug, story) {
  return (s) => {
    const { steps, rate = 2, loadMs = 2_000, lasts = loadMs + 1_500, ...keys } = story(s);
    const timed = steps.map((step) => ({ timeout: s.ms(1_000), ...step }));
    const load = { target: `http://${s.node("api")}:3000`, rate: s.rate(rate), until: s.at(loadMs), steps: timed };
    return {
      nodes: [{ name: s.node("api"), ...service(s, bug) }],
      workload: [{ kind: "http", ...load, ...keys }],
      duration: s.at(lasts),
    };
  };
}

/** A value in memory, which a restart rightly loses. So its load begins with the story. */
const readsAndWrites = requested("stale-copy", (s) => ({
  from: s.at(0),
  clients: 2,
  rate: 20,
  steps: [
    { request: "PUT /value", json: { value: "{n}" }, as: { write: "k", value: "json.value" } },
    { request: "GET /value", as: { read: "k", value: "json.value" } },
    { request: "GET /value", as: { read: "k", value: "json.value" } },
  ],
}));

const hanging = requested("hangs", () => ({ steps: [{ request: "POST /orders" }], lasts: 35_000 }));

/** Two processes that print their states, under one rule. */
function printing(bug, createRule) {
  const observe = {
    role: "^role (\\w+)",
    health: "^health (\\w+)",
    term: "^term (\\d+)",
    "entry>{id}": "^entry (?<id>\\d+) is (\\w+)",
  };
  return (s) => ({
    nodes: [{ name: s.node("app"), count: 2, ...service(s, bug, { PRINTS: 1 }), observe }],
    checks: ["all", createRule(s)],
    duration: s.at(4_000),
  });
}

function ending(bug) {
  return (s) => ({ nodes: [{ name: s.node("app"), ...service(s, bug, { ENDS: 1 }) }], duration: s.at(1_500) });
}

function restartedStore(checks) {
  return (s) => ({
    nodes: [
      { name: s.node("db"), ...service(s, "broken-after-restart") },
      { name: s.node("app"), after: s.node("db"), ...service(s, "none", { UPSTREAM: s.node("db") }) },
    ],
    faults: [{ kind: "kill", node: s.node("db"), at: s.at(2_000), for: s.ms(500) }],
    checks,
    duration: s.at(42_000),
  });
}

/** One compared step against test/races/shop.mjs, which knows its servers by fixed names. */
function shop(rule, createStep) {
  const named = (s, name) => ({ name: s.node(name), ...(s.node(name) !== name && { aliases: [name] }) });
  return (s) => ({
    nodes: [
      { ...named(s, "cache"), program: "redis" },
      { name: s.node("api"), count: 2, ...s.file("races/shop.mjs", { FIXED: s.isBroken ? 0 : 1 }) },
    ],
    workload: [{ kind: "http", target: `http://${s.node("api")}`, clients: 1, rounds: 1, steps: [createStep(s)] }],
    checks: [rule],
  });
}

const COMPARED = {
  weight: 1,
  except: {
    earlierFault: "a scenario with a compared step may have no faults",
    unrelatedFault: "a scenario with a compared step may have no faults",
    timeouts: "the shop has no timeout that can be set",
    command: "the runs are compared by the calls of a Node.js handler, which only `run` can see",
  },
};

/** @type {import("../pairs.mjs").Pair[]} */
export const servicePairs = [
  { rule: "read-your-writes", scenario: readsAndWrites },
  { rule: "monotonic-reads", scenario: readsAndWrites },
  { rule: "linearizable", variant: "http", scenario: readsAndWrites },
  {
    rule: "requests-end",
    scenario: hanging,
    except: { command: "the rule watches a Node.js handler, which only `run` can see" },
  },
  {
    rule: "requests-time-out",
    scenario: (s) => ({ ...hanging(s), checks: ["requests-time-out"] }),
    except: { command: "the rule watches a Node.js handler, which only `run` can see" },
  },
  {
    rule: "recovers",
    scenario: restartedStore(["all"]),
    except: { lateSuccess: "under `all`, an outage that ends by itself is measured and does not fail" },
  },
  { rule: "recovers", variant: "named", scenario: restartedStore(["all", "recovers"]) },
  {
    rule: "no-uncaught-exception",
    scenario: ending("throws"),
    except: { command: "a command shows only its exit code, which no-failed-exit judges" },
  },
  {
    rule: "assertions-hold",
    fixed: "absent",
    scenario: ending("asserts"),
    except: { command: "a command does not report its assertions" },
  },
  { rule: "no-failed-exit", fixed: "absent", scenario: ending("exits") },
  {
    rule: "clients-succeed",
    scenario: requested("fails", () => ({ steps: [{ request: "GET /stock", expect: 200 }], loadMs: 4_000 })),
  },
  {
    rule: "clients-succeed",
    variant: "until",
    scenario: requested("never-done", (s) => ({
      steps: [{ request: "GET /job", until: { "json.state": "done" }, within: s.ms(2_000) }],
      loadMs: 4_000,
      lasts: 8_000,
    })),
  },
  {
    rule: "finally",
    scenario: (s) => ({
      nodes: [{ name: s.node("api"), ...service(s, "miscounts") }],
      finally: [{ request: `GET http://${s.node("api")}:3000/stock`, wait: s.at(500), equals: { "json.count": 7 } }],
    }),
  },

  { rule: "at-most-one", scenario: printing("two-leaders", () => ({ "at-most-one": { role: "leader" } })) },
  { rule: "always", scenario: printing("sickens", () => ({ always: { health: "good" } })) },
  { rule: "never", scenario: printing("sickens", () => ({ never: { health: "bad" } })) },
  {
    rule: "eventually",
    scenario: printing("no-leader", (s) => ({ eventually: { role: "leader", within: s.ms(2_500) } })),
  },
  {
    rule: "eventually",
    variant: "fresh",
    scenario: (s) => ({
      ...printing("stalls", () => ({
        eventually: { health: "good", after: "step.start", within: s.ms(1_500), fresh: true },
      }))(s),
      faults: [{ id: "step", kind: "skew", node: s.node("app") + "1", offset: "1ms", at: s.at(600), optional: true }],
    }),
  },
  { rule: "never-decreases", scenario: printing("forgets-term", () => ({ "never-decreases": "term" })) },
  {
    rule: "survives-restart",
    except: { "earlierFault:damage": "the vote is on the disk by then, so damage is a reason to have lost it" },
    scenario: (s) => ({
      nodes: [{ name: s.node("app"), ...service(s, "forgets-vote", { PRINTS: 1 }), observe: { vote: "^vote (\\w+)" } }],
      faults: [{ kind: "kill", node: s.node("app"), at: s.at(1_000), for: s.ms(500) }],
      checks: ["all", { "survives-restart": "vote" }],
      duration: s.at(4_000),
    }),
  },
  { rule: "nodes-agree", scenario: printing("diverges", () => ({ "nodes-agree": "entry" })) },
  {
    rule: "nodes-converge",
    scenario: printing("diverges", (s) => ({ "nodes-converge": { state: "entry", within: s.ms(1_000) } })),
  },
  {
    rule: "keeps-coming",
    scenario: printing("stalls", (s) => ({ "keeps-coming": { line: "^health", every: s.ms(1_200) } })),
  },
  {
    rule: "at-most-once",
    scenario: printing("charges-twice", () => ({ "at-most-once": { line: "^charged (\\S+)" } })),
  },

  {
    rule: "serializable",
    scenario: shop("serializable", (s) => ({
      overlap: [{ request: "POST /likes" }, { request: "POST /likes" }],
      hold: `${s.node("api")} -> ${s.node("cache")} SET likes`,
      patience: "50ms",
    })),
    ...COMPARED,
  },
  {
    rule: "atomic",
    scenario: shop("atomic", (s) => ({
      interrupt: { request: "POST /gifts" },
      after: `${s.node("api")} -> ${s.node("cache")} *`,
      by: "kill",
    })),
    ...COMPARED,
  },
];

/** @type {import("../pairs.mjs").Pair[]} */
export const workPairs = [
  {
    rule: "leads-to",
    scenario: (s) => ({
      ...requested("forgets-parcel", () => ({
        steps: [{ request: "POST /parcels", json: { id: "{uuid}" } }],
        lasts: 6_000,
      }))(s),
      checks: [
        "all",
        {
          "leads-to": { from: `${s.node("api")} POST /parcels`, id: "json.id", line: "^shipped", within: s.ms(1_000) },
        },
      ],
    }),
  },
];
