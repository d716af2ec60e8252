// The operator of a group, with shell lines in place of servers.
import { describe, expect, it } from "vitest";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { runGuests, type GuestRun } from "./guests.ts";

const folder = testFolder();
const sh = (line: string): string[] => ["sh", "-c", line];
/** Prints its name and its arguments, and is ready a moment later. */
const SERVER = [...sh('echo {name} starts "$@"; sleep 0.1; echo ready; exec sleep 999'), "sh"];

function run(keys: object, more: object = {}): Promise<GuestRun> {
  return runGuests(folder.path, [{ name: "n", count: 3, command: SERVER, ready: "^ready", ...keys }], more);
}
const listStarts = ({ lines }: GuestRun): string[] => lines.filter((line) => line.includes("starts"));
const readStory = ({ result }: GuestRun): string => result.story.map(({ text }) => text).join("\n");

describe.runIf(IS_SUPPORTED)("the set-up of a group", () => {
  it("starts the first member with its own arguments, and the others one by one", async () => {
    const faults = [{ kind: "kill", node: "n1", at: "2s", for: "1s" }];
    const starts = listStarts(await run({ first: { args: ["--new"] } }, { faults }));
    expect(starts).toEqual(["n1 starts --new", "n2 starts", "n3 starts", "n1 starts"]);
  });

  it("runs init on each empty disk, keeps its files over a power loss, and repeats it if it was interrupted", async () => {
    const init = [sh("mkdir half; sleep 1; echo {name} > made; echo init")];
    const faults = [
      { kind: "crash", node: "n", at: "500ms", for: "500ms" },
      { kind: "crash", node: "n", at: "3s", for: "1s" },
      { kind: "wipe", node: "n", at: "5s", for: "1s" },
    ];
    const { lines, execLines } = await run({ count: 1, init, command: sh("cat made; exec sleep 99") }, { faults });
    expect(execLines).toEqual(["init", "init"]);
    expect(lines).toEqual(["n", "n", "n"]);
  });

  it("runs setup once when all are ready, and only then starts the nodes that wait for the group", async () => {
    const setup = [["echo", { eachMember: "{index0}:{name}", split: true }], sh("sleep 2; echo {members}")];
    const group = { name: "n", count: 3, command: SERVER, ready: "^ready", setup };
    const { lines, execLines } = await runGuests(folder.path, [
      group,
      { name: "late", after: "n", command: ["date", "+%S"] },
    ]);
    expect(execLines).toEqual(["0:n1 1:n2 2:n3", "n1,n2,n3"]);
    expect(lines.at(-1)).toBe("02");
  });

  it("leaves the run undecided after a command that fails, with its last lines", async () => {
    const { result } = await run({ setup: [sh("echo no such user >&2; exit 4")] });
    expect(result.outcome).toBe("inconclusive");
    expect(JSON.stringify(result)).toMatch(
      /A command in setup of n failed: on n1, .* exited with code 4.*no such user/,
    );
  });

  it("refuses a missing tool before the run", async () => {
    await expect(run({ setup: [["no-such-tool"]] })).rejects.toThrow("no-such-tool was not found");
  });

  it("fills in the placeholders of files", async () => {
    const files = {
      id: { text: "{index}\n" },
      "/etc/all": { text: ["all:", { eachMember: "server.{index}={name}" }] },
    };
    const { lines } = await run({ count: 2, files, command: ["cat", "id", "/etc/all"] });
    expect(lines.slice(4)).toEqual(["2", "all:", "server.1=n1", "server.2=n2"]);
  });

  it.each([
    ["true", "holds"],
    ["test {name} != n2", "violated"],
  ])("judges the final check %s on each member", async (line, outcome) => {
    const { result } = await run({}, { duration: "40s", finally: [{ exec: sh(line), wait: "1s" }] });
    expect(result.outcome).toBe(outcome);
  });

  it("starts the member with the highest rank first, after all were down", async () => {
    const recover = { rank: sh("echo at $(( {index} % 3 ))"), exec: ["echo", "chosen", "{name}"], args: ["--new"] };
    const faults = [
      { kind: "kill", node: "n3", at: "1s", for: "500ms" },
      { kind: "crash", nodes: ["n1", "n3"], at: "3s", for: "1s" },
      { kind: "crash", node: "n2", at: "3s", for: "2s" },
    ];
    const result = await run({ operator: { recover } }, { faults });
    expect(listStarts(result).slice(3)).toEqual(["n3 starts", "n2 starts --new", "n1 starts", "n3 starts"]);
    expect(result.execLines).toContain("chosen n2");
  });

  it.each([
    ["echo ready; exec sleep 99", "inconclusive"],
    ["[ -e ran ] && exit 1; touch ran; echo ready; exec sleep 99", "violated"],
  ])("starts a member without a rank, which runs %s, and the run is %s", async (line, outcome) => {
    const faults = [{ kind: "kill", nodes: ["n"], at: "1s", for: "1s" }];
    const keys = { command: sh(line), operator: { recover: { rank: ["true"] } } };
    expect((await run(keys, { faults, duration: "40s" })).result.outcome).toBe(outcome);
  });
});

