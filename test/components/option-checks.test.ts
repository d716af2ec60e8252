import { expect, it, onTestFinished, vi } from "vitest";
import {
  CircuitBreaker,
  DiskEpochBook,
  EpochFolder,
  FencingGuard,
  RaftLock,
  RaftNode,
  RedisLock,
  HlcClock,
  PingFailureDetector,
  SplitBrainDetector,
  WriteFence,
} from "../../src/components/index.ts";
import { convertOptions, toDefault, toDelay } from "../../src/ports/defaults/convert-options.ts";

const window = { kind: "count", size: 10, callsMin: 5, failurePercent: 50 };
const election = { epoch: 1, isLeaderElected: () => false, isQuorumReached: () => false, demoteFromLeader() {} };
const create: Readonly<Record<string, (options: object) => unknown>> = {
  breaker: (options) => new CircuitBreaker(options),
  hlc: (options) => HlcClock.open(options),
  volatileHlc: (options) => new HlcClock(options),
  redisLock: (options) => new RedisLock({ redis: {} as never, ...options }),
  raft: (options) => new RaftNode({ id: "a", peers: [], send() {}, apply: vi.fn(), ...options }),
  ping: (options) => new PingFailureDetector({ id: "a", peers: ["b"], send() {}, ...options }),
  detector: (options) => new SplitBrainDetector({ election, ...options }),
  watch: (options) => new SplitBrainDetector({ election }).watch(new WriteFence(), options),
  fence: (options) => new WriteFence(options),
  guard: (options) => new FencingGuard({ highest: 0, ...options }),
  request: (options) => new RaftLock({ propose: vi.fn() }).acquire("job", options),
  book: (options) => DiskEpochBook.open(options),
  folder: (options) => EpochFolder.open(options as never),
};

it.each([
  ["breaker", "callTimeoutMs", { callTimeoutMs: Number.MAX_SAFE_INTEGER }],
  ["breaker", "failureThreshold", { failureThreshold: "5" }],
  ["breaker", "window.kind", { window: { ...window, kind: "Count" } }],
  ["breaker", "window.size", { window: { ...window, size: undefined } }],
  ["breaker", "window", { window: 60_000 }],
  ["breaker", "isIgnored", { isIgnored: true }],
  ["breaker", "clock", { clock: Date }],
  ["hlc", "maxOffsetMs", { maxOffsetMs: NaN }],
  ["hlc", "maxForwardJumpMs", { maxForwardJumpMs: "100ms" }],
  ["hlc", "nodeId", { nodeId: 7 }],
  ["hlc", "path", { path: 7 }],
  ["ping", "kind", { kind: "Phi" }],
  ["ping", "heartbeatMs", { heartbeatMs: 0 }],
  ["ping", "electionTimeoutMs", { electionTimeoutMs: NaN }],
  ["ping", "peers", { peers: "b" }],
  ["ping", "send", { send: undefined }],
  ["detector", "failureDetector", { failureDetector: {} }],
  ["watch", "pollMs", { pollMs: -1 }],
  ["watch", "electionTimeoutMs", { electionTimeoutMs: -1 }],
  ["watch", "onEvent", { onEvent: "log" }],
  ["breaker", "window.kind", { window: { ...window, kind: "sliding" } }],
  ["breaker", "window.kind", { window: { ...window, kind: undefined } }],
  ["breaker", "name", { name: 7 }],
  ["breaker", "observer", { observer: null }],
  ["ping", "tellsWall", { tellsWall: "yes" }],
  ["watch", "onEvent", { onEvent: false }],
  // Another name would select other markers, and the fence would open.
  ["fence", "name", { name: null }],
  ["fence", "name", { name: 7 }],
  ["guard", "name", { name: 7 }],
  ["request", "autoExtend", { autoExtend: 0 }],
  ["request", "above", { above: null }],
  ["request", "above", { above: -1n }],
  ["book", "path", { path: 7 }],
  ["folder", "path", { path: "epochs" }],
])("%s refuses an invalid %s by name", async (component, option, options) => {
  await expect(async () => create[component]?.(options)).rejects.toMatchObject({
    code: "OPTION_INVALID",
    facts: { option },
  });
});

