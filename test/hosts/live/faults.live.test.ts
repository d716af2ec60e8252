// The effects of faults on real processes, as those processes see them.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { testFolder } from "../../e2e/run-cli.ts";
import { listLoopDevices, requireLiveSupport, runLive, STORE } from "./support.ts";

const PINGER = join(import.meta.dirname, "programs/pinger.cjs");
const folder = testFolder();

const shell = (script: string): object => ({ name: "n", command: ["sh", "-c", script] });

function pingers(env: object = {}): object[] {
  return [
    { name: "a", run: PINGER, env: { PEER: "b", ...env }, after: "b" },
    { name: "b", run: PINGER, env },
  ];
}

/** The answers that a pinger got, by the times of their questions. */
function listAnswers(lines: readonly string[], protocol: string): { sentAt: number; delay: number }[] {
  const answers = lines.map((line) => line.split(" ")).filter(([first]) => first === protocol);
  return answers
    .map(([, sentAt, delay]) => ({ sentAt: Number(sentAt), delay: Number(delay) }))
    .sort((a, b) => a.sentAt - b.sentAt);
}

function findLongestGap(answers: readonly { sentAt: number }[]): number {
  return Math.max(...answers.slice(1).map(({ sentAt }, i) => sentAt - answers[i]!.sentAt));
}

beforeEach((context) => requireLiveSupport(context));

describe("the network of a live run", () => {
  it("drops datagrams during a partition, and TCP connects after it", async () => {
    const faults = [{ kind: "partition", shape: "isolate", node: "b", at: "1500ms", for: "1500ms" }];
    const { printed } = await runLive({ nodes: pingers(), faults, duration: "6s" });
    expect(findLongestGap(listAnswers(printed["a"]!, "udp"))).toBeGreaterThan(1_400);
    expect(Math.max(...listAnswers(printed["a"]!, "tcp").map(({ delay }) => delay))).toBeGreaterThan(1_400);
  });

  it("delays frames in each direction", async () => {
    const faults = [{ kind: "delay", links: "all", by: "200ms", at: "0s" }];
    const { printed } = await runLive({ nodes: pingers(), faults, duration: "3s" });
    const delays = listAnswers(printed["a"]!, "udp").map(({ delay }) => delay);
    expect(delays.length).toBeGreaterThan(5);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(400);
  });

  it.each([
    { kind: "loss", links: "all", rate: "30%" },
    { kind: "flap", shape: { shape: "isolate", node: "b" }, up: "200ms", down: "200ms" },
  ])("loses about half of the questions under $kind", async (fault) => {
    const { printed } = await runLive({
      nodes: pingers(),
      faults: [{ ...fault, at: "0s", for: "6s" }],
      duration: "6s",
    });
    const answers = listAnswers(printed["a"]!, "udp");
    const asked = (answers.at(-1)!.sentAt - answers[0]!.sentAt) / 50;
    expect(answers.length / asked).toBeGreaterThan(0.2);
    expect(answers.length / asked).toBeLessThan(0.75);
  });

  it("has a route to each other node, and none beyond", async () => {
    const nodes = [shell("tail -n +2 /proc/net/route | cut -f 1,3,8"), { name: "other", command: ["true"] }];
    const { printed } = await runLive({ nodes, duration: "1s" });
    expect(printed["n"]).toEqual(["eth0\t00000000\tFFFFFFFF"]);
  });

  it("is not shared by two runs at once, whose nodes have the same names and addresses", async () => {
    const cut = { kind: "partition", shape: "isolate", node: "b", at: "0s" };
    const [whole, split] = await Promise.all([
      runLive({ nodes: pingers({ MARK: "whole" }), duration: "3s" }),
      runLive({ nodes: pingers({ MARK: "split" }), faults: [cut], duration: "3s" }),
    ]);
    expect(listAnswers(whole.printed["a"]!, "udp").length).toBeGreaterThan(10);
    expect(Object.values(whole.printed).flat().join()).not.toContain("stranger");
    expect(split.printed).toEqual({});
  });
});

