import { join } from "node:path";
import { expect, it } from "vitest";
import { explainFailure } from "./screen.ts";

const INIT = `CREATE TABLE rooms (floor int, number int, guest text, bill int DEFAULT 0, PRIMARY KEY (floor, number));
  INSERT INTO rooms SELECT 1, n FROM generate_series(1, 9) n`;

/** Sends the paths 500 ms apart. */
function explain(paths: string, rest: object) {
  const workload = paths.split(" ").map((path, i) => ({
    kind: "http",
    target: "http://api",
    prefix: "xy"[i],
    from: `${500 * (i + 1)}ms`,
    rounds: 1,
    steps: [{ request: `POST /${path}` }],
  }));
  const nodes = [
    { name: "db", program: "postgres", config: { init: INIT } },
    { name: "api", run: join(import.meta.dirname, "fixtures/hotel.cjs"), after: "db" },
  ];
  return explainFailure({ name: "hotel", nodes, workload, ...rest });
}

it.each(["guest", "floor"])("claims no race between two rows, of which one is selected by %s", async (way) => {
  const check = { finally: [{ sql: "SELECT count(guest) FROM rooms", equals: 2 }] };
  const { pattern, screen } = await explain(`book/ann/${way} book/bob`, check);
  expect(pattern).toBeUndefined();
  expect(screen).not.toMatch(/over it|without seeing/);
  expect(screen).toContain("2 requests changed this data, and the failure does not show which one went wrong.");
});

it.each([
  ["charge/7 charge/8", /B held the lock \S*8, and A held the lock \S*7\./],
  ["charge/7 charge", /A held the lock \S*7, and B took no such lock\./],
  ["charge/7/late charge/7/late", /B got the lock \S*7 only after its read/],
  ["charge/7/early charge/7/early", /B had released the lock \S*7 before its write/],
])("names the locks in the race of %s", async (paths, sentence) => {
  const check = { checks: [], finally: [{ sql: "SELECT bill FROM rooms WHERE number = 1", equals: 20 }] };
  const { pattern, screen } = await explain(paths, check);
  expect(pattern).toBe("lost-update");
  expect(screen).toMatch(sentence);
});

it("names the statement that a reset hit before a crash outside any request", async () => {
  const { screen } = await explain("clean", { faults: [{ kind: "reset", at: { after: "api -> db UPDATE rooms" } }] });
  expect(screen).toMatch(
    /UPDATE rooms SET bill = 0 failed at hotel\.cjs:\d+\.\n {2}The process of api threw the error/,
  );
});
