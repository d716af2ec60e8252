import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { buildPageContent } from "../../../src/report/model/page-content.ts";
import { renderHtml } from "../../../src/report/page/html.ts";
import { expectFirstScreen, explainWithTrials, listMarks } from "../../explain/first-screen.ts";
import { runFile, type Ran } from "../http/stack.ts";
import { HAS_ETCD, hasServer } from "../../hosts/threaded/installed.ts";
import { findAnomaly, findVerdict } from "./run.ts";

const FOLDER = "examples/workloads";

async function expectAnomaly(name: string, rule: string, kind: string): Promise<Ran> {
  const ran = await runFile(`${FOLDER}/${name}.yaml`);
  expect(ran.outcome).toBe("violated");
  expect(findAnomaly(ran, rule)?.kind).toBe(kind);
  return ran;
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
  it("shows G2-item at REPEATABLE READ", async () => {
    const ran = await expectAnomaly("postgres-repeatable-read", "isolation", "G2-item");
    await expectFirstScreen(ran, { faults: [], operations: ["db T# ✓", "db T#"], says: ["closes a cycle"] });
    const page = renderHtml(buildPageContent(ran.result, ran.trace, { isBare: false }), undefined);
    expect(page).toMatch(/<div class="cycle".*missed T2.*missed T1/);
  });
  it("shows nothing else there", async () => {
    const notes = await expectToHold("postgres-snapshot-isolation");
    expect(notes).toContain("isolation: the history has G2-item, which snapshot-isolation allows.");
  });
  it("holds at SERIALIZABLE", () => expectToHold("postgres-serializable"));
});

describe.runIf(hasServer("mariadb"))("MariaDB", () => {
  it("shows G-single at REPEATABLE READ", async () => {
    const ran = await expectAnomaly("mariadb-repeatable-read", "isolation", "G-single");
    await expectFirstScreen(ran, { faults: [], operations: ["db T# ✓", "db T#"], says: ["closes a cycle"] });
  });
  it("holds at SERIALIZABLE", () => expectToHold("mariadb-serializable"));
});

describe.runIf(hasServer("mongodb"))("a replica set of MongoDB in a partition", () => {
  it("loses elements with w=1", async () => {
    const explanation = await expectFirstScreen(await expectAnomaly("mongodb-w1", "set-complete", "lost-write"), {
      faults: ["partition"],
      operations: ["db1 add # ✓", "db1 read: has #", "db1 read: lacks #", "db2 read: lacks #", "db3 read: lacks #"],
      messages: ["db2 dropped", "db3 dropped"],
      says: [/takes over from db1 as primary|becomes primary while db1/, /db1 rolls back \d+ writes/],
    });
    expect(explanation.headline).toMatch(/^\d+ acknowledged writes to db1 are lost$/);
  });
  it("keeps them with w=majority", () => expectToHold("mongodb-majority"));
});

describe.runIf(hasServer("redis-server"))("Redis with Sentinel in a partition", () => {
  it("loses elements while it has two primaries", async () => {
    const explanation = await expectFirstScreen(await expectAnomaly("sentinel-async", "set-complete", "lost-write"), {
      faults: ["partition"],
      operations: ["redis1 add # ✓", "redis1 read: has #", "redis1 read: lacks #", "redis2 read: lacks #"],
      messages: ["redis2 dropped"],
      says: ["redis2 becomes primary while redis1 still is", "redis1 discards its data"],
    });
    expect(listMarks(explanation, "writes")).toMatchObject([{ node: "redis1", isLost: true }]);
    expect(listMarks(explanation, "conflict")).toMatchObject([{ nodes: ["redis1", "redis2"] }]);
  });
  it("keeps the elements for which it waited", () => expectToHold("sentinel-wait"));
});

describe.runIf(HAS_ETCD)("etcd in a partition", () => {
  it("is not linearizable with serializable reads", async () => {
    const ran = await runFile(`${FOLDER}/etcd-serializable.yaml`);
    expect(findVerdict(ran, "linearizable")).toBe("violated");
    // The seed and the version of etcd decide which member leads, and which operations meet.
    const explanation = await explainWithTrials(ran);
    const [cutOff] = ran.result.faults[0]!.groups[0]!;
    expect(listMarks(explanation, "fault").map(({ text }) => text)).toEqual([`${cutOff} is cut off`]);
    expect(listMarks(explanation, "operation").at(-1)).toMatchObject({ node: cutOff, tone: "bad" });
    expect(listMarks(explanation, "message").find(({ node }) => node === cutOff)?.fate).toBe("dropped");
  });
  it("is linearizable with its default reads", () => expectToHold("etcd-linearizable"));
});