describe("the processes of a live run", () => {
  it("stand still during a pause, with their children", async () => {
    const nodes = [shell("(while :; do cut -d ' ' -f 1 /proc/uptime; sleep 0.05; done) & wait")];
    const { printed } = await runLive({
      nodes,
      faults: [{ kind: "pause", node: "n", at: "500ms", for: "1s" }],
      duration: "2500ms",
    });
    expect(findLongestGap(printed["n"]!.map((line) => ({ sentAt: 1_000 * Number(line) })))).toBeGreaterThan(900);
  });

  it.each([
    { kind: "kill", lines: ["life 1", "life 2"] },
    { kind: "stop", lines: ["life 1", "bye", "life 2"] },
  ])("start again with their files after a $kind", async ({ kind, lines }) => {
    const nodes = [
      shell("trap 'echo bye; exit 0' TERM; echo >> lives; echo life $(wc -l < lives) > /dev/stdout; sleep 60 & wait"),
    ];
    const { printed, result } = await runLive({
      nodes,
      faults: [{ kind, node: "n", at: "700ms", for: "300ms" }],
      duration: "2s",
    });
    expect(printed["n"]).toEqual(lines);
    expect(result.outcome).toBe("holds");
  });

  it("can be signalled by a command beside them", async () => {
    const nodes = [shell("trap 'echo signalled' USR1; echo $$ > pid; while :; do sleep 0.05; done")];
    const faults = [{ kind: "exec", node: "n", command: ["sh", "-c", "kill -USR1 $(cat pid)"], at: "700ms" }];
    expect((await runLive({ nodes, faults, duration: "2s" })).printed["n"]).toEqual(["signalled"]);
  });

  it("are set up, checked, added and removed by an operator", async () => {
    const group = {
      name: "n",
      count: 2,
      init: [["sh", "-c", "echo prepared > state"]],
      command: ["sh", "-c", "echo $(cat state) $0; touch healthy; sleep 60", "{members}"],
      ready: { exec: ["test", "-e", "healthy"], every: "100ms" },
      operator: { join: { exec: ["true"] }, leave: { exec: ["true"] } },
    };
    const faults = [
      { kind: "join", at: "1500ms" },
      { kind: "leave", node: "n1", at: "3s" },
    ];
    const { printed, result } = await runLive({ nodes: [group], faults, duration: "5s" });
    expect(printed).toEqual({ n1: ["prepared n1,n2"], n2: ["prepared n1,n2"], n3: ["prepared n1,n2,n3"] });
    expect(result.outcome).toBe("holds");
  });

  it("hold one call back, while others pass", async () => {
    const client = `const ask = (name) => fetch("http://db:3000/" + name, { method: "POST", body: '["count"]' }).then(() => console.log(name));
      await ask("warm");
      void ask("first");
      setTimeout(() => ask("second"), 200);`;
    const { printed } = await runLive({
      nodes: [
        { name: "db", run: join(STORE, "server.js"), env: { ID: "db" } },
        { name: "app", run: join(folder.path, folder.write("held.mjs", client)), after: "db" },
      ],
      faults: [{ kind: "hold", at: { before: "app -> db POST /first" }, for: "1500ms" }],
      duration: "5s",
    });
    expect(printed["app"]).toEqual(["warm", "second", "first"]);
  });

  it("return as another version of a TypeScript file, and write only to their own copy of its folder", async () => {
    const source = (version: number): string => `import { appendFileSync, readFileSync } from "node:fs";
      const version: number = ${version};
      appendFileSync("versions", String(version));
      console.log(readFileSync("versions", "utf8"), readFileSync("given.txt", "utf8"));
      setInterval(() => {}, 1_000);`;
    const [first, second, given] = [
      folder.write("v1.ts", source(1)),
      folder.write("v2.ts", source(2)),
      folder.write("g", "given"),
    ].map((name) => join(folder.path, name));
    const { printed } = await runLive({
      nodes: [{ name: "n", run: first, files: { "given.txt": given } }],
      faults: [{ kind: "restart", node: "n", how: "kill", down: "10ms", run: second, at: { after: "n print *" } }],
      duration: "6s",
    });
    expect(printed["n"]).toEqual(["1 given", "12 given"]);
    expect(existsSync(join(folder.path, "versions"))).toBe(false);
  });

  it("see the settings of the kernel and the scenario's folder read-only", async () => {
    const nodes = [
      shell(
        "grep -E '^[^ ]+ /(proc|app|usr) ' /proc/mounts | awk '{ last[$2] = substr($4, 1, 2) } END { for (path in last) print last[path] }'",
      ),
    ];
    expect((await runLive({ nodes, duration: "1s" })).printed["n"]).toEqual(["ro", "ro", "ro"]);
  });

  it("send nothing of an answer that a fault has withheld", async () => {
    const client = `for (;;) console.log(await fetch("http://db:3000", { method: "POST", body: '["increment",1]' }).then((r) => r.text(), () => process.exit(0)));`;
    const { printed } = await runLive({
      nodes: [
        { name: "db", run: join(STORE, "server.js"), env: { ID: "db" } },
        { name: "app", run: join(folder.path, folder.write("ask.mjs", client)), after: "db" },
      ],
      faults: [{ kind: "kill", node: "db", at: { after: "app -> db POST *", nth: 3 } }],
      duration: "4s",
    });
    expect(printed["app"]).toEqual(["1", "2"]);
  });
});

