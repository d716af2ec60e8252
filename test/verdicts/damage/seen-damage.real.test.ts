// Damage that a run has seen fails it with the default settings, and a run that tested nothing does not pass.
import { execFileSync } from "node:child_process";
import { cpSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { createFolder } from "../../suite/folder.ts";

function open(name: string) {
  const folder = createFolder({});
  cpSync(join(import.meta.dirname, name), folder.path, { recursive: true });
  symlinkSync(resolve("node_modules"), join(folder.path, "node_modules"));
  const check = (line: string, code: number, text: string | RegExp = "") => {
    const run = folder.run(`${line} --no-report`);
    expect(run.code, run.text).toBe(code);
    expect(run.text).toMatch(text);
    return run.text;
  };
  const append = (file: string, line: string) => folder.write(file, `${folder.read(file)}\n${line}\n`);
  return { ...folder, check, append };
}

describe("seen damage", () => {
  it.each([
    ["election", "cluster", "no-split-brain failed"],
    ["orders", "shop", /no-repeated-work failed[^]*no-lost-work failed/],
    ["locks-and-replicas", "ignores-signal", "6 late writes, of which 6 took effect"],
    ["locks-and-replicas", "plain-delete", "deleted the lock of its successor"],
    ["locks-and-replicas", "dead-replica", "w1 never worked again"],
    ["locks-and-replicas", "read-then-lost", "lacks 53"],
    ["clock-step", "scenario", "recovers failed"],
    ["untested", "succeed", "waiting clients skipped"],
  ])("fails %s/%s", (name, file, text) => {
    open(name).check(`run ${file}.yaml`, 1, text);
  });

  it("prints the key that corrects the fact on which a failure rests", () => {
    const folder = open("election");
    const [key] = /writers: all/.exec(folder.check("run cluster.yaml", 1, "The cluster has one writer"))!;
    folder.edit("cluster.yaml", "count: 3", `count: 3, ${key}`);
    folder.check("run cluster.yaml", 0);
  });

  it.each([
    ["orders", "best-effort"],
    ["locks-and-replicas", "plain-delete"],
  ])("prints the line that makes %s/%s pass", (name, file) => {
    const folder = open(name);
    const [, line = ""] = /hint .* add (\w+: \[.*\])/.exec(folder.check(`run ${file}.yaml`, 1)) ?? [];
    folder.append(`${file}.yaml`, line);
    folder.check(`run ${file}.yaml`, 0);
  });

  it("fails a sweep and a search too", () => {
    const folder = open("election");
    folder.check("sweep cluster.yaml --seeds 1..2", 1, "no-split-brain");
    folder.check("explore cluster.yaml --runs 4", 1, "no-split-brain");
  });

  it("makes a row worse for one second with two leaders", () => {
    const folder = open("election");
    folder.check("run fixed.yaml --update", 0);
    folder.edit("fixed-peer.mjs", "0.9 * LEASE", "1.6 * LEASE");
    folder.check("run fixed.yaml", 1, "new failure: no-split-brain");
  });

  it("is a known failure once its cost is accepted, as by version 0.12, and its amount is still compared", () => {
    const folder = open("orders");
    folder.check("run best-effort.yaml --update", 0, "no-lost-work: shop POST /orders → stats POST /events");
    folder.check("run best-effort.yaml --strict", 1);
    const costs = folder.read("best-effort.accepted").replace(/ {4}fails:\n( {6}.*\n)+/, "");
    expect(costs).not.toContain("no-lost-work");
    folder.write("best-effort.accepted", costs.replace(/revision: \d+/, "revision: 3"));
    folder.check("run best-effort.yaml", 0, "1 known failure");
    folder.write("best-effort.accepted", costs.replace(/lost: \[.*\]/, "lost: [5, 5, 5]"));
    folder.check("run best-effort.yaml", 1, /5 → \d\d/);
  });
});

describe("a correct program", () => {
  it.each([
    ["election", "queueing", "Every rule passed"],
    ["inbox", "scenario", "Every rule passed"],
    ["long-claim", "lease", /came back only at 18\d\d/],
  ])("passes in %s/%s", (name, file, text) => {
    open(name).check(`run ${file}.yaml`, 0, text);
  });

  it("fails if its claim lasts for a working day", () => {
    const folder = open("long-claim");
    folder.edit("lease.mjs", "30 * 60_000", "480 * 60_000");
    folder.check("run lease.yaml", 1, "setting all clocks ahead did");
  });
});

describe("what was not tested", () => {
  it.each([
    ["wrong-host", "Nothing was checked"],
    ["not-tried", "No incident was exercised"],
  ])("leaves %s inconclusive", (file, text) => {
    open("untested").check(`run ${file}.yaml`, 3, text);
  });

  it("includes a job that is gone", () => {
    const folder = open("job-gone");
    folder.check("run worker.yaml --update", 0);
    folder.write("settings.json", '{ "invoiceEveryMs": 3000 }');
    folder.check("run worker.yaml", 3, "POST /invoices to bank is no longer measured");
  });

  it("includes accepted results that only the base has", () => {
    const folder = open("untested");
    folder.check("run retry.yaml --base main", 0);
    folder.check("run retry.yaml --update", 0);
    for (const line of ["init -q -b main", "add -A", "-c user.name=a -c user.email=a@example.com commit -qm first"])
      execFileSync("git", line.split(" "), { cwd: folder.path });
    rmSync(join(folder.path, "retry.accepted"));
    folder.check("run retry.yaml --base main", 3, "retry.accepted does not exist");
  });
});

describe("every call site is broken", () => {
  it("also one whose first call comes late", () => {
    open("late-site").check("run job.yaml", 1, "job.mjs:");
  });

  it("also one behind an accepted crash, and its seed repeats that", () => {
    const folder = open("two-sites");
    folder.check("run job.yaml --update", 0);
    folder.check("run job.yaml", 0, "1 known failure");
    folder.edit("job.mjs", ".catch(() => {})", "");
    folder.check("run job.yaml", 1, "new failure: no-uncaught-exception: job -> books POST /close");
    folder.check("run job.yaml --seed incident.each-call-to-books-fails-once.2", 1, "POST /close");
  });

  it("also the 101st", { timeout: 600_000 }, () => {
    const folder = open("untested");
    folder.node("write-worker.mjs", "100");
    folder.check("run sites.yaml", 1, "worker.mjs:102");
  });
});

describe("the comparison", () => {
  it("knows the job of a server that is never idle", () => {
    const folder = open("busy-server");
    folder.check("run api.yaml --update", 0);
    folder.edit("api.mjs", "PAUSE_MS = 10_000", "PAUSE_MS = 60_000");
    folder.check("run api.yaml", 1, /downtime .* for POST \/totals to books/);
  });

  it("knows a renamed step by its place", () => {
    const folder = open("renamed-route");
    folder.check("run shop.yaml --update", 0);
    folder.edit("api.mjs", "= true", "= false");
    folder.edit("shop.yaml", "/quote", "/price");
    folder.check("run shop.yaml", 1, "downtime 0 s → 56 s for GET /price");
  });
});
