import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { startHttpOfd, type HttpOfd } from "../../src/live/http-ofd-server.ts";
import { startTillServer, type TillServer, type TillServerOptions } from "../../src/live/http-till-server.ts";
import { RedisServer } from "./redis-server.ts";

let folder = "";
let ofd: HttpOfd;
let tills: TillServer[] = [];
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "faultline-till-"));
  ofd = await startHttpOfd();
});
afterEach(async () => {
  for (const till of tills) await till.close();
  tills = [];
  await ofd.close();
  rmSync(folder, { recursive: true });
});

/** A till that syncs when it is asked. */
async function start(options: Partial<TillServerOptions> = {}): Promise<TillServer> {
  const config = { syncIntervalMs: 0, ...options.config };
  const id = options.id ?? "pos-1";
  const till = await startTillServer({ id, folder: join(folder, id), ofd: ofd.url, ...options, config });
  tills.push(till);
  return till;
}

interface Answer {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
  readonly headers: Headers;
}

async function ask(till: TillServer, path: string, request: RequestInit = {}): Promise<Answer> {
  const response = await fetch(`${till.url}${path}`, request);
  return { status: response.status, body: (await response.json()) as Answer["body"], headers: response.headers };
}

function create(till: TillServer, key: string, body: string, headers: Record<string, string> = {}): Promise<Answer> {
  const given = { "Idempotency-Key": key, "Content-Type": "application/json", ...headers };
  return ask(till, "/receipts", { method: "POST", headers: given, body });
}

