// Replays a kept finding of each service that measures the search, and reads its first screen.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { loadFile } from "../../src/cli/scenario-files.ts";
import type { FaultInput } from "../../src/lab/scenario/model.ts";
import { explainFailure, listLines } from "./screen.ts";

/** The pattern, the number of parties, and a part of each line at fault. */
const SERVICES: Record<string, [string | undefined, number, ...string[]]> = {
  "blind-retry": ["effect-twice", 1, "await retry(3"],
  "check-then-act": ["check-then-act", 2, "await redis.get(", '"used");'],
  "double-booking": ["check-then-insert", 2, "SELECT 1 FROM bookings", "INSERT INTO bookings"],
  "dual-write": ["half-done", 2, 'redis.sadd("shipments"'],
  "early-ack": ["half-done", 1, "redis.brpop(", "outside/effects"],
  "elected-cron": ["lost-update", 2, "redis.eval(LEAD", 'redis.get("last-batch")', 'redis.set("last-batch"'],
  "fail-open": ["effect-twice", 2, "claims.set(", "pay/payouts"],
  "json-file": [undefined, 2, "fs.writeFileSync("],
  "lock-expiry": [
    "lost-update",
    2,
    'redis.set("lock:invoices"',
    'redis.get("last-invoice")',
    'redis.set("last-invoice"',
  ],
  "lost-event": ["half-done", 2, "INSERT INTO orders", "broker/events"],
  "mail-queue": ["effect-twice", 2, "mail/mails"],
  // The bug is in the reconnection, which touches no lost id. So the screen has only the line whose message was lost.
  "price-feed": [undefined, 2, "socket.send("],
  recovery: ["half-done", 1, 'redis.del("journal")', "outside/effects"],
  "stale-fill": ["stale-write", 2, 'call("GET"', "else await redis.set(", "else await redis.del("],
};

/** Their sources mark the check and the write. */
const RACES = {
  "catalog.mjs": "stale-write",
  "gift-cards.mjs": "lost-update",
  "invitations.mjs": "check-then-insert",
  "on-call.cjs": "write-skew",
  "refresh-tokens.mjs": "check-then-act",
  "shipping.cjs": "lost-update",
};

async function replay(name: string) {
  const { input } = (await loadFile(`test/search/findings/${name}.yaml`))[0]!;
  return explainFailure(input, input.found!.seed);
}

describe("the first screen of a finding", () => {
  it("has a fault as a cause only if the failure disappears without it", async () => {
    const { input } = (await loadFile("test/search/findings/blind-retry.yaml"))[0]!;
    const faults: FaultInput[] = [
      { id: "clock", kind: "skew", node: "api", offset: "2ms", at: "0s" },
      { id: "aimed", kind: "skew", node: "api", offset: "3ms", at: { before: "api -> pay POST /charges" } },
      ...input.faults!,
    ];
    const { lede, rows, result } = await explainFailure({ ...input, faults }, input.found!.seed);
    expect(result.account!.neededFaults).toEqual(["hold-1"]);
    expect(lede.filter((sentence) => sentence.includes("wall clock"))).toEqual([]);
    expect(rows.filter(({ type }) => type === "fault").map(({ text }) => text)).toEqual([
      expect.stringContaining("is delayed"),
    ]);
  });

  it.each(Object.entries(RACES))("has the check and the write in %s", async (file, pattern) => {
    const explanation = await replay(file.replace(/\..*/, ""));
    const source = readFileSync(`test/search/races/${file}`, "utf8").split("\n");
    const wanted = source.flatMap((line, i) => (line.includes("// race: ") ? i + 1 : []));
    expect([explanation.pattern, explanation.columns.length, wanted.length]).toEqual([pattern, 2, 2]);
    expect(listLines(explanation.lede.join(" "), file)).toEqual(expect.arrayContaining(wanted));
  });

  it.each(Object.entries(SERVICES))("has the lines at fault in %s", async (name, [pattern, parties, ...parts]) => {
    const explanation = await replay(name);
    const source = readFileSync(`test/search/services/${name}.js`, "utf8").split("\n");
    const wanted = parts.map((part) => source.findIndex((line) => line.includes(part)) + 1);
    expect([explanation.pattern, explanation.columns.length]).toEqual([pattern, parties]);
    expect(listLines(explanation.screen, `${name}.js`)).toEqual(expect.arrayContaining(wanted));
    expect(explanation.screen.split("\n").length).toBeLessThan(30);
  });
});

it("explains a retry that overtakes its first attempt as a repetition, and not as a race", async () => {
  const [shop] = await loadFile("examples/checkout/restarted.yaml");
  const at = { before: "api -> cache HSET order:*", nth: 2 };
  const faults: FaultInput[] = [{ kind: "partition", shape: "split", groups: [["caller"], ["cache"]], at, for: "10s" }];
  const nodes = shop!.input.nodes.map((node) => (node.run ? { ...node, run: "examples/checkout/server.js" } : node));
  const { pattern, remedy, screen } = await explainFailure({ ...shop!.input, nodes, faults }, "incidents-1");
  expect(pattern).toBe("effect-twice");
  expect(screen).toContain("Its retry B made the call again");
  expect(remedy).toContain("idempotency key");
});
