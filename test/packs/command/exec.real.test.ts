// Further processes on a node, through the fault `exec`.
import { describe, expect, it } from "vitest";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { runGuests } from "./guests.ts";

const folder = testFolder();
const box = {
  name: "box",
  command: ["sh", "-c", "echo kept > file; echo $$ > pid; exec sleep 99"],
  env: { A: "1", B: "2" },
};
const exec = (line: string, keys: object = {}): object => ({
  kind: "exec",
  node: "box",
  at: "1s",
  command: ["sh", "-c", line],
  ...keys,
});

async function run(...faults: object[]) {
  const { result, execLines } = await runGuests(folder.path, [box], { faults });
  return { result, lines: execLines, story: result.story.map(({ text }) => text).join("\n") };
}

describe.runIf(IS_SUPPORTED)("the fault exec", () => {
  it("has the files, the variables, the clock and the processes of its node", async () => {
    const line = "cat file; echo {name} $A $B; date +%S; kill -0 $(cat pid) && echo alive >&2; exit 3";
    const { lines, story } = await run(exec(line, { env: { B: "mine" } }));
    expect(lines).toEqual(["kept", "box 1 mine", "01", "alive"]);
    expect(story).toContain("exited with code 3.");
  });

  it("finds shared memory on a device of its own, or else MariaDB would not sync its log", async () => {
    const { lines } = await run(exec("stat -L -c %d /dev/shm file"));
    expect(new Set(lines).size).toBe(2);
  });

  it("gives the same digest twice, with several commands at once", async () => {
    const faults = [1, 2, 3].map((n) => exec(`for i in 1 2 3; do sleep 0.${n}; echo ${n} | cat; done`));
    const first = await run(...faults, exec("echo last", { at: "5s" }));
    const second = await run(...faults, exec("echo last", { at: "5s" }));
    expect(first.lines).toHaveLength(10);
    expect(second.result.digest).toBe(first.result.digest);
  });

  it("kills a command and its children at the timeout", async () => {
    const { lines, story } = await run(exec("(sleep 3; echo late) & wait", { timeout: "2s" }));
    expect(lines).toEqual([]);
    expect(story).toContain("had not ended after 2s");
  });

  it("ends with its node", async () => {
    const { story } = await run(exec("sleep 5"), { kind: "crash", node: "box", at: "2s", for: "1s" });
    expect(story).toContain("ended with its node");
  });

  it("has no effect if its program is missing, and the run says so", async () => {
    const { result, lines } = await run(exec("", { command: ["/no-such-tool"] }));
    expect(lines).toEqual(["/no-such-tool: not found"]);
    expect(result.outcome).toBe("inert-fault");
  });
});
