import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { faultlineInProcess } from "./in-process.ts";
import { faultline, type CliOutcome } from "./run-cli.ts";

const WRITE_SKEW = readFileSync(new URL("../../examples/histories/write-skew.edn", import.meta.url), "utf8");
const folder = mkdtempSync(join(tmpdir(), "faultline-check-"));
afterAll(() => rmSync(folder, { recursive: true }));

function check(text: string, ...flags: string[]): Promise<CliOutcome> {
  writeFileSync(join(folder, "h.txt"), text);
  return faultlineInProcess(folder, ["check", "h.txt", ...flags]);
}

const read = (result: string): string => `0 :invoke :read nil\n0 :ok :read ${result}\n`;
const add = "1 :invoke :add 1\n1 :ok :add 1\n";

describe("faultline check", () => {
  it("prints the cycle of a write skew, and writes a page with it", async () => {
    const { code, stdout } = await check(WRITE_SKEW);
    expect(code).toBe(1);
    expect(stdout).toContain("T1 -rw→ T2: T1 read key bob as [] and missed T2's append of 2");
    expect(stdout).toContain("✗ The history violates serializable: G2-item.");
    expect(readFileSync(join(folder, "reports/check/h.txt.html"), "utf8")).toContain(
      '<code class="key">append 2 to bob</code>',
    );
  });

  it.each([
    [read("0"), ["--initial", "0"], 1, 0],
    [read("{0 -1, 1 11}"), ["--allow-negative"], 1, 0],
    [read("{0 5, 1 5}"), ["--total", "100"], 0, 1],
    [add + add + read("1") + read("2"), ["--model", "eventual-counter"], 1, 0],
  ])("judges %j otherwise with %j", async (text, flags, without, withFlags) => {
    expect((await check(text)).code).toBe(without);
    expect((await check(text, ...flags)).code).toBe(withFlags);
  });

  it("does not pass a history without a read", async () => {
    expect(await check(add + add)).toMatchObject({ code: 3, stdout: expect.stringContaining("Inconclusive: no read") });
  });

  it.each([
    [
      add + read("1") + "2 :invoke :enqueue 1",
      [],
      'h.txt:5:1 HISTORY_OPERATION: "enqueue" is not an operation of the model counter',
    ],
    ["0 :invoke :peek nil", [], 'h.txt:1:1 HISTORY_OPERATION: "peek" is not an operation of any model'],
    [`${add}1 :ok`, [], "h.txt:3:1 HISTORY_FORMAT: Invalid event"],
    [read("1"), ["--level", "serializable"], "--level applies to list-append and rw-register"],
    [WRITE_SKEW, ["--level", "serialisable"], "Did you mean serializable?"],
  ])("refuses %j with %j", async (text, flags, message) => {
    expect(await check(text, ...flags)).toMatchObject({
      code: 2,
      stdout: "",
      stderr: expect.stringContaining(message),
    });
  });

  it("refuses a file that is too large without reading it", async () => {
    writeFileSync(join(folder, "large.edn"), "");
    truncateSync(join(folder, "large.edn"), 5_000_000_000);
    const { code, stderr } = await faultlineInProcess(folder, ["check", "large.edn"]);
    expect(code).toBe(2);
    expect(stderr).toContain("HISTORY_SIZE: The history is too large.");
  });

  it("finds the history in the folder of a test", async () => {
    mkdirSync(join(folder, "latest"));
    writeFileSync(join(folder, "latest/history.edn"), WRITE_SKEW);
    expect((await faultlineInProcess(folder, ["check", "latest"])).stdout).toContain("latest-history.edn.html");
  });

  it("is not given a part of a run's history by report", async () => {
    const { code, stderr } = await faultlineInProcess(folder, ["report", ".", "--format", "edn", "--from", "1s"]);
    expect(code).toBe(2);
    expect(stderr).toContain("A history cannot be cut");
  });

  it("keeps the values of a history as text in its page", async () => {
    await check(read('"<img src=x>"'));
    const page = readFileSync(join(folder, "reports/check/h.txt.html"), "utf8");
    expect(page).toContain("&lt;img src=x&gt;");
    expect(page).not.toContain("<img");
  });

  it("prints only JSON to stdout with --json", () => {
    writeFileSync(join(folder, "h.txt"), WRITE_SKEW);
    const flags = ["--json", "--level", "snapshot-isolation", "--reports", "unused", "--no-report"];
    const { stdout } = faultline(folder, ["check", "h.txt", ...flags]);
    expect(JSON.parse(stdout)).toMatchObject({
      format: "edn",
      model: "list-append",
      level: "snapshot-isolation",
      verdict: "holds",
      allowed: [{ kind: "G2-item", operations: [{ line: 2 }, { line: 3 }] }],
      exitCode: 0,
    });
    expect(existsSync(join(folder, "unused"))).toBe(false);
  });
});
