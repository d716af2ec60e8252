// The rules for what a service does with its locks, fences and breakers.

const PROGRAMS = "verdicts/metamorphic/programs";
const ROUTES = { "POST /rows": { status: 204, takes: "20ms" }, "POST /reports": { status: 204 } };
const COMMON = {
  hasLoop: true,
  weight: 1,
  except: {
    command: "the events of components are seen only in a `run` node",
    "earlierFault:redis-failover": "the fencing tokens that it loses never come back",
    "earlierFault:redis-flush": "it does delete the grants and fencing tokens of a lock without epochs",
    "earlierFault:redis-old-primary": "two primaries do repeat the fencing tokens of a lock without epochs",
    "earlierFault:skew": "a forward jump of the server's clock does give a lock two holders",
  },
};

function worker(s, shape, env = {}) {
  const names = { REDIS: s.node("redis"), STORE: s.node("store") };
  return s.file(`${PROGRAMS}/holder.mjs`, { SHAPE: shape, BUG: s.isBroken ? "yes" : "", ...names, ...s.loop, ...env });
}

/** It exits when its disk refuses a write, so such a fault heals only with a restart. */
function redis(s) {
  return {
    name: s.node("redis"),
    program: "redis",
    restart: "always",
    config: { appendonly: "yes", appendfsync: "always" },
  };
}

function cutFromRedis(s, nodes) {
  return { kind: "partition", shape: "split", groups: [nodes, [s.node("redis")]], at: s.at(1_500), for: s.ms(3_500) };
}

function failStore(s) {
  return { kind: "stub-errors", node: s.node("store"), status: 503, at: s.at(1_500), for: s.ms(1_500) };
}

/** Two workers of one shape, and a stub that they write to. */
function workers(shape, listFaults) {
  return (s) => ({
    nodes: [
      redis(s),
      { name: s.node("store"), program: "http-stub", config: { routes: ROUTES } },
      { name: s.node("w"), count: 2, restart: "always", ...worker(s, shape) },
    ],
    faults: listFaults(s),
    duration: s.at(6_500),
  });
}

const cutWorkers = (s) => [cutFromRedis(s, [`${s.node("w")}1`, `${s.node("w")}2`])];

/** The write of a correct leader is held back until another one has taken over and written. Its connection must last that long. */
function heldWrite(s) {
  const [first, second, store] = ["first", "second", "store"].map((name) => s.node(name));
  return {
    nodes: [
      redis(s),
      {
        name: store,
        ...s.file(`${PROGRAMS}/token-store.mjs`, { BUG: s.isBroken ? "yes" : "", KEEP_ALIVE_MS: 60_000 }),
      },
      { name: first, ...worker(s, "fence", { BUG: "" }) },
      { name: second, ...worker(s, "fence", { BUG: "", START_MS: s.atMs(0) }) },
    ],
    faults: [{ kind: "hold", links: [[first, store]], at: s.at(400), for: s.ms(4_500) }, cutFromRedis(s, [first])],
    duration: s.at(6_500),
  };
}

/** Two replicas with a lease of their own, and none of our components. The second starts later, so that the first leads. */
function plainLeaders(bug, listFaults) {
  return (s) => {
    const env = { BUG: s.isBroken ? bug : "", REDIS: s.node("redis"), STORE: s.node("store") };
    const replica = (name, more) => ({
      name: s.node(name),
      restart: "always",
      ...s.file("service/recovery/programs/leader.mjs", { ...env, ...more }),
    });
    return {
      nodes: [
        redis(s),
        { name: s.node("store"), program: "http-stub", config: { routes: ROUTES } },
        replica("first"),
        replica("second", { START_MS: 300 }),
      ],
      faults: listFaults(s),
      // Beside a program on ports, as an unrelated node may be, the rule applies only if it is listed.
      checks: ["all", "work-stays-solo"],
      duration: s.at(9_000),
    };
  };
}

const pauseLeader = (s) => [{ kind: "pause", node: "leader", at: s.at(2_500), for: s.ms(5_000) }];

export const callPairs = [
  { ...COMMON, rule: "no-stale-token", variant: "lost-lock", scenario: workers("lock", cutWorkers) },
  { ...COMMON, rule: "no-stale-token", variant: "closed-fence", scenario: workers("fence", cutWorkers) },
  {
    ...COMMON,
    rule: "no-stale-token",
    variant: "resource",
    scenario: heldWrite,
    except: { ...COMMON.except, earlierFault: "the first worker must lead when its write is held" },
  },
  { ...COMMON, rule: "breaker-open-zero", variant: "fallback", scenario: workers("breaker", (s) => [failStore(s)]) },
  { ...COMMON, rule: "work-resumes", variant: "leaked-lock", scenario: workers("leak", (s) => [failStore(s)]) },
  { ...COMMON, rule: "work-resumes", variant: "closed-fence", scenario: workers("unwatched", () => []) },
  { ...COMMON, hasLoop: false, rule: "work-stays-solo", scenario: plainLeaders("blind-renewal", pauseLeader) },
];
