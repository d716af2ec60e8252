// The rules about damage, which judge every run with a fault.

const PROGRAMS = "verdicts/metamorphic/programs";

function members(bug, listFaults, keys = () => ({})) {
  return (s) => {
    const name = s.node("n");
    const env = { ID: "{id}", SECOND: `${name}2`, BUG: s.isBroken ? bug : "" };
    const steps = [{ request: "POST /bookings" }];
    return {
      nodes: [{ name, count: 3, ...s.file(`${PROGRAMS}/takeover.mjs`, env) }],
      workload: [
        {
          kind: "http",
          target: `http://${name}`,
          clients: 3,
          rate: s.rate(12),
          from: s.at(0),
          until: s.at(7_000),
          steps,
        },
      ],
      faults: listFaults(s, `${name}1`),
      ...keys(s),
    };
  };
}

function shop(bug, kind) {
  return (s) => {
    const steps = [{ request: "POST /orders", json: { id: "{uuid}" } }];
    return {
      nodes: [
        {
          name: s.node("pay"),
          program: "http-stub",
          config: { routes: { "POST /charges": { status: 201, idempotencyKey: "Idempotency-Key" } } },
        },
        {
          name: s.node("shop"),
          // A command is a service only if its scenario says so.
          ...(s.isCommand && { service: true }),
          ...s.file(`${PROGRAMS}/charges.mjs`, { PAY: s.node("pay"), BUG: s.isBroken ? bug : "" }),
        },
      ],
      workload: [
        { kind: "http", target: `http://${s.node("shop")}`, rate: s.rate(5), from: s.at(0), until: s.at(6_000), steps },
      ],
      faults: [{ kind, node: s.node("pay"), at: s.at(2_000), for: s.ms(1_500) }],
    };
  };
}

const OF_CLUSTERS = {
  weight: 1,
  except: {
    lateSuccess: "the members hand over only once",
  },
};

const NEEDS_PLAIN = "no flow is learned beside a program on ports";
const OF_SHOPS = {
  weight: 1,
  except: {
    earlierFault: "the shop keeps its orders in memory, so another fault does lose some",
    unrelatedNode: NEEDS_PLAIN,
    unrelatedFault: NEEDS_PLAIN,
  },
};

export const damagePairs = [
  {
    ...OF_CLUSTERS,
    rule: "no-split-brain",
    scenario: members("keeps-leading", (s, node) => [
      { kind: "partition", shape: "isolate", node, at: s.at(2_000), for: s.ms(4_000) },
    ]),
  },
  {
    ...OF_CLUSTERS,
    rule: "fails-over",
    scenario: members(
      "never-takes-over",
      (s, node) => [{ kind: "kill", node, at: s.at(2_000), for: s.ms(4_500) }],
      (s) => ({ checks: ["all", { "fails-over": { bound: s.ms(3_500) } }] }),
    ),
  },
  { ...OF_SHOPS, rule: "no-lost-work", scenario: shop("no-retry", "stub-errors") },
  { ...OF_SHOPS, rule: "no-repeated-work", scenario: shop("no-key", "stub-no-answer") },
];
