// The rules for locks, circuit breakers, hybrid logical clocks and receipts.

/** The workers keep no fencing tokens of their own, so their Redis must not forget any. */
const DURABLE = { appendonly: "yes", appendfsync: "always" };
const ENDS_GRANT = "a forward jump of the server's clock does give a lock two holders";
const KEEPS_TOKENS = {
  except: {
    "earlierFault:redis-failover": "the fencing tokens that it loses never come back",
    "earlierFault:redis-flush": "it does delete the grants and fencing tokens of a lock without epochs",
    "earlierFault:skew": ENDS_GRANT,
  },
};

/** Two workers that take turns with a lock. With `isSplit`, the second one moves to a server of its own. */
function workers({ lasts = 2_500, isSplit = false } = {}) {
  return (s) => {
    const program = s.program(s.api.programs.worker);
    const config = { server: `${s.node("redis")}1`, scale: s.scale };
    const own = { ownServer: `${s.node("redis")}2`, ownFromMs: s.wallMs(0) };
    return {
      nodes: [
        { name: s.node("first"), program, config },
        { name: s.node("second"), program, config: { ...config, ...(isSplit && s.isBroken && own) } },
        { name: s.node("redis"), program: "redis", count: 2, restart: "always", config: DURABLE },
      ],
      duration: s.at(lasts),
    };
  };
}

/** A caller with a breaker, which is cut off from its dependency for a while. */
function breaker(s) {
  const { caller, dependency } = s.api.programs;
  return {
    nodes: [
      { name: s.node("shop"), program: s.program(caller), config: { server: s.node("stock"), scale: s.scale } },
      { name: s.node("stock"), program: s.program(dependency), config: { scale: s.scale } },
    ],
    faults: [{ kind: "partition", shape: "isolate", node: s.node("stock"), at: s.at(100), for: s.ms(800) }],
    duration: s.at(3_000),
  };
}

/** A point of sale with its Redis and its OFD. `story` returns what differs from the defaults. */
function till(story = () => ({})) {
  return (s) => {
    const { config, count = 1, faults = [], rate = 4, loadMs = 2_000, lasts = 5_000, ofd } = story(s);
    const timeouts = {
      syncInterval: s.ms(500),
      lockTtl: s.ms(2_000),
      callTimeout: s.ms(500),
      recoveryTimeout: s.ms(1_000),
    };
    const servers = { redis: s.node("redis"), ofd: s.node("ofd") };
    return {
      nodes: [
        {
          name: s.node("pos"),
          count,
          restart: "always",
          program: s.program("pos-adapter"),
          config: { ...servers, ...timeouts, failureThreshold: 3, ...config },
        },
        { name: servers.redis, program: "redis" },
        { name: servers.ofd, program: "ofd", restart: "always", ...ofd },
      ],
      workload: [
        {
          kind: "receipts",
          prefix: "till",
          clients: count,
          target: s.node("pos"),
          rate: s.rate(rate),
          until: s.at(loadMs),
        },
      ],
      faults,
      duration: s.at(lasts),
    };
  };
}

/** After an earlier outage, the point of sale may pause for longer than the usual fault lasts. */
const longOfdFault = (s) => ofdFault(s, { for: s.ms(3_500) });

function ofdFault(s, fields) {
  return { kind: "ofd-fails", node: s.node("ofd"), at: s.at(100), for: s.ms(1_500), ...fields };
}

/** While the OFD's clock is ahead, only the counters of timestamps order them. */
const ofdAhead = till(() => ({ ofd: { clock: { offset: "2s" } } }));

/** @type {import("../pairs.mjs").Pair[]} */
export const componentPairs = [
  { rule: "lock-mutex", scenario: workers({ isSplit: true }), ...KEEPS_TOKENS },
  { rule: "lock-ownership", bug: "lock-margin", scenario: till() },
  { rule: "lock-progress", bug: "waiter-oversleeps", scenario: workers({ lasts: 9_000 }), ...KEEPS_TOKENS },
  {
    rule: "fencing-grows",
    bug: "fencing-restarts",
    scenario: till((s) => ({
      faults: [{ kind: "redis-down", node: s.node("redis"), at: s.at(800), for: s.ms(200) }],
      loadMs: 3_000,
      lasts: 6_000,
    })),
  },
  {
    rule: "no-stale-epoch",
    bug: "stale-token",
    scenario: till((s) => {
      const links = [[`${s.node("pos")}1`, s.node("ofd")]];
      return {
        count: 2,
        faults: [{ kind: "hold", links, at: s.at(100), for: s.ms(3_000) }],
        loadMs: 3_000,
        lasts: 8_000,
      };
    }),
  },
  {
    rule: "no-stale-token",
    scenario: (s) => {
      const config = { fromMs: s.wallMs(0), forgets: s.isBroken, scale: s.scale };
      const store = { name: s.node("store"), program: s.program(s.api.programs.resource), restart: "always", config };
      return { nodes: [store], duration: s.at(2_000) };
    },
  },

  { rule: "breaker-edges", bug: "closes-without-probe", scenario: breaker },
  { rule: "breaker-open-zero", bug: "open-admits", scenario: breaker },
  { rule: "breaker-probe-limit", bug: "half-open-admits-all", scenario: breaker },
  { rule: "breaker-exact", bug: "closes-after-one-probe", scenario: breaker },
  {
    rule: "breaker-recovers",
    bug: "stays-open-for-good",
    scenario: till((s) => ({
      config: { failureThreshold: 1 },
      faults: [longOfdFault(s)],
      loadMs: 18_000,
      lasts: 26_000,
    })),
  },

  {
    rule: "hlc-strict",
    bug: "never-back",
    scenario: till((s) => ({ faults: [{ kind: "step", node: s.node("pos"), by: "-2s", at: s.at(500) }], rate: 8 })),
  },
  { rule: "hlc-causal", bug: "reply-stamp", scenario: ofdAhead },
  { rule: "hlc-drift", bug: "near-wall", scenario: till() },
  { rule: "hlc-encoding", bug: "counter-not-encoded", scenario: ofdAhead },

  { rule: "no-duplicate-receipt", bug: "releases-last", scenario: till() },
  { rule: "no-lost-receipt", bug: "receipt-durable", scenario: till() },
  {
    rule: "receipt-order",
    bug: "batch-goes-on",
    scenario: till((s) => ({
      config: { failureThreshold: 50 },
      faults: [ofdFault(s, { share: "40%", for: s.ms(3_000) })],
      rate: 10,
      loadMs: 3_000,
      // The pause between retries doubles with each failure in a row.
      lasts: 30_000,
    })),
  },
  {
    rule: "receipts-drain",
    needsDeclaration: true,
    bug: "lock-released",
    scenario: till((s) => ({ faults: [longOfdFault(s)], lasts: 26_000 })),
  },
  {
    rule: "no-early-dead-letter",
    bug: "only-failures-count",
    scenario: till((s) => ({
      config: { retriesMax: 2 },
      faults: [ofdFault(s, { for: s.ms(4_000) })],
      rate: 8,
      lasts: 12_000,
    })),
  },
];
