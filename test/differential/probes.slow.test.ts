// Each probe asks the machine one question, and prints the answer. `probes/linux.txt` has the answers of Node.js 26 on Linux 7.3,
// which `probes/record.sh` renews.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { runScenario } from "../../src/examine/examine.ts";
import type { FaultText } from "../../src/sim/faults/registry.ts";
import { Hosts } from "../../src/sim/tcp/hosts.ts";

const FOLDER = join(import.meta.dirname, "probes");
/** What `record.sh` does to the server's machine during a probe. */
const FAULTS: Readonly<Record<string, FaultText[]>> = {
  cut: [{ kind: "partition", shape: "isolate", node: "srv", at: "800ms", for: "14400ms" }],
  moved: [{ kind: "restart", node: "srv", newAddress: true, at: "800ms", down: "100ms" }],
};

/** The simulator's answers where they are not those of Linux. docs/reference/limits.md names each. */
const DIFFERENCES: Readonly<Record<string, string>> = {
  "kB that a silent reader accepts": "176",
  "sync writes of 1 kB until false": "190",
  "sync writes of 100 B until false": "1965",
  "timer ever early by performance.now": "false",
};

/** The timers of Linux may fire an eighth late, so two times agree if their whole seconds do. */
const withWholeSeconds = (line: string): string => line.replace(/(?<= \d+)\.\d$/, "");

function readExpected(name: string): string[] {
  return readFileSync(join(FOLDER, "linux.txt"), "utf8")
    .split(/\r?\n/)
    .filter((line) => line.startsWith(`${name} `))
    .map((line) => line.slice(name.length + 1))
    .map((line) => {
      const [question = ""] = line.split(": ");
      return question in DIFFERENCES ? `${question}: ${DIFFERENCES[question]}` : withWholeSeconds(line);
    });
}

/** Runs a probe twice, because no state of Node.js may survive a run. */
async function readAnswers(name: string, seed: string): Promise<string[]> {
  const first = await runProbe(name, seed);
  expect(await runProbe(name, seed)).toEqual(first);
  return first.answers;
}

async function runProbe(name: string, seed: string): Promise<{ digest: string; answers: string[] }> {
  const run = join(FOLDER, `${name}.cjs`);
  const PEER = Hosts.of(["srv", "cli"]).addressOf("srv") as string;
  const { trace, result } = await runScenario(
    {
      name,
      nodes: [
        { name: "srv", run, env: { ROLE: "server" } },
        { name: "cli", run, env: { ROLE: "client", PEER }, restart: "no" },
      ],
      faults: FAULTS[name] ?? [],
      duration: "100s",
      checks: [],
    },
    { seed, keepTrace: true },
  );
  const answers = Array.from({ length: trace?.count ?? 0 }, (_, id) => trace?.record(id))
    .flatMap((record) => (record?.kind === "point" && record.name === "stdout" ? String(record.fields["text"]) : []))
    .map((line) => withWholeSeconds(line.trimEnd().replace(/^P /, "")));
  return { digest: result.digest, answers };
}

it.each(["udp", "tcp", "fs", "time", "cut", "moved", "group", "clients", "runtime"])(
  "answers the probes of %s as Node.js on Linux does",
  async (name) => {
    expect(await readAnswers(name, "1")).toEqual(readExpected(name));
  },
);

// When a session ends, the seed decides whether its GOAWAY arrives together with the last data and with the FIN.
it("answers the probes of WebSocket and HTTP/2 as Node.js on Linux does, and their races with some seed", async () => {
  const isRace = (line: string): boolean => /^h2 (goaway|destroy)/.test(line);
  const expected = readExpected("web");
  const runs: string[][] = [];
  for (const seed of ["1", "2", "3", "4", "5", "6"]) runs.push(await readAnswers("web", seed));
  for (const answers of runs)
    expect(answers.filter((line) => !isRace(line))).toEqual(expected.filter((line) => !isRace(line)));
  expect(runs).toContainEqual(expected);
});
