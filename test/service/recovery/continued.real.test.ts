// Checks that commands continue a run in place of repeating it. `npm run bench:continued` measures what that saves.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runScenario, simulate } from "../../../src/index.ts";
import { watchSimulations, type EndedSimulation } from "../../../src/lab/run/simulations.ts";
import { run } from "../../e2e/npm.ts";
import { faultline, testFolder } from "../../e2e/run-cli.ts";

interface Coverage {
  readonly result: { functions: { functionName: string; ranges: { count: number }[] }[] }[];
}

const folder = testFolder();

function createPeers(file = resolve("bench/cluster/peer.mjs")) {
  return {
    nodes: [{ name: "n", count: 3, run: file, env: { ID: "{id}", PEERS: "{peers}" } }],
    workload: [
      { kind: "http", target: "http://n:8000", clients: 3, rate: "6/s", steps: [{ request: "POST /bookings" }] },
    ],
  } as const;
}

const LIMIT = { duration: "25s", expect: [{ metric: "overlap", max: "0s" }] };
const CUT = { ...LIMIT, faults: [{ kind: "partition", shape: "isolate", node: "leader", at: "8s", for: "8s" }] };
const STALE = { ...createPeers(resolve("test/releases/0.12.0/programs/stale-peer.mjs")), ...CUT };

function tally(purposes: readonly string[]): Record<string, number> {
  return Object.fromEntries(purposes.map((purpose) => [purpose, purposes.filter((other) => other === purpose).length]));
}

/** Runs a command on a scenario. @returns its exit code, and the number of simulations for each purpose. */
function count(line: string, scenario: object) {
  folder.write("own.yaml", JSON.stringify({ name: "own", ...scenario }));
  const { code, stderr } = faultline(folder.path, [...line.split(" "), "own.yaml", "--reporter", "verbose"]);
  return { code, ...tally([...stderr.matchAll(/^ {2}(.+), seed \S+ +[\d.]+ +[\d.]+$/gm)].map((row) => row[1]!)) };
}

/** The number of all simulations in a result of {@link count}. */
function sumUp({ code: _code, ...purposes }: ReturnType<typeof count>): number {
  return Object.values<number>(purposes).reduce((sum, number) => sum + number, 0);
}

it("makes one simulation for each timing of a table with a limit", () => {
  const incidents = { timings: 2, only: ["the leader of n is isolated", "the leader of n is killed"] };
  const made = count("run --workers 1", { ...createPeers(), ...LIMIT, incidents });
  expect(made).toMatchObject({ code: 0, timing: 4 });
  expect(made).not.toHaveProperty("long run");
  expect(sumUp(made)).toBeLessThanOrEqual(9);
});

it("measures no scale of storms for the seed of another row", () => {
  const made = count("run --no-report --seed incident.the-leader-of-n-is-killed.1", {
    ...createPeers(),
    incidents: "all",
  });
  expect(made).toMatchObject({ code: 0, "first baseline": 1 });
  expect(made).not.toHaveProperty("reaction probe");
});

it("makes one simulation for each seed of a sweep, and of the search of a cluster", () => {
  const swept = count("sweep --seeds 1..4 --workers 1", { ...createPeers(), ...CUT });
  expect(swept).toMatchObject({ code: 0, run: 4 });
  expect(sumUp(swept)).toBeLessThanOrEqual(5);
  const searched = count("explore --runs 6 --workers 1", { ...createPeers(), ...CUT });
  expect(searched).toMatchObject({ code: 0, run: 6 });
  expect(searched).not.toHaveProperty("long run");
  expect(sumUp(searched)).toBeLessThanOrEqual(12);
});

it("continues the run of a workload with a client module", async () => {
  folder.write(
    "beat.mjs",
    `setInterval(() => fetch("http://bank/rates").then((answer) => answer.text(), () => {}), 1000);`,
  );
  const client = join(folder.path, "ids.mjs");
  folder.write("ids.mjs", `export const generate = async () => crypto.randomUUID();`);
  const made: EndedSimulation[] = [];
  onTestFinished(watchSimulations({ onEnd: (simulation) => made.push(simulation) }));
  const { result } = await runScenario(
    {
      name: "ids",
      nodes: [
        { name: "worker", run: join(folder.path, "beat.mjs") },
        { name: "bank", program: "http-stub", config: { routes: { "GET /rates": { status: 200 } } } },
      ],
      workload: [{ kind: "unique-ids", client, target: "bank", until: "8s" }],
      faults: [{ kind: "crash", node: "bank", at: "7s", for: "2s" }],
      duration: "10s",
    },
    { seed: 1 },
  );
  expect(result.exitCode).toBe(0);
  expect(made.map(({ purpose }) => purpose)).not.toContain("long run");
  expect(made.filter(({ purpose }) => purpose === "run")).toMatchObject([{ isContinued: true }]);
});

it("explains the failure of a sweep as often for six seeds as for one", () => {
  const one = count("sweep --seeds 1 --workers 1", STALE);
  expect(one).toMatchObject({ code: 1, run: 1 });
  expect(count("sweep --seeds 1..6 --workers 1", STALE)).toEqual({ ...one, run: 6 });
});

it("makes one baseline for a run with two leaders", () => {
  expect(count("run --no-report", STALE)).toMatchObject({ code: 1, baseline: 1, run: 1 });
});

it("makes one simulation for each script, and one baseline for all", async () => {
  const made: string[] = [];
  onTestFinished(watchSimulations({ onEnd: ({ purpose }) => made.push(purpose) }));
  for (const cut of ["8s", "9s", "10s"] as const)
    await simulate(createPeers(), async (sim) => {
      await sim.sleep("8s");
      sim.isolate(await sim.until(() => sim.leader()));
      await sim.sleep(cut);
      sim.heal();
      await sim.sleep("5s");
    });
  expect(tally(made)).toEqual({ baseline: 1, run: 3 });
});

it("validates as many scenarios for each further row of a table's own", () => {
  folder.write(
    "idle.mjs",
    `setInterval(() => fetch("http://bank/rates").then((answer) => answer.text(), () => {}), 1000);`,
  );
  const countValidations = (rows: number): number => {
    const add = Array.from({ length: rows }, (_, i) => ({
      name: `own ${i}`,
      faults: [{ kind: "crash", node: "bank", for: "1s" }],
    }));
    const bank = { name: "bank", program: "http-stub", config: { routes: { "GET /rates": { status: 200 } } } };
    const nodes = [{ name: "worker", run: "./idle.mjs" }, bank];
    folder.write("rows.yaml", JSON.stringify({ nodes, duration: "10s", incidents: { timings: 1, only: [], add } }));
    const coverage = join(folder.path, `coverage-${rows}`);
    const command = [
      process.execPath,
      resolve("dist/cli/start.js"),
      "run",
      "rows.yaml",
      "--workers",
      "1",
      "--no-report",
    ];
    expect(run(folder.path, command, { NODE_V8_COVERAGE: coverage }).code).toBe(0);
    return readdirSync(coverage)
      .flatMap((file) => (JSON.parse(readFileSync(join(coverage, file), "utf8")) as Coverage).result)
      .flatMap(({ functions }) => functions.filter(({ functionName }) => functionName === "checkScenario"))
      .reduce((sum, { ranges }) => sum + ranges[0]!.count, 0);
  };
  const [two = 0, four = 0, six = 0] = [2, 4, 6].map(countValidations);
  expect(four).toBeGreaterThan(two);
  expect(six - four).toBe(four - two);
});
