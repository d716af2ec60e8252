// A command reports its assertions as lines in a special file.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { formatProperties } from "../../../src/output/console/property-lines.ts";
import { listViolations } from "../../../src/results/violations.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { runGuests } from "./guests.ts";

const folder = testFolder();
const FILE = '"$ANTITHESIS_SDK_LOCAL_OUTPUT"';
const toLine = (fields: object) =>
  JSON.stringify({
    antithesis_assert: { assert_type: "always", location: { file: "a.go", begin_line: 7 }, ...fields },
  });
const BROKEN = toLine({ message: "the log has no gap", condition: false, details: { index: 3 } });

async function run(script: string, node: object = {}, more: object = {}) {
  folder.write("guest.sh", `${script}\nexec sleep 99\n`);
  const { result } = await runGuests(folder.path, [{ name: "n", command: ["sh", "/app/guest.sh"], ...node }], more);
  return { ...result, broken: listViolations(result).map(({ identity }) => identity) };
}

describe.runIf(IS_SUPPORTED)("the assertions of a command", () => {
  it("fail the run with their line and their details", async () => {
    const result = await run(`echo '${BROKEN}' >> ${FILE}`);
    expect(listViolations(result)[0]?.violation.message).toMatch(/"the log has no gap" .* \{ index: 3 \}, at a\.go:7$/);
    expect(formatProperties(result.properties).join()).toContain("those that never ran are missing");
  });

  it("are listed if they are only declared", async () => {
    const lines = [
      toLine({ assert_type: "sometimes", id: "it truncates", message: "it truncates", hit: false }),
      toLine({ id: "it holds", message: "it holds", hit: false }),
      toLine({ id: "it holds", message: "it holds", condition: true }),
    ];
    const { properties, exitCode } = await run(lines.map((line) => `echo '${line}' >> ${FILE}`).join("\n"));
    expect(exitCode).toBe(0);
    expect(formatProperties(properties)).toEqual([
      expect.stringMatching(/held in 1 run +always +it holds/),
      expect.stringMatching(/never reached +sometimes +it truncates/),
    ]);
  });

  it("outlast a power loss, a full disk and the truncation at the next start", async () => {
    const script = `exec 3> ${FILE}; truncate -s 0 ${FILE} || exit 9; sleep 1; [ $(date +%S) = 01 ] && echo '${BROKEN}' >&3`;
    const faults = [
      { kind: "disk-full", node: "n", at: "500ms", for: "1s", optional: true },
      { kind: "crash", node: "n", at: "1100ms", for: "1s" },
    ];
    expect((await run(script, {}, { faults })).broken).toEqual(["assertions-hold: the log has no gap"]);
  });

  it.each([
    ["ANTITHESIS_OUTPUT_DIR", "/out/sdk", "/out/sdk/sdk.jsonl"],
    ["ANTITHESIS_SDK_LOCAL_OUTPUT", "own.jsonl", "own.jsonl"],
  ])("are read at the path that %s gives", async (name, value, path) => {
    expect((await run(`echo '${BROKEN}' >> ${path}`, { env: { [name]: value } })).exitCode).toBe(1);
  });

  it("are compared across nodes", async () => {
    const script = `echo '{"faultline_report":{"kind":"agree","key":"the leader","value":"'$HOSTNAME'"}}' >> ${FILE}`;
    expect((await run(script, { count: 2 })).broken).toEqual(["assertions-hold: the leader"]);
  });

  it("end the command with a clear error for a malformed line", async () => {
    await expect(run(`echo 'always false' >> ${FILE}`)).rejects.toThrow(
      /sh on "n" wrote a malformed line to its file of assertions: it is no JSON. The line is always false/,
    );
  });

  it("get a warning if a library would swallow them", async () => {
    const library = join(folder.path, folder.write("libvoidstar.so", ""));
    const { warnings } = await run("", { files: { "/usr/lib/libvoidstar.so": library } });
    expect(warnings?.map(({ text }) => text).join()).toContain("libvoidstar.so");
  });

  it("come from our own functions too", async () => {
    const own = join(folder.path, "node_modules/faultline");
    cpSync("package.json", join(own, "package.json"));
    cpSync("dist", join(own, "dist"), { recursive: true, filter: (path) => !/\.(map|d\.ts)$/.test(path) });
    const lines = [
      `import { agree, always, sometimes } from "faultline/components/assertions";`,
      `always(false, "it holds", { left: 1 });`,
      `agree("entry 1", Buffer.from("x".repeat(300) + process.env.HOSTNAME));`,
      `always(Promise.resolve(true), "it is awaited");`,
      `if (Date.now() < 0) sometimes(true, "the past");`,
      `setInterval(() => {}, 1000);`,
    ];
    folder.write("own.mjs", lines.join("\n"));
    const nodes = [{ name: "n", count: 2, command: [process.execPath, "/app/own.mjs"] }];
    const { result } = await runGuests(folder.path, nodes, { duration: "2s" });
    expect(formatProperties(result.properties)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/broken in 1 run +always +it holds .*own\.mjs:2/),
        expect.stringMatching(/broken in 1 run +agree +entry .*own\.mjs:3/),
        expect.stringMatching(/inconclusive in 1 run +always +it is awaited/),
        expect.stringMatching(/never reached +sometimes +the past/),
      ]),
    );
  });
});
