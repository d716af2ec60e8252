import { describe, expect, it } from "vitest";
import type { NodeEnv } from "../../../src/ports/node.ts";
import { Engine } from "../../../src/programs/redis/engine/engine.ts";
import { Session } from "../../../src/programs/redis/engine/session.ts";
import { splitLine } from "../../../src/programs/redis/resp/command-parser.ts";
import { encodeCommand } from "../../contract/resp/wire.ts";
import { simWorld } from "../../contract/sim-world.ts";
import { sleep } from "../../contract/world.ts";

/** A client of a server: what it was answered since it was asked last. */
class TestClient {
  isClosed = false;
  #answers = "";
  readonly #session: Session;

  constructor(engine: Engine) {
    this.#session = new Session(engine, "client", {
      write: (bytes) => (this.#answers += bytes),
      close: () => (this.isClosed = true),
    });
  }
  /** Sends lines at once. */
  ask(...lines: readonly string[]): string {
    this.#session.receive(lines.map((line) => encodeCommand(splitLine(line) ?? [])).join(""));
    return this.answers();
  }
  answers(): string {
    const answers = this.#answers;
    this.#answers = "";
    return answers;
  }
  leave(): void {
    this.#session.close();
  }
}

function withServer<T>(body: (engine: Engine, env: NodeEnv) => Promise<T>): Promise<T> {
  return simWorld().run((env) => body(new Engine(env, () => undefined), env));
}

const popped = (key: string, value: string): string => `*2\r\n$${String(key.length)}\r\n${key}\r\n$1\r\n${value}\r\n`;

describe("clients that wait for elements", () => {
  it("are served in the order in which they came, each with one element", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      const c = new TestClient(engine);
      const first = [a.ask("BLPOP q 0"), b.ask("BLPOP other q 0")];
      const pushed = c.ask("RPUSH q 1 2 3");
      return [...first, pushed, a.answers(), b.answers(), c.ask("LRANGE q 0 -1")];
    });
    expect(seen).toEqual(["", "", ":3\r\n", popped("q", "1"), popped("q", "2"), "*1\r\n$1\r\n3\r\n"]);
  });

  it("are served after a whole transaction, and never by a script's passing state", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      a.ask("BLPOP q 0");
      b.ask("MULTI", "RPUSH q 1", "DEL q", "EXEC", "EVAL \"redis.call('rpush','q','1') redis.call('del','q')\" 0");
      const none = a.answers();
      b.ask("MULTI", "RPUSH q 1 2", "LPOP q", "EXEC");
      return [none, a.answers()];
    });
    expect(seen).toEqual(["", popped("q", "2")]);
  });

  it("give up after their time, by the server's clock, and go on with what they sent meanwhile", async () => {
    const seen = await withServer(async (engine, { timers }) => {
      const client = new TestClient(engine);
      client.ask("BLPOP q 0.1", "PING");
      await sleep(timers, 95);
      const early = client.answers();
      await sleep(timers, 10);
      return [early, client.answers()];
    });
    expect(seen).toEqual(["", "*-1\r\n+PONG\r\n"]);
  });

  it("take nothing with them when they leave", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      a.ask("BLPOP q 0");
      a.leave();
      b.ask("RPUSH q 1");
      return b.ask("LLEN q");
    });
    expect(seen).toBe(":1\r\n");
  });

  it("pass an element on from one to the next", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      const c = new TestClient(engine);
      a.ask("BLMOVE one two LEFT LEFT 0");
      b.ask("BLPOP two 0");
      c.ask("RPUSH one 7");
      return [a.answers(), b.answers()];
    });
    expect(seen).toEqual(["$1\r\n7\r\n", popped("two", "7")]);
  });

  it("hear of a stream's next entry", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      a.ask("XREAD BLOCK 0 STREAMS s $");
      b.ask("XADD s 5-1 f v");
      return a.answers();
    });
    expect(seen).toBe("*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*2\r\n$3\r\n5-1\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n");
  });

  it("share the entries of a consumer group, and keep waiting while it has none", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      const writer = new TestClient(engine);
      writer.ask("XGROUP CREATE s g 0 MKSTREAM");
      a.ask("XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
      b.ask("XREADGROUP GROUP g b BLOCK 0 STREAMS s >");
      writer.ask("XADD s 1-1 f v");
      const afterFirst = { a: a.answers(), b: b.answers() };
      writer.ask("XADD s 2-1 f v");
      return { afterFirst, afterSecond: b.answers() };
    });
    expect(seen.afterFirst).toEqual({ a: expect.stringContaining("1-1"), b: "" });
    expect(seen.afterSecond).toContain("2-1");
  });

  it("get an error when the stream of their group expires", async () => {
    const seen = await withServer(async (engine, { timers }) => {
      const reader = new TestClient(engine);
      reader.ask("XGROUP CREATE s g 0 MKSTREAM", "PEXPIRE s 10", "XREADGROUP GROUP g a BLOCK 0 STREAMS s >");
      await sleep(timers, 20);
      engine.sweep();
      return reader.answers();
    });
    expect(seen).toBe("-UNBLOCKED the stream key no longer exists\r\n");
  });

  it("are logged with the key that served them, so that a restart restores the same lists", async () => {
    const seen = await simWorld().run(async (env) => {
      const config = { appendonly: "yes", appendfsync: "always" } as const;
      const start = (): Engine => {
        const engine = new Engine(env, () => undefined, config);
        engine.load(() => new Session(engine, "log"));
        return engine;
      };
      const first = start();
      new TestClient(first).ask("BLPOP a b 0");
      new TestClient(first).ask("MULTI", "RPUSH b 1", "RPUSH a 2", "EXEC");
      await sleep(env.timers, 100);
      first.persist();
      const reader = new TestClient(start());
      const early = reader.ask("LLEN a", "LLEN b");
      await sleep(env.timers, 100);
      return early + reader.answers();
    });
    expect(seen).toBe(":1\r\n:0\r\n");
  });
});