describe("a till behind HTTP", () => {
  it("stores a receipt once for its key, and brings it to the OFD as it was written", async () => {
    const till = await start();
    const sale = '{"sum": 12.50, "number": 90071992547409931}';
    const first = await create(till, "pos-1:000001", sale);
    const again = await create(till, "pos-1:000001", sale);
    expect(first).toMatchObject({ status: 201, body: { id: "pos-1:000001", posId: "pos-1", status: "pending" } });
    expect([again.status, again.body]).toEqual([201, first.body]);
    expect(await create(till, "pos-1:000001", "{}")).toMatchObject({ status: 409, body: { code: "RECEIPT_CONFLICT" } });
    const sync = await ask(till, "/sync", { method: "POST" });
    expect(sync).toMatchObject({ status: 200, body: { result: "drained", synced: 1, failures: 0 } });
    expect(ofd.register.accepted).toMatchObject([{ key: "pos-1:000001", posId: "pos-1", payload: sale }]);
    const status = { till: "pos-1", receipts: { pending: 0, syncing: 0, synced: 1, failed: 0 }, breaker: "closed" };
    expect((await ask(till, "/status")).body).toEqual(status);
    expect((await create(till, "pos-1:000001", sale)).body).toMatchObject({ status: "synced", hlc: first.body["hlc"] });
  });

  it("takes a key in quotes for the same key", async () => {
    const till = await start();
    const quoted = await create(till, '"pos-1:1"', "{}");
    expect(quoted).toMatchObject({ status: 201, body: { id: "pos-1:1" } });
    expect((await create(till, "pos-1:1", "{}")).body).toEqual(quoted.body);
  });

  it("gives no receipt up for a gateway's 400", async () => {
    const gateway = createServer((request, response) => {
      request.resume();
      response.writeHead(400, { "Content-Type": "text/html" }).end("<html>400 Bad Request</html>");
    });
    await once(gateway.listen(0, "127.0.0.1"), "listening");
    const till = await start({ ofd: `http://127.0.0.1:${(gateway.address() as AddressInfo).port}` });
    for (const key of ["a", "b"]) await create(till, key, "{}");
    expect((await ask(till, "/sync", { method: "POST" })).body).toMatchObject({ result: "failed", failures: 1 });
    expect((await ask(till, "/status")).body["receipts"]).toMatchObject({ pending: 2, failed: 0 });
    gateway.close().closeAllConnections();
  });

  it("lists abandoned receipts, and sends those again that an operator names, or all", async () => {
    const till = await start({ config: { retriesMax: 1 } });
    const retry = (body: string, type = "application/json"): Promise<Answer> =>
      ask(till, "/failed/retry", { method: "POST", headers: { "Content-Type": type }, body });
    for (const key of ["a", "b", "c"]) await create(till, key, "{}");
    ofd.setMode({ mode: "failing" });
    await ask(till, "/sync", { method: "POST" });
    expect((await ask(till, "/failed")).body["receipts"]).toMatchObject([{ id: "a" }, { id: "b" }, { id: "c" }]);
    ofd.setMode({ mode: "success" });
    expect(await retry('{"ids":["b","x"]}')).toMatchObject({ status: 404, body: { code: "RECEIPT_UNKNOWN" } });
    expect(await retry('{"id":"b"}')).toMatchObject({ status: 400, body: { code: "NO_IDS" } });
    expect((await retry("{}", "text/plain")).status).toBe(415);
    expect((await retry('{"ids":["b"]}')).body).toEqual({ retried: ["b"] });
    await ask(till, "/sync", { method: "POST" });
    expect((await retry("{}")).body).toEqual({ retried: ["a", "c"] });
    await ask(till, "/sync", { method: "POST" });
    expect(ofd.register.accepted.map(({ key }) => key)).toEqual(["b", "a", "c"]);
  });

  it("stores one of many that come at once under a key", async () => {
    const till = await start();
    const answers = await Promise.all(Array.from({ length: 20 }, () => create(till, "pos-1:1", "{}")));
    expect(new Set(answers.map(({ status, body }) => `${String(status)} ${String(body["hlc"])}`)).size).toBe(1);
    expect((await ask(till, "/status")).body["receipts"]).toMatchObject({ pending: 1 });
  });

  it("says what is wrong with a request", async () => {
    const till = await start({ config: { capacity: 1 }, bodyBytesMax: 100 });
    const post = { method: "POST" };
    const answers = [
      await ask(till, "/"),
      await ask(till, "/receipts"),
      await ask(till, "/status", post),
      await create(till, "a", "{}", { "Content-Type": "text/plain" }),
      await create(till, "", "{}"),
      await create(till, "a b", "{}"),
      await create(till, "a", "{"),
      await create(till, "a", JSON.stringify("x".repeat(99))),
      await create(till, "a", JSON.stringify("x".repeat(98))),
      await create(till, "b", "{}"),
    ];
    expect(answers.map(({ status, body }) => `${String(status)} ${String(body["code"])}`)).toEqual([
      "404 NOT_FOUND",
      "405 METHOD_NOT_ALLOWED",
      "405 METHOD_NOT_ALLOWED",
      "415 CONTENT_TYPE",
      "400 NO_KEY",
      "400 RECEIPT_INVALID",
      "400 NO_JSON",
      "413 TOO_LARGE",
      "201 undefined",
      "503 BUFFER_FULL",
    ]);
    expect(answers[1]?.headers.get("allow")).toBe("POST");
    expect(answers.at(-1)?.headers.get("retry-after")).toBe("5");
    expect(answers[0]?.body["reason"]).toBe(
      "There is no /; try POST /receipts, POST /sync, GET /status, GET /failed, POST /failed/retry.",
    );
  });

  it("goes on after a restart, above the numbers of its life before", async () => {
    const first = await start();
    await create(first, "pos-1:1", "{}");
    await ask(first, "/sync", { method: "POST" });
    await create(first, "pos-1:2", "{}");
    await first.close();
    const second = await start();
    expect((await ask(second, "/sync", { method: "POST" })).body).toMatchObject({ result: "drained", synced: 1 });
    const numbers = ofd.register.accepted.map(({ fencing }) => BigInt(fencing));
    expect(numbers).toHaveLength(2);
    expect((numbers[1] ?? 0n) - (numbers[0] ?? 0n)).toBeGreaterThan(2n ** 31n);
  });

  it("gives no receipt up, however long the OFD is away", async () => {
    const till = await start({ config: { failureThreshold: 100 } });
    await create(till, "a", "{}");
    ofd.setMode({ mode: "failing" });
    for (let i = 0; i < 25; i++) await ask(till, "/sync", { method: "POST" });
    expect((await create(till, "a", "{}")).body).toMatchObject({ status: "pending", retryCount: 25 });
  });

  it("ends in order: who waits for a sync is answered, and nothing more is sent", async () => {
    const till = await start();
    for (const key of ["a", "b", "c"]) await create(till, key, "{}");
    ofd.setMode({ mode: "slow", byMs: 200 });
    const syncing = ask(till, "/sync", { method: "POST" });
    while (ofd.register.attempts === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    await Promise.all([till.close(), till.close()]);
    expect((await syncing).body).toEqual({ result: "ended", synced: 1, failures: 0 });
    expect(ofd.register.accepted.map(({ key }) => key)).toEqual(["a"]);
    await expect(fetch(till.url)).rejects.toThrow("fetch failed");
    expect((await ask(await start(), "/status")).body["receipts"]).toMatchObject({ pending: 2, syncing: 0, synced: 1 });
  });

  it("refuses what is no till, no OFD, and a port that is taken, and leaves the folder free", async () => {
    await expect(start({ id: "Till 1" })).rejects.toMatchObject({ code: "TILL_CONFIG" });
    await expect(start({ ofd: "ofd.example" })).rejects.toMatchObject({ code: "TILL_CONFIG" });
    await expect(start({ port: ofd.port })).rejects.toMatchObject({ code: "EADDRINUSE" });
    expect((await ask(await start(), "/status")).status).toBe(200);
  });

  it("closes a connection whose request has no end", async () => {
    const till = await start({ bodyBytesMax: 1_000 });
    const socket = connect(till.port, "127.0.0.1").on("error", () => undefined);
    const head = "POST /receipts HTTP/1.1\r\nHost: a\r\nIdempotency-Key: a\r\nContent-Type: application/json\r\n";
    socket.write(`${head}Transfer-Encoding: chunked\r\n\r\n`);
    const flood = setInterval(() => socket.write(`1000\r\n${"x".repeat(4_096)}\r\n`), 1);
    await new Promise((resolve) => socket.once("close", resolve).resume());
    clearInterval(flood);
  });
});

const hasRedis = spawnSync("redis-server", ["--version"]).status === 0;

describe.skipIf(!hasRedis)("tills that share a Redis", () => {
  it("send one at a time, and wait while it is away", async () => {
    const redis = await RedisServer.start();
    const away: string[] = [];
    const shared: Partial<TillServerOptions> = {
      redis: `127.0.0.1:${String(redis.port)}`,
      config: { lockWaitMs: 0 },
      log: (level) => void away.push(level),
    };
    const one = await start({ ...shared, id: "pos-1" });
    const two = await start({ ...shared, id: "pos-2" });
    for (const [till, key] of [
      [one, "a"],
      [two, "b"],
    ] as const)
      await create(till, key, "{}");
    const sync = async (till: TillServer): Promise<unknown> =>
      (await ask(till, "/sync", { method: "POST" })).body["result"];
    try {
      // Connected a moment after it was opened.
      while ((await sync(one)) === "unavailable") await new Promise((resolve) => setTimeout(resolve, 10));
      ofd.setMode({ mode: "slow", byMs: 300 });
      await create(one, "c", "{}");
      const first = sync(one);
      while (ofd.register.attempts === 1) await new Promise((resolve) => setTimeout(resolve, 5));
      expect([await sync(two), await first]).toEqual(["skipped", "drained"]);
      expect(await sync(two)).toBe("drained");
    } finally {
      await redis.stop();
    }
    while (away.length < 2) await new Promise((resolve) => setTimeout(resolve, 5));
    expect([await sync(one), away]).toEqual(["unavailable", ["warning", "warning"]]);
  });
});
