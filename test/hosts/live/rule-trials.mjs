// Runs the cases of rule-cases.mjs. Real processes load the package from its folder, so the bugs need a whole build of their own.
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "../../../scripts/build.mjs";
import { mutateSources, root } from "../../mutants/catalogue.mjs";
import { probed } from "../../mutants/promises/list.mjs";
import { ownBugs } from "../../verdicts/metamorphic/bugs.mjs";
import { Setting } from "../../verdicts/metamorphic/setting.mjs";
import { liveBugs, ruleCases } from "./rule-cases.mjs";

/** A stall of the machine makes a violation inconclusive, so a case has several tries. With `TRIES=1`, one that waits for luck stands out. */
const TRIES_MAX = Number(process.env.TRIES ?? 3);

/** Builds the package with all bugs. The file `bug` in its folder names the one that is on. */
export async function buildWithBugs() {
  const folder = mkdtempSync(join(tmpdir(), "faultline-live-bugs-"));
  const changes = [...new Set(ruleCases.flatMap(({ bug }) => bug ?? []))].map((id) => {
    const [file, find, replace] = liveBugs[id] ?? ownBugs[id] ?? probed.find((one) => one.id === id).change;
    return { file, find, replace: replace.replaceAll("bug(", `isBugOn("${id}", `) };
  });
  const bugFile = join(folder, "bug");
  const footer = `\nfunction isBugOn(id, differs) {
    return differs && process.getBuiltinModule("node:fs").readFileSync(${JSON.stringify(bugFile)}, "utf8") === id;
  }\n`;
  const sources = [...mutateSources({ id: "live", changes })].map(([path, source]) => [path, source + footer]);
  await build(join(folder, "dist"), new Map(sources));
  for (const name of ["package.json", "native", "vendor"])
    cpSync(join(root, name), join(folder, name), { recursive: true });
  cpSync(join(import.meta.dirname, "programs/components.mjs"), join(folder, "components.mjs"));
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  const { runScenario } = await import(pathToFileURL(join(folder, "dist/index.js")).href);
  return { folder, bugFile, runScenario, remove: () => rmSync(folder, { recursive: true }) };
}

/** @returns {Promise<string[]>} what is wrong with the verdicts of a case; empty if each rule caught the bug, and none failed the fix. */
export async function tryCase(ruleCase, api) {
  const { rules, broken = "violated" } = ruleCase;
  const missing = new Map(rules.map((rule) => [rule, ""]));
  for (let seed = 1; seed <= TRIES_MAX && missing.size > 0; seed++) {
    const result = await run(ruleCase, { api, seed, isBroken: true });
    for (const rule of missing.keys()) {
      // A rule about states is named by its whole text, such as `never role=leader`.
      const own = result.verdicts.find(({ checker }) => checker.split(" ")[0] === rule);
      if (own?.verdict === broken) missing.delete(rule);
      else missing.set(rule, `${own?.verdict ?? "absent"} ${own?.reason ?? ""}; ${listProblems(result).join("; ")}`);
    }
  }
  const fixed = await run(ruleCase, { api, seed: 1, isBroken: false });
  return [
    ...[...missing].map(([rule, got]) => `${rule} missed the bug: ${got}`),
    ...listProblems(fixed).map((problem) => `the fix failed: ${problem}`),
  ];
}

async function run({ scenario, bug = "" }, { api, seed, isBroken }) {
  const setting = new Setting({ changes: {}, isBroken, api });
  const switchOn = {
    triggers: ["state", "fault", "point"],
    isDone: !isBroken,
    on({ time }) {
      if (this.isDone || time < 1_000 * setting.atMs(0)) return;
      this.isDone = true;
      writeFileSync(api.bugFile, bug);
    },
  };
  writeFileSync(api.bugFile, "");
  return (await api.runScenario({ name: "case", ...scenario(setting) }, { seed, live: true, listeners: [switchOn] }))
    .result;
}

function listProblems({ verdicts, error }) {
  const violations = verdicts.flatMap(({ checker, violation }) =>
    violation ? `${checker}: ${violation.message}` : [],
  );
  return error === undefined ? violations : [...violations, error.message];
}