describe("a transaction", () => {
  it("does nothing once another client changed a watched key, or its time ended it", async () => {
    const seen = await withServer(async (engine, { timers }) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      a.ask("WATCH k");
      b.ask("SET k 1");
      const changed = a.ask("MULTI", "PING", "EXEC");
      b.ask("SET k 1 PX 10");
      a.ask("WATCH k");
      await sleep(timers, 20);
      return [changed, a.ask("MULTI", "PING", "EXEC"), a.ask("MULTI", "PING", "EXEC")];
    });
    const queued = "+OK\r\n+QUEUED\r\n";
    expect(seen).toEqual([`${queued}*-1\r\n`, `${queued}*-1\r\n`, `${queued}*1\r\n+PONG\r\n`]);
  });
});

describe("channels", () => {
  it("tell every listener at once, in the protocol that it speaks", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      const c = new TestClient(engine);
      a.ask("SUBSCRIBE news");
      b.ask("HELLO 3", "PSUBSCRIBE n*");
      const told = c.ask("PUBLISH news hi", "PUBLISH other hi");
      a.leave();
      return [told, a.answers(), b.answers(), c.ask("PUBLISH news hi")];
    });
    expect(seen).toEqual([
      ":2\r\n:0\r\n",
      "*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$2\r\nhi\r\n",
      ">4\r\n$8\r\npmessage\r\n$2\r\nn*\r\n$4\r\nnews\r\n$2\r\nhi\r\n",
      ":1\r\n",
    ]);
  });
});

describe("a connection", () => {
  it("ends with the answer to QUIT, and with a complaint about what is no command", async () => {
    const seen = await withServer(async (engine) => {
      const a = new TestClient(engine);
      const b = new TestClient(engine);
      const quit = a.ask("QUIT", "PING");
      b.ask('"');
      return [quit, a.isClosed, engine.clients.size];
    });
    expect(seen).toEqual(["+OK\r\n", true, 1]);
  });
});