it.each([
  ["breaker", { timeout: 100 }, "Unknown option timeout of CircuitBreaker. Did you mean callTimeoutMs?"],
  ["breaker", { window: { ...window, minCalls: 5 } }, "Unknown option window.minCalls of CircuitBreaker."],
  ["hlc", { id: "n1" }, "Did you mean nodeId?"],
  ["volatileHlc", { path: "bound" }, "only HlcClock.open() makes a clock with a disk"],
  ["volatileHlc", { disk: {} }, "Unknown option disk of HlcClock."],
  ["ping", { heartbeat: 10 }, "Did you mean heartbeatMs?"],
  ["detector", { failuredetector: {} }, "Did you mean failureDetector?"],
  ["watch", { poll: 10 }, "Did you mean pollMs?"],
  ["fence", { dir: "markers" }, "Did you mean directory?"],
  ["guard", { nmae: "a" }, "Did you mean name?"],
  ["request", { ttl: 100 }, "Did you mean ttlMs?"],
  ["book", { file: "epochs" }, "Its options are disk, path."],
  ["redisLock", { assumeDurabel: true }, "Did you mean assumeDurable?"],
  ["raft", { config: { electionTimeout: 100 } }, "Did you mean config.electionTimeoutMs?"],
  ["raft", { onReady: true }, "Invalid option onReady of RaftNode; expected a function"],
])("%s refuses %j", async (component, options, message) => {
  await expect(async () => create[component]?.(options)).rejects.toMatchObject({
    code: "OPTION_INVALID",
    message: expect.stringContaining(message),
  });
});

it("accepts ports that a component does not use, and all of a node's environment", () => {
  expect(create["guard"]?.({ clock: {}, timers: {} })).toBeInstanceOf(FencingGuard);
  expect(create["guard"]?.({ id: "n1", transport: {}, disk: {} })).toBeInstanceOf(FencingGuard);
});

it("demands a key of a guard that has a token for each key, such as the row of a query", () => {
  const guard = new FencingGuard({ highest: { max: "1790000000000000" } });
  expect(() => guard.admit(1)).toThrow(/for each key, such as "max".*row of a query/);
  expect(guard.admit(1, "max")).toBe(false);
});

it("says what it expected and what it got", () => {
  expect(() => create["breaker"]?.({ window: { ...window, kind: "Count" } })).toThrow(
    'Invalid option window.kind of CircuitBreaker; expected "count" or "time", but got "Count".',
  );
});

function listenToWarnings(): unknown[] {
  const warnings: unknown[] = [];
  const spy = vi.spyOn(process, "emitWarning").mockImplementation((warning) => void warnings.push(warning));
  onTestFinished(() => spy.mockRestore());
  return warnings;
}

it.each([
  ["1000", 1_000],
  [1_500.5, 1_501],
  [0, 1],
  [Infinity, 5_000],
  [null, undefined],
  [-1, -1],
  ["1s", "1s"],
])("converts the delay %j to %j", (delayMs, expected) => {
  listenToWarnings();
  const conversions = { delayMs: toDelay({ zeroMs: 1, max: 5_000 }) };
  expect(convertOptions("a timer", { delayMs }, conversions).delayMs).toBe(expected);
});

it("warns once of a converted value, and never of a valid one or of one that asks for the default", () => {
  const warnings = listenToWarnings();
  const conversions = { pollMs: toDelay() };
  for (const options of [{ pollMs: 7 }, { pollMs: null }, { pollMs: "7" }, { pollMs: "7" }])
    convertOptions("a poller", options, conversions);
  expect(warnings).toEqual(['The option pollMs of a poller is "7"; 7 is used instead.']);
});

it("keeps the methods of options that are an instance of a class", () => {
  class Options {
    readonly name = null;
    isIgnored(): boolean {
      return true;
    }
  }
  expect(convertOptions("a breaker", new Options(), { name: toDefault }).isIgnored()).toBe(true);
});
