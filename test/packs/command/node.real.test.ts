// A command as a node: its keys, its faults, its limits, and what it leaves behind.
import { spawn } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { buildGuest, runGuests, type GuestRun } from "./guests.ts";

const folder = testFolder();
const PATIENCE = { timeout: 60_000 };

const run = (nodes: readonly object[], more?: object): Promise<GuestRun> => runGuests(folder.path, nodes, more);
const shell = (line: string, keys: object = {}): object => ({ name: "box", command: ["sh", "-c", line], ...keys });
const guest = (name: string, ...words: string[]): object => ({ name, command: ["./guest", ...words] });

function listChildren(pid: number | string): string[] {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
  } catch {
    // It was a short-lived helper, such as mkfifo.
    return [];
  }
}

describe.runIf(IS_SUPPORTED)("a command", () => {
  beforeAll(() => void buildGuest("guest", folder.path));

  it("receives placeholders, variables and files, and the result names its program", async () => {
    const envFile = join(folder.path, folder.write("given.env", "COLOUR=red\n"));
    const env = { OTHERS: { eachPeer: "{name}:1" } };
    const line = "echo {name} {index} {peers} $OTHERS $COLOUR $(cat conf/x) >&2";
    const { result, lines } = await run([shell(line, { count: 2, env, envFile, files: { "conf/x": envFile } })]);
    expect(lines).toEqual(["box1 1 box2 box2:1 red COLOUR=red", "box2 2 box1 box1:1 red COLOUR=red"]);
    expect(result.nodes[0]?.software).toMatch(/^sh sha256:[\da-f]{12}$/);
    expect(Object.keys(result.files ?? {}).join()).toMatch(/bin\/sh/);
  });

  it("finds a program outside the system also in the text of a shell", async () => {
    const bin = join(folder.path, "tools/bin");
    mkdirSync(bin, { recursive: true });
    writeFileSync(join(bin, "greet"), "#!/bin/sh\necho hello\n", { mode: 0o755 });
    vi.stubEnv("PATH", `${bin}:${process.env["PATH"] ?? ""}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect((await run([shell("cd /tmp && A=1 exec greet")])).lines).toEqual(["hello"]);
  });

  it("has states for targets and expectations, and is restarted", async () => {
    const keys = { observe: { role: "^I am (\\w+)" }, restart: "always" };
    const faults = [{ kind: "kill", node: "leader", at: "1s", for: "1s" }];
    const expectations = [{ by: "5s", node: "box", state: { role: "leader" } }];
    const { result, lines } = await run([shell("echo I am leader; sleep 99", keys)], { faults, expect: expectations });
    expect(lines).toHaveLength(2);
    expect(result.outcome).toBe("holds");
  });

  it("boots its members at different moments, with other random bytes for each seed", async () => {
    const nodes = [shell("date +%N; od -An -N8 -tx8 /dev/urandom", { count: 2 })];
    const lines = [...(await run(nodes)).lines, ...(await run(nodes, { seed: "2" })).lines];
    expect(new Set(lines).size).toBe(8);
  });

  it.each([[["-l:libstdc++.so.6"]], [["-static", "-lstdc++"]]])(
    "draws std::random_device from the seed, if linked with %j",
    async (flags) => {
      buildGuest("device", folder.path, flags);
      const draw = async (seed: string): Promise<string[]> =>
        (await run([{ name: "box", command: ["./device"] }], { seed })).lines;
      const first = await draw("1");
      expect(await draw("1")).toEqual(first);
      expect(await draw("2")).not.toEqual(first);
    },
  );

  it("sees only the files beside the scenario that it names", async () => {
    folder.write("main.sh", "# It imports helper.\nls /app\n");
    folder.write("helper.py", "");
    const nodes = [{ name: "box", command: ["sh", "./main.sh"] }];
    const before = await run(nodes);
    folder.write("other.py", "");
    expect(before.lines).toEqual(["helper.py", "main.sh"]);
    expect((await run(nodes)).result.digest).toBe(before.result.digest);
  });

  it("writes nothing outside its own folder", async () => {
    const real = folder.path;
    const ways = ["/app/new", `../../../..${real}/new`, "link/new", "app/new"];
    const line = `ln -s ${real} link; ln -s /app app; for path in ${ways.join(" ")}; do touch $path; done; rm -f /app/guest`;
    const { lines } = await run([shell(`${line}; true`)]);
    expect(lines.filter((text) => /Read-only|No such/.test(text))).toHaveLength(5);
    expect(readdirSync(real)).not.toContain("new");
    expect(readdirSync(real)).toContain("guest");
  });

  it.each([
    [{ kind: "crash", at: "1s", for: "1s" }, "found 1 s"],
    [{ kind: "kill", at: "1s", for: "1s" }, "found 2 su"],
    [{ kind: "stop", at: "1s", for: "1s" }, "found 2 su"],
    [{ kind: "wipe", at: "1s", for: "1s" }, "found 0 "],
    [{ kind: "disk-slow", syncBy: "3s", at: "50ms", for: "5s" }, "sync 0 after 3 s"],
    [{ kind: "disk-stuck", at: "50ms", for: "4s" }, "sync 0 after 4 s"],
    [{ kind: "disk-fsync-fails", at: "50ms", for: "1s" }, "sync -1 after 0 s"],
  ])("shows the fault %j in its files", async (fault, expected) => {
    const { result, lines } = await run([guest("db", "files")], { faults: [{ ...fault, node: "db" }] });
    expect(lines.slice(1)).toContain(expected);
    expect(result.outcome).toBe("holds");
  });

  it.each([
    ["at once", "echo entry > log || exit 1", "holds"],
    ["long after", "echo entry > log; sleep 60; exit 1", "violated"],
  ])("judges an exit %s after a full disk", async (_, script, outcome) => {
    const command = ["sh", "-c", `sleep 2; ${script}`];
    const faults = [{ kind: "disk-full", node: "db", at: "1s", for: "2s" }];
    const { result } = await run([{ name: "db", command }], { faults, duration: "70s" });
    expect(result.outcome).toBe(outcome);
    if (outcome === "holds") expect(result.warnings).toMatchObject([{ rule: "no-failed-exit" }]);
  });

  it.each([
    [{ kind: "crash", at: "1s" }, "pages fm--", ["pages 2"]],
    [{ kind: "crash", at: "40s" }, "pages fmuc", []],
    [{ kind: "kill", at: "1s" }, "pages fmuc", []],
  ])("keeps what Linux keeps of its writes through a mapping at %j", async (fault, expected, lost) => {
    const faults = [{ ...fault, node: "db", for: "1s" }];
    const { lines, losses } = await run([guest("db", "pages")], { faults, duration: "45s" });
    expect(lines).toEqual(["pages ----", expected]);
    expect(losses).toEqual(lost);
  });

  it.each([
    ["loses", "3s", ["", "x", ""]],
    ["keeps", "40s", ["", "x", "x"]],
  ])("%s what it wrote before a kill, at a power loss at %s", async (_, at, found) => {
    const faults = [
      { kind: "kill", node: "box", at: "1s", for: "1s" },
      { kind: "crash", node: "box", at, for: "1s" },
    ];
    const line = 'touch log; echo "found $(cat log)"; [ -s log ] || printf x >> log; sleep 99';
    const { lines } = await run([shell(line)], { faults, duration: "45s" });
    expect(lines).toEqual(found.map((text) => `found ${text}`));
  });

  it("loses its unsynced writes at a power loss after its exit", async () => {
    const faults = [{ kind: "crash", node: "box", at: "2s", for: "1s" }];
    expect((await run([shell("sleep 1; printf abc >> log")], { faults })).losses).toEqual(["log 3"]);
  });

  it("loses power at the sync of a file that a fault names, and records the loss", async () => {
    const faults = [{ kind: "crash", node: "db", at: { before: "db disk sync log" }, for: "1s" }];
    const { lines, losses } = await run([guest("db", "files")], { faults });
    expect(lines).toEqual(["found 0 ", "found 0 ", "sync 0 after 0 s"]);
    expect(losses).toEqual(["log 1"]);
  });

  it.each([
    ["echo 1 > state; echo 2 > state", ["disk write state"]],
    ["echo 1 > /run/id; echo 1 > /dev/null; echo 1 | cat", []],
  ])("has a step only at the first write to a file with state, for %s", async (line, steps) => {
    const faults = [1, 2].map((nth) => ({ kind: "pause", node: "box", at: { before: "box disk *", nth }, for: "1ms" }));
    const { result } = await run([shell(`${line}; sleep 9`)], {
      faults: faults.map((one) => ({ ...one, optional: true })),
    });
    expect(JSON.stringify(result.story).match(/disk (?:write|sync)[ \w]*/g) ?? []).toEqual(steps);
  });

  it("sleeps by its own clock while that drifts", async () => {
    const faults = [{ kind: "drift", node: "db", ppm: 100_000, at: "0s" }];
    expect((await run([guest("db", "tick")], { duration: "10500ms" })).lines).toHaveLength(10);
    expect((await run([guest("db", "tick")], { duration: "10500ms", faults })).lines).toHaveLength(11);
  });

  it("reaches by multicast the nodes on its side of a partition", async () => {
    const faults = [{ kind: "partition", shape: "isolate", node: "c", at: "0s" }];
    const nodes = ["a", "b", "c"].map((name) => guest(name, "greet", name));
    const { lines } = await run(nodes, { faults });
    expect(lines.sort()).toEqual(["a hears a", "a hears b", "b hears a", "b hears b", "c hears c"]);
  });

  it("finds its descriptors and fresh ids in /proc", async () => {
    const { lines } = await run([
      shell("cd /proc; echo self/fd/*; cd sys/kernel/random; cat uuid uuid boot_id boot_id"),
    ]);
    expect(lines[0]).toBe("self/fd/0 self/fd/1 self/fd/2 self/fd/3");
    expect(lines[1]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    expect(new Set(lines.slice(1)).size).toBe(3);
  });

  it.each([
    ["redis", "redis-cli -h db SET k v", "SET k"],
    ["postgres", "psql -h db -U postgres -c 'SELECT 1'", "SELECT 1"],
  ])("calls a node of %s, and a fault starts at that call", async (program, line, call) => {
    const nodes = [{ name: "db", program, config: {} }, shell(`${line} && sleep 1 && echo survived`, { after: "db" })];
    const faults = [{ kind: "kill", node: "box", at: { answered: `box -> db ${call}*` } }];
    expect((await run(nodes)).lines).toContain("survived");
    expect((await run(nodes, { faults })).lines).not.toContain("survived");
  });

  it("leaves the run undecided if it gives up for lack of an optional call", async () => {
    const { result } = await run([guest("db", "ring", "0")]);
    expect(result.error?.message).toContain("lack of the system call io_uring_setup");
    expect(result.exitCode).toBe(3);
  });

  it("fails the run if it ends later, for a reason of its own", async () => {
    expect((await run([guest("db", "ring", "1")])).result.exitCode).toBe(1);
  });

  it.each([
    [
      "Go",
      "\ngoroutine 7 [running]:\nmain.(*log).commit(0xc0, {0x1, 0x2})\n\t/src/log.go:12 +0x1d\ncreated by main.main\n\t/src/main.go:3 +0x45",
    ],
    ["Java", "\tat Log.commit(Log.java:12)\n\t... 3 more"],
    ["Rust", "note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace"],
  ])("is quoted with the cause of its crash, and not with the stack of %s", async (_, stack) => {
    const path = join(folder.path, folder.write("crash.txt", `index 9 is out of range\n${stack}\n`));
    const { result } = await run([shell("cat crash; exit 2", { files: { crash: path } })]);
    const [message] = result.verdicts.flatMap(({ violation }) => violation?.message ?? []);
    expect(message).toMatch(/Its last line: "index 9 is out of range"$/);
  });

  it("is offered no simulated TLS by a server", async () => {
    const line = "psql 'host=db user=postgres sslmode=require' -c 'SELECT 1'; true";
    const { lines } = await run([{ name: "db", program: "postgres", config: {} }, shell(line, { after: "db" })]);
    expect(lines.join()).toContain("server does not support SSL");
  });

  it("leaves the run undecided if it speaks real TLS to a simulated server", async () => {
    const { result } = await run([
      { name: "db", program: "redis", config: {} },
      shell("redis-cli --tls --insecure -h db PING", { after: "db" }),
    ]);
    expect(result.error?.message).toContain('speaks real TLS to "db"');
    expect(result.exitCode).toBe(3);
  });

  it("leaves the run undecided if a client speaks simulated TLS to it", async () => {
    const workload = [{ kind: "http", target: "https://db:6379", after: "db", steps: [{ request: "GET /" }] }];
    const { result } = await run([{ name: "db", command: ["redis-server", "--protected-mode", "no"] }], { workload });
    expect(result.error?.message).toContain("speaks simulated TLS to it");
    expect(result.exitCode).toBe(3);
  });

  it.each([
    [{ kind: "skew", offset: "+60s", at: "1500ms" }, "wall 61 steady 1"],
    [{ kind: "pause", at: "1500ms", for: "3s" }, "wall 3 steady 3"],
  ])("shows the fault %j in its clocks", async (fault, expected) => {
    const { lines } = await run([guest("db", "tick")], { faults: [{ ...fault, node: "db" }] });
    expect(lines).toContain(expected);
  });

  it.each([
    ["close", [], "connection: ended"],
    ["reset", [], "connection: Connection reset by peer"],
    ["stay", [{ kind: "partition", shape: "isolate", node: "db", at: "1s" }], "connection: Connection timed out"],
  ])("reaches an alias by UDP and TCP, and sees a peer %s", async (end, faults, expected) => {
    const server = { ...guest("db", "serve"), aliases: "store" };
    const { lines } = await run([server, { ...guest("app", "call", "store", end), after: "db" }], { faults });
    expect(lines).toEqual(["datagram 5", expected]);
  });

  it.each([
    ["is its only one", "hide", "sleep 9", 1],
    ["refuses another node", "hide-one", "sleep 1; echo > /dev/tcp/db/7000; true", 1],
    ["nobody asks for", "hide-one", "sleep 9", 0],
  ])("notes a port on 127.0.0.1 that %s as needed", async (_, task, line, count) => {
    const { result } = await run([guest("db", task), { name: "app", command: ["bash", "-c", line] }]);
    expect(
      (result.notes ?? []).filter((note) => note.includes("db listens on port 7000 only at a loopback")),
    ).toHaveLength(count);
  });

  it("names a host that no node has", async () => {
    const { result } = await run([guest("db", "serve"), guest("app", "call", "bd", "close")]);
    expect(JSON.stringify(result.notes)).toContain("bd");
  });

  it("calls a stub, and a fault starts at that call", async () => {
    const request = String.raw`printf 'GET /a HTTP/1.1\r\nHost: api\r\nConnection: close\r\n\r\n'`;
    const line = `exec 3<> /dev/tcp/api/80; ${request} >&3; head -c 8 <&3; echo; sleep 1; echo survived`;
    const nodes = [
      { name: "api", program: "http-stub", config: {} },
      { name: "app", command: ["bash", "-c", line], after: "api" },
    ];
    const faults = [{ kind: "kill", node: "app", at: { answered: "app -> api GET /a" } }];
    expect((await run(nodes)).lines).toEqual(["HTTP/1.1", "survived"]);
    expect((await run(nodes, { faults })).lines).not.toContain("survived");
  });

  it("cannot look up a name while DNS fails", async () => {
    const faults = [{ kind: "dns-fails", node: "app", at: "0s" }];
    const server = { ...guest("db", "serve"), ready: "1s" };
    const { lines } = await run([server, { ...guest("app", "call", "db", "close"), after: "db" }], { faults });
    expect(lines).toEqual(["unknown db"]);
  });

  it.each([
    ["lack", "needs the system call msgget, which"],
    ["option", "needs the system call setsockopt for SO_RCVLOWAT"],
    ["busy", "A busy wait"],
  ])("ends the run as not decided for the task %s", async (task, message) => {
    const { result } = await run([guest("db", task)], { limits: { cpuPerEvent: "300ms" } });
    expect(result.outcome).toBe("inconclusive");
    expect(result.error?.message).toContain(message);
  });

  it.each([
    [{ command: ["no-such-program"] }, "was not found on the PATH"],
    [{ command: ["guest"] }, "Write ./guest"],
    [{ command: ["./windows.sh"] }, "CRLF"],
    [{ command: "sh -c true" }, "a list of a program and its arguments"],
    [{ command: ["sh"], args: ["x"] }, "add them to its list"],
  ])("refuses %j before the run", async (keys, message) => {
    chmodSync(join(folder.path, folder.write("windows.sh", "#!/bin/sh\r\n")), 0o755);
    await expect(run([{ name: "box", ...keys }])).rejects.toThrow(message);
  });

  it("is looked up by validate", async () => {
    folder.write("missing.yaml", "name: a\nnodes: [{ name: box, command: [no-such-program] }]\nduration: 1s\n");
    const { code, stderr } = await faultlineInProcess(folder.path, ["validate", "missing.yaml"]);
    expect(stderr).toContain("The program no-such-program was not found");
    expect(code).toBe(2);
  });

  it("refuses a fault that cannot reach its files", async () => {
    const faults = [{ kind: "shared-disk", node: "db", of: "other", at: "1s" }];
    await expect(run([guest("db", "files"), guest("other", "files")], { faults })).rejects.toThrow("cannot act on db");
  });

  it.each(["the simulator", "a process of the guest"])("leaves nothing behind when %s is killed", async (victim) => {
    const temporary = mkdtempSync(join(folder.path, "temporary-"));
    folder.write(
      "busy.yaml",
      "name: busy\nnodes: [{ name: box, command: [sh, -c, '/app/guest busy; true'] }]\nduration: 5s\nlimits: { cpuPerEvent: 60s }\n",
    );
    const options = { cwd: folder.path, env: { ...process.env, TMPDIR: temporary }, stdio: "ignore" } as const;
    const simulator = spawn(
      process.execPath,
      [resolve("dist/cli/main.js"), "run", "busy.yaml", "--no-report"],
      options,
    );
    const listGuests = (): string[] => listChildren(simulator.pid!).flatMap(listChildren);
    await vi.waitUntil(() => {
      const guests = listGuests();
      return (
        guests.length === 2 && readFileSync(`/proc/${guests[1]}/maps`, "utf8").includes(join(folder.path, "guest"))
      );
    }, PATIENCE);
    const guests = listGuests();
    process.kill(victim === "the simulator" ? simulator.pid! : Number(guests[1]), "SIGKILL");
    await vi.waitUntil(() => simulator.exitCode !== null || simulator.signalCode !== null, PATIENCE);
    await vi.waitUntil(() => !readdirSync(temporary).some((name) => name.startsWith("faultline-command")), PATIENCE);
    expect(simulator.exitCode).not.toBe(0);
    expect(guests.filter((pid) => existsSync(`/proc/${pid}`))).toEqual([]);
  });
});