describe.runIf(IS_SUPPORTED)("a change of membership", () => {
  const join = { exec: ["echo", "{name} adds {node} as {node.index}"], args: ["{members}"] };
  const leave = { exec: ["echo", "{name} removes {node}"] };

  it("adds a spare, removes a member, and gives each start the members of its time", async () => {
    const faults = [
      { kind: "join", via: "n2", at: "1s" },
      { kind: "leave", node: "n1", at: "1s" },
      { kind: "join", at: "4s" },
    ];
    const result = await run({ operator: { join, leave } }, { faults });
    expect(result.execLines).toEqual(["n2 adds n4 as 4", "n2 removes n1", "n2 adds n5 as 5"]);
    expect(listStarts(result).slice(3)).toEqual(["n4 starts n1,n2,n3,n4", "n5 starts n2,n3,n4,n5"]);
    expect(result.result.outcome).toBe("holds");
  });

  it("leaves a member down that was removed while it had no power", async () => {
    const faults = [
      { kind: "crash", node: "n1", at: "1s", for: "2s" },
      { kind: "leave", node: "n1", at: "2s" },
    ];
    const result = await run({ operator: { leave } }, { faults });
    expect(result.execLines).toEqual(["n2 removes n1"]);
    expect(listStarts(result).slice(3)).toEqual([]);
  });

  it("waits while the change would cost the majority", async () => {
    const faults = [
      { kind: "kill", node: "n2", at: "1s", for: "4s" },
      { kind: "leave", node: "n1", at: "2s" },
    ];
    const { result } = await run({ operator: { leave } }, { faults });
    expect(result.story.find(({ text }) => text === "n1 begins to leave.")?.time).toBeGreaterThan(5_000_000);
  });

  it("makes no further change while one is in doubt, and lets the node in doubt exit", async () => {
    const command = sh("echo ready; [ {name} = n1 ] && { sleep 4; exit 1; }; exec sleep 99");
    const faults = [
      { kind: "pause", node: "n3", at: "500ms", for: "100ms" },
      { kind: "leave", node: "n1", at: "1s", timeout: "2s" },
      { kind: "join", at: "5s", timeout: "2s", optional: true },
    ];
    const result = await run({ command, operator: { join, leave: { exec: ["false"] } } }, { faults });
    expect(readStory(result)).not.toMatch(/no longer a member|begins to join/);
    expect(result.result.verdicts.find(({ checker }) => checker === "no-failed-exit")?.verdict).toBe("holds");
    expect(result.result.unproven?.join()).toContain("operator.leave of n never succeeded");
    expect(result.result.outcome).toBe("inconclusive");
  });

  it("is not decided if the new member never becomes ready, also after an earlier fault", async () => {
    const command = sh("[ {name} = n4 ] && { echo bad snapshot; exit 2; }; echo ready; exec sleep 99");
    const faults = [
      { kind: "pause", node: "n1", at: "500ms", for: "10ms" },
      { kind: "join", at: "1s", timeout: "2s" },
    ];
    const { result } = await run({ command, operator: { join: { exec: ["true"] } } }, { faults });
    expect(result.unproven).toEqual(['n4 was never ready after its join. Its last line: "bad snapshot"']);
    expect(result.outcome).toBe("inconclusive");
  });

  it("notes that observe does not read the lines of a command", async () => {
    const faults = [{ kind: "exec", node: "n1", command: ["echo", "ready or not"], at: "1s" }];
    const { result } = await run({ observe: { "phase=ready": "^ready" } }, { faults });
    expect(result.notes?.join()).toContain("observe reads only the node's main program");
  });

  it("is not decided if its command never succeeds without a fault", async () => {
    const faults = [{ kind: "join", at: "1s", timeout: "2s" }];
    const { result } = await run({ operator: { join: { exec: ["false"] } } }, { faults });
    expect(JSON.stringify(result)).toContain("operator.join of n never succeeded");
    expect(result.outcome).toBe("inconclusive");
  });
});

describe.runIf(IS_SUPPORTED)("an upgrade of a command", () => {
  it("keeps the files, and runs the new command from then on", async () => {
    const upgrade = { command: sh("echo new $V $(cat kept); exec sleep 99"), env: { V: 2 } };
    const faults = [
      { kind: "rolling-restart", nodes: ["n"], how: "stop", down: "100ms", gap: "100ms", at: "1s", ...upgrade },
      { kind: "kill", node: "n1", at: "5s", for: "1s" },
    ];
    const { lines } = await run({ count: 2, command: sh("echo {name} > kept; exec sleep 99") }, { faults });
    expect(lines).toEqual(["new 2 n1", "new 2 n2", "new 2 n1"]);
  });
});
