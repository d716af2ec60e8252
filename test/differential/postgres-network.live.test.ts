// The same clients against PostgreSQL on this machine's TCP, and against PostgreSQL in the simulator.
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runWithDatabase } from "../packs/stores/postgres/database.ts";
import { hasNamespace, startServer } from "./postgres-server.ts";

const SCRIPT = join(import.meta.dirname, "postgres-cases.mjs");
const STALLED = "active,ClientWrite";

const RESULTS = {
  addresses: "true,true,4,true,true",
  settings: ["9,7200,75,0", "2,1,1,9000", "2,1,1,9000", "9,7200,75,0"],
  slowReader: [STALLED, "55P03", 300],
  slowCopy: [STALLED, "55P03", 300],
  slowReaderTimeout: [STALLED, "done", "57014"],
  slowReaderTimeoutInLargeRow: [STALLED, "55P03", "57014"],
  slowReaderIsNotIdle: [STALLED, STALLED, "done"],
  slowReaderTerminated: [STALLED, "", "lost"],
  slowReaderLeaves: [STALLED, "", "lost"],
  slowListener: ["idle,ClientWrite", 3000],
  slowWriter: ["active,ClientRead", "55P03", "active,ClientRead", "57014"],
};

/** Seconds until a backend gives up its lock. */
const TIMES = {
  zeroWindow: 2.5,
  liveClient: "kept",
  leavesDuringNotices: 0.3,
  leavesBehindUnreadBytes: 0.1,
  ...(hasNamespace && {
    cutWithDefaults: "kept",
    cutWithSet: 2.7,
    cutWithOptions: 4.7,
    cutWithRole: 2.7,
    cutAfterReset: "kept",
    cutWithUserTimeout: 4.7,
    cutWithOnlyUserTimeout: "kept",
    cutBeforeAnswer: 2.9,
    cutBeforeAnswerWithProbes: "kept",
    cutInStatement: "kept",
    cutInCheckedStatement: 2.7,
    cutInTransaction: 1.7,
  }),
};

let server: Awaited<ReturnType<typeof startServer>>;
beforeAll(async () => void (server = await startServer()));
afterAll(() => server.stop());

type Results = Record<string, unknown>;

async function playBoth(cases: object, more: object = {}): Promise<{ real: Results; simulated: Results }> {
  const parse = (lines: string[]): Results =>
    Object.fromEntries(lines.map((line) => JSON.parse(line) as [string, unknown]));
  const names = Object.keys(cases);
  const env = { CASES: names.join(), ...more };
  const output = await server.run([process.execPath, SCRIPT], { ...env, IS_REAL: "1" });
  const scenario = {
    nodes: [
      { name: "db", program: "postgres", config: { port: 6432 } },
      { name: "app", run: SCRIPT, after: "db", env: { ...env, PGHOST: "db", PGPORT: 6432, PGUSER: "postgres" } },
    ],
    faults: names
      .filter((name) => name.startsWith("cut"))
      .map((name) => ({ kind: "hold", at: { before: `db CUT ${name}` }, for: "20s" })),
    duration: "40s",
  };
  return { real: parse(output.trim().split("\n")), simulated: parse((await runWithDatabase({ scenario })).lines) };
}

describe("PostgreSQL on simulated TCP, as on real TCP,", () => {
  it("knows its addresses, and waits for slow clients", async () => {
    expect(await playBoth(RESULTS)).toEqual({ real: RESULTS, simulated: RESULTS });
  });

  it("gives up a client after the same time", async () => {
    const { real, simulated } = await playBoth(TIMES, { AT_ONCE: "1" });

    // A busy machine only adds to a real time.
    const near = (late: number) =>
      Object.fromEntries(
        Object.entries(TIMES).map(([name, time]) => [
          name,
          typeof time === "string"
            ? time
            : expect.toSatisfy((got: number) => got > time - 0.6 && got < time + late, `${time} s`),
        ]),
      );
    expect({ real, simulated }).toEqual({ real: near(1.5), simulated: near(0.4) });
  });
});
