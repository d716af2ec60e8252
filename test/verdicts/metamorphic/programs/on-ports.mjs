// Small programs around our components. They are made from the package that has the switches of the bugs.

export function definePrograms({ defineProgram, RedisLock, redisOf, CircuitBreaker, FencingGuard }) {
  /** Uses its network, disk and clock, so that any fault has something to act on. It talks only to its twin. */
  const bystander = defineProgram("bystander", ({ id, transport, timers, clock, disk }) => {
    const twin = id.replace(/\d$/, (index) => 3 - index);
    const save = () => disk.append("log", Uint8Array.of(clock.wall() % 256)).then(() => disk.sync("log"));
    transport.subscribe(() => void save().catch(() => {}));
    const timer = timers.create("chat", () => {
      transport.send(twin, { type: "chat" });
      timer.arm(400);
    });
    timer.arm(400);
  });

  /** Takes the lock again and again, and keeps it for a while. With `ownServer`, it asks that server from `ownFromMs` on. */
  const worker = defineProgram("worker", (env, { server, ownServer, ownFromMs, scale }) => {
    const { clock, timers, random, observer } = env;
    const connect = (name) => new RedisLock({ redis: redisOf(env, name), clock, timers, random, observer });
    const shared = connect(server);
    const own = ownServer === undefined ? shared : connect(ownServer);
    const sleep = (ms) => new Promise((resolve) => timers.create("sleep", resolve).arm(ms * scale));
    const work = async () => {
      for (;;) {
        const client = clock.wall() >= ownFromMs ? own : shared;
        const { lock } = await client.acquire("job", { ttlMs: 1_000 * scale, waitMs: 20_000 * scale });
        await sleep(400);
        await lock?.release().catch(() => {});
        await sleep(250);
      }
    };
    void work();
  });

  /** Answers each call after a while, so that calls overlap. */
  const dependency = defineProgram("dependency", ({ transport, timers }, { scale }) => {
    transport.subscribe((from, { call }) =>
      timers.create("answer", () => transport.send(from, { type: "answer", call })).arm(150 * scale),
    );
  });

  const caller = defineProgram("caller", ({ transport, timers, clock, observer }, { server, scale }) => {
    const settings = { failureThreshold: 3, recoveryTimeoutMs: 700 * scale, callTimeoutMs: 300 * scale };
    const breaker = new CircuitBreaker({
      name: "stock",
      clock,
      timers,
      observer,
      ...settings,
      successThreshold: 2,
      halfOpenCallsMax: 1,
    });
    const waiting = new Map();
    transport.subscribe((_, { call }) => waiting.get(call)?.());
    const ask = () =>
      new Promise((resolve) => {
        waiting.set(waiting.size + 1, resolve);
        transport.send(server, { type: "ask", call: waiting.size });
      });
    const timer = timers.create("call", () => {
      breaker.call(ask).catch(() => {});
      timer.arm(60 * scale);
    });
    timer.arm(60 * scale);
  });

  /** Accepts a token, and later gets an older one. With `forgets`, it has replaced its guard by an empty one in between. */
  const resource = defineProgram("resource", ({ timers, clock, observer }, { fromMs, forgets, scale }) => {
    const timer = timers.create("write", () => {
      const guard = new FencingGuard({ name: "orders", highest: 0, observer });
      if (clock.wall() >= fromMs) {
        guard.admit(7);
        (forgets ? new FencingGuard({ name: "orders", highest: 0, observer }) : guard).admit(6);
      } else timer.arm(200 * scale);
    });
    timer.arm(200 * scale);
  });

  return { resource, bystander, worker, dependency, caller };
}
