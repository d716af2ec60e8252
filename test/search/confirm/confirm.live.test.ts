import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, it } from "vitest";
import type { ConfirmSummary } from "../../../src/output/console/confirm-report.ts";
import { faultline, testFolder } from "../../e2e/run-cli.ts";
import { requireLiveSupport } from "../../hosts/live/support.ts";

const folder = testFolder();
const PATIENT = { timeout: 300_000 };

function confirm(path: string, ...flags: string[]) {
  const { code, stdout, stderr } = faultline(folder.path, ["confirm", path, "--json", ...flags]);
  return { code, text: stderr, summary: JSON.parse(stdout) as ConfirmSummary };
}

/** A program that throws one error in the simulator, and another or none on a real machine, whose year is not that of the simulator. */
function writeDiffering(name: string, realError?: string) {
  const real = realError === undefined ? "" : `else throw new Error("${realError}");`;
  const code = `setTimeout(() => { if (Date.now() < Date.UTC(2026, 1)) throw new Error("The index is stale"); ${real} }, 300); setInterval(() => {}, 1000);`;
  folder.write(`${name}.mjs`, code);
  return folder.write(`${name}.yaml`, `nodes: [{ name: app, run: ./${name}.mjs }]\nduration: 3s\n`);
}

describe("confirm", () => {
  it("confirms billing's bug, and keeps both reports and the logs", PATIENT, async (context) => {
    await requireLiveSupport(context);
    const { code, text, summary } = confirm(resolve("examples/billing/draft.yaml"), "--tries", "3");
    expect(text).toContain("confirmed  no-stale-token failed on real processes");
    expect(text).toContain("timed from the first election");
    expect(code).toBe(0);
    const { live, simulated } = summary.reports!;
    for (const path of [`${live}/timeline.html`, `${live}/w1.log`, `${simulated}/timeline.html`])
      expect(existsSync(join(folder.path, path)), path).toBe(true);
    expect(JSON.parse(readFileSync(join(folder.path, live, "../confirmation.json"), "utf8"))).toEqual(summary);
    expect(readFileSync(join(folder.path, live, "timeline.html"), "utf8")).not.toContain("--live");
  });

  it("does not take another crash for that of the finding", PATIENT, async (context) => {
    await requireLiveSupport(context);
    const { code, summary } = confirm(writeDiffering("other", "The disk is on fire"), "--tries", "1");
    expect(summary).toMatchObject({ answer: "another rule failed", live: expect.stringContaining("on fire") });
    expect(code).toBe(1);
  });

  it("counts the tries that pass, and refutes nothing", PATIENT, async (context) => {
    await requireLiveSupport(context);
    const { code, text } = confirm(writeDiffering("calm"), "--tries", "2");
    expect(text).toContain("not seen in 2 tries\n");
    expect(text).toContain("does not rule the bug out");
    expect(code).toBe(3);
  });

  it("keeps to its time limit", PATIENT, async (context) => {
    await requireLiveSupport(context);
    const { code, text } = confirm(writeDiffering("late"), "--for", "1s");
    expect(text).toContain("not seen in 1 try, 1 of them inconclusive\n");
    expect(text).toMatch(/The time ran out after .* Raise --for\./);
    expect(code).toBe(3);
  });
});