describe("the clocks of a live Node.js process", () => {
  const measure = async (fault: object): Promise<{ wall: number; monotonic: number }> => {
    const nodes = [{ name: "n", run: join(import.meta.dirname, "programs/clocks.mjs") }];
    const { printed, result } = await runLive({
      nodes,
      faults: [{ ...fault, node: "n", at: { after: "n print *" } }],
      duration: "3s",
    });
    expect(result.faults[0]?.touched).toBeGreaterThan(0);
    const [wall, monotonic] = printed["n"]!.at(-1)!.split(" ").map(Number);
    return { wall: wall!, monotonic: monotonic! };
  };

  it("follow a skew with the wall clock alone", async () => {
    const { wall, monotonic } = await measure({ kind: "skew", offset: "-1h" });
    expect(Math.abs(wall + 3_600_000)).toBeLessThan(100);
    expect(Math.abs(monotonic)).toBeLessThan(100);
  });

  it("follow a freeze", async () => {
    expect((await measure({ kind: "freeze" })).wall).toBeLessThan(-1_500);
  });

  it("both follow a drift", async () => {
    const { wall, monotonic } = await measure({ kind: "drift", ppm: 100_000 });
    expect(monotonic).toBeGreaterThan(150);
    expect(Math.abs(wall - monotonic)).toBeLessThan(30);
  });
});

describe("the disk of a live node", () => {
  it("delays each real sync by a slow disk", async () => {
    const nodes = [shell("now() { cut -d ' ' -f 1 /proc/uptime; }; touch f; sleep 0.2; now; sync f; now")];
    const faults = [{ kind: "disk-slow", node: "n", syncBy: "500ms", at: "0s" }];
    const [before, after] = (await runLive({ nodes, faults, duration: "2s" })).printed["n"]!.map(Number);
    expect(after! - before!).toBeGreaterThan(0.48);
  });

  it("keeps only the synced data through a power loss, and leaves no loop device", async (context) => {
    await requireLiveSupport(context, { withPowerLoss: true });
    const script = `if [ -e data ]; then cat data; else echo synced > data; sync data .; echo unsynced >> data; echo written; fi; sleep 60`;
    const { printed, result } = await runLive({
      nodes: [{ name: "powerless", command: ["sh", "-c", script] }],
      faults: [{ kind: "crash", node: "powerless", at: { after: "powerless print written" }, for: "10ms" }],
      duration: "3s",
    });
    expect(printed["powerless"]).toEqual(["written", "synced"]);
    expect(result.live?.dirtyExpireMs).toBe(10 * Number(readFileSync("/proc/sys/vm/dirty_expire_centisecs", "utf8")));
    expect(listLoopDevices("powerless")).toEqual([]);
  });

  it("keeps the unsynced data that was written back", async (context) => {
    await requireLiveSupport(context, { withPowerLoss: true });
    const faults = [
      { kind: "disk-write-back", node: "n", at: "1s" },
      { kind: "crash", node: "n", at: "1500ms", for: "10ms" },
    ];
    const { printed } = await runLive({
      nodes: [shell("cat data 2> /dev/null; echo unsynced > data; sleep 60")],
      faults,
      duration: "3s",
    });
    expect(printed["n"]).toEqual(["unsynced"]);
  });
});
