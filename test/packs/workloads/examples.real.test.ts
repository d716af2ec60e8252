import { existsSync, readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { describe, expect, it } from "vitest";
import { runFile } from "../http/stack.ts";
import { hasServer, IS_SUPPORTED } from "../threaded/installed.ts";
import { findAnomaly, findVerdict } from "./run.ts";

const FOLDER = "examples/workloads";
const hasEtcd = (process.env["PATH"] ?? "").split(delimiter).some((folder) => existsSync(join(folder, "etcd")));

async function expectAnomaly(name: string, rule: string, kind: string): Promise<void> {
  const ran = await runFile(`${FOLDER}/${name}.yaml`);
  expect(ran.outcome).toBe("violated");
  expect(findAnomaly(ran, rule)?.kind).toBe(kind);
}

async function expectToHold(name: string): Promise<readonly string[]> {
  const { findings, outcome, result } = await runFile(`${FOLDER}/${name}.yaml`);
  expect(findings).toBe("");
  expect(outcome).toBe("holds");
  return result.notes ?? [];
}

it.each(readdirSync(FOLDER).filter((name) => name.endsWith(".js")))("the client %s has at most 25 lines", (name) => {
  expect(readFileSync(`${FOLDER}/${name}`, "utf8").trimEnd().split("\n").length).toBeLessThanOrEqual(25);
});

describe("PostgreSQL", () => {
  it("shows G2-item at REPEATABLE READ", () => expectAnomaly("postgres-repeatable-read", "isolation", "G2-item"));
  it("shows nothing else there", async () => {
    const notes = await expectToHold("postgres-snapshot-isolation");
    expect(notes).toContain("isolation: the history has G2-item, which snapshot-isolation allows.");
  });
  it("holds at SERIALIZABLE", () => expectToHold("postgres-serializable"));
});

describe.runIf(hasServer("mariadb"))("MariaDB", () => {
  it("shows G-single at REPEATABLE READ", () => expectAnomaly("mariadb-repeatable-read", "isolation", "G-single"));
  it("holds at SERIALIZABLE", () => expectToHold("mariadb-serializable"));
});

describe.runIf(hasServer("mongodb"))("a replica set of MongoDB in a partition", () => {
  it("loses elements with w=1", () => expectAnomaly("mongodb-w1", "set-complete", "lost-write"));
  it("keeps them with w=majority", () => expectToHold("mongodb-majority"));
});

// The guide's test runs the scenario that loses elements.
describe.runIf(hasServer("redis-server"))("Redis with Sentinel in a partition", () => {
  it("keeps the elements for which it waited", () => expectToHold("sentinel-wait"));
});

describe.runIf(IS_SUPPORTED && hasEtcd)("etcd in a partition", () => {
  it("is not linearizable with serializable reads", async () => {
    expect(findVerdict(await runFile(`${FOLDER}/etcd-serializable.yaml`), "linearizable")).toBe("violated");
  });
  it("is linearizable with its default reads", () => expectToHold("etcd-linearizable"));
});
