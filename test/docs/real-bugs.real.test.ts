// The commands of the page "Bugs in real systems". REPLAYED_SYSTEMS names the systems that they may install; .ci/run sets it.
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { expect, it } from "vitest";
import { HUNTED_BUGS, KNOWN_BUGS } from "../../bench/bugs/known-bugs.mjs";
import { testFolder } from "../e2e/run-cli.ts";
import { requireLiveSupport } from "../hosts/live/support.ts";
import { snippetsOf } from "./snippets.ts";

const PAGE = "docs/showcase/real-bugs.md";
const LIVE = "examples/systems/libraries/live";
const SYSTEMS = (process.env["REPLAYED_SYSTEMS"] ?? "").split(" ");
const REPLAY_MS = 900_000;
const reports = testFolder();

const page = readFileSync(PAGE, "utf8");
const commands = snippetsOf(PAGE).flatMap(({ text }) => text.replace(/ # .*/g, "").split("\n"));
const findings = [...page.matchAll(/saved as \[`([\w-]+)`\]/g)].map(([, name]) => name!);

function type(line: string) {
  const { status, stdout, stderr } = spawnSync("sh", ["-c", `${line} --reports ${reports.path}`], { encoding: "utf8" });
  return { status, output: stdout + stderr };
}

it("has the picture and the name of each saved finding", () => {
  const files = readdirSync("reports/bugs");
  expect(files.filter((file) => !page.includes(`reports/bugs/${file}`))).toEqual([]);
  expect(findings.map((name) => `${name}.yaml`).sort()).toEqual(files.filter((file) => file.endsWith(".yaml")));
});

it.runIf(SYSTEMS.includes("nats"))("finds the loss of NATS with no fault named", { timeout: REPLAY_MS }, () => {
  const { status, output } = type(`${commands.find((line) => line.includes(" explore "))!} --shrink-for 1s`);
  expect(output).toMatch(/set-complete failed[^]*timeline\.html/);
  expect(status).toBe(1);
});

it.runIf(SYSTEMS.includes("etcd"))(
  "confirms the stale read of etcd on real processes",
  { timeout: REPLAY_MS },
  async (context) => {
    await requireLiveSupport(context);
    const { status, output } = type(commands.find((line) => line.includes("confirm.mjs"))!);
    expect(output).toContain("confirmed  linearizable failed on real processes");
    expect(status).toBe(0);
  },
);

for (const file of readdirSync(LIVE)) {
  const options = { timeout: REPLAY_MS };
  it.runIf(SYSTEMS.includes("libraries"))(`${file} fails live, and passes with its fix`, options, async (context) => {
    await requireLiveSupport(context);
    const command = commands.find((line) => line.endsWith("--live"))!;
    const runLive = (path: string) => type(`${command.replace(/\S+\.yaml/, path)} --no-report`);
    expect(runLive(join(LIVE, file)).output).toMatch(/eventually .* failed/);

    const text = readFileSync(join(LIVE, file), "utf8").replaceAll("../", `${resolve(LIVE, "..")}/`);
    const fixed = join(reports.path, file);
    writeFileSync(fixed, text.replace(/(?<=PACKAGE: )\S+/g, /passes with (\S+)\./.exec(text)![1]!));
    const { status, output } = runLive(fixed);
    expect(status, output).toBe(0);
  });
}

for (const name of findings) {
  const {
    scenario,
    system = dirname(scenario),
    finding,
  } = [...KNOWN_BUGS, ...HUNTED_BUGS].find((bug) => bug.name === name)!;
  const options = { timeout: REPLAY_MS, retry: 0 };
  // No other seed may stand in: a reader types exactly this command.
  it.runIf(SYSTEMS.includes(system))(`the replay command shows ${name}`, options, () => {
    const command = commands.find((line) => line.includes("replay.mjs"))!.replace(/\S+$/, name);
    const { status, output } = type(`${command} --no-report`);
    const [heading, rule] = /^✗ .*\n {2}(\S+) failed .*\n.*(?:\n {2}observed .*)?/m.exec(output) ?? [];
    // A message that is the last step is not repeated under the heading.
    const message = `${heading}\n${output.match(/^ +\d+ +[\d.]+ s {2}.*/gm)?.at(-1) ?? ""}`;
    expect(finding.rules, output).toContain(rule);
    expect(message, output).toMatch(finding.message ?? /./);
    expect(output).toContain("✓ it fails as recorded");
    expect(status).toBe(1);
  });
}