describe("a failover", () => {
  it("takes back the last writes of every type, and ends all connections", async () => {
    const seen = await withServer(async (engine, { timers }) => {
      const client = new TestClient(engine);
      const early = ["SET s old", "RPUSH l 1 2", "HSET h a 1 b 2", "SADD t 1 2", "ZADD z 1 a 2 b", "XADD x 1-1 f v"];
      client.ask(...early, "SET gone 1 PX 100");
      await sleep(timers, 200);
      const late = [
        "SET s new",
        "LPUSH l 0",
        "RPOP l",
        "LTRIM l 5 6",
        "HDEL h a",
        "HSET h b 3 c 4",
        "SREM t 1",
        "SADD t 9",
      ];
      client.ask(...late, "ZADD z 5 a 3 c", "ZREM z b", "XADD x 2-1 f v", "XTRIM x MAXLEN 0", "SET fresh 1");
      const oldId = engine.runId;
      engine.failOver(100);
      const other = new TestClient(engine);
      const shown = ["GET s", "LRANGE l 0 -1", "HGETALL h", "SMEMBERS t", "ZRANGE z 0 -1 WITHSCORES", "XLEN x"];
      return [client.isClosed, engine.runId !== oldId, other.ask(...shown), other.ask("EXISTS fresh gone")];
    });
    const list = (...texts: readonly string[]): string =>
      `*${String(texts.length)}\r\n${texts.map((text) => `$${String(text.length)}\r\n${text}\r\n`).join("")}`;
    const expected = [
      "$3\r\nold\r\n",
      list("1", "2"),
      list("b", "2", "a", "1"),
      list("1", "2"),
      list("a", "1", "b", "2"),
      ":1\r\n",
    ];
    expect(seen).toEqual([true, true, expected.join(""), ":0\r\n"]);
  });
});

describe("a scan", () => {
  it("returns each element that stays, while the client deletes the others and adds more", async () => {
    const members = Array.from({ length: 300 }, (_, i) => `m${String(i)}`);
    const [seen, pages] = await withServer(async (engine) => {
      const client = new TestClient(engine);
      client.ask(`SADD s ${members.join(" ")}`);
      const found: string[] = [];
      let cursor = "0";
      let count = 0;
      do {
        const words = client
          .ask(`SSCAN s ${cursor}`)
          .split("\r\n")
          .filter((line) => /^\w/.test(line));
        cursor = words.shift() ?? "0";
        found.push(...words);
        client.ask(`SREM s ${words.join(" ")}`, `SADD s new${String(count++)}`, "SSCAN s 0");
      } while (cursor !== "0");
      return [found, count] as const;
    });
    expect(seen.filter((name) => name.startsWith("m")).sort()).toEqual(members.sort());
    expect(pages).toBeGreaterThanOrEqual(30);
  });
});

describe("an append-only file with a torn end", () => {
  it("loses the whole last transaction, and takes further writes", async () => {
    const replies = await simWorld().run(async (env) => {
      const start = (): Engine => {
        const engine = new Engine(env, () => undefined, { appendonly: true });
        engine.load(() => new Session(engine, "loader"));
        return engine;
      };
      const engine = start();
      const client = new TestClient(engine);
      new TestClient(engine).ask("SUBSCRIBE news");
      client.ask("SET a 1");
      client.ask("MULTI", "INCR a", "PUBLISH news x", "INCR b", "EXEC");
      await env.disk.truncate("appendonly.aof", (env.disk.now?.size("appendonly.aof") ?? 0) - 3);
      return [new TestClient(start()).ask("MGET a b", "INCR a"), new TestClient(start()).ask("GET a")];
    });
    expect(replies).toEqual(["*2\r\n$1\r\n1\r\n$-1\r\n:2\r\n", "$1\r\n2\r\n"]);
  });
});
