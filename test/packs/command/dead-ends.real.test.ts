// A command that cannot go on gets a message that names the cause and the next step.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { CONSTANTS, OPTIONS } from "../../../src/hosts/command/constant-names.ts";
import { COMMAND, listBuilds } from "../../../src/hosts/native-build.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { buildGuest, runGuests, type GuestRun } from "./guests.ts";

const folder = testFolder();
const HEADERS =
  "fcntl.h sched.h signal.h sys/socket.h sys/prctl.h sys/resource.h sys/shm.h netinet/in.h netinet/tcp.h netinet/udp.h linux/futex.h linux/rtnetlink.h linux/sockios.h";
/** Only root can mount a folder, in a namespace that ends with its process. */
const CAN_MOUNT = spawnSync("unshare", ["--mount", "true"]).status === 0;

const run = (nodes: readonly object[], more?: object): Promise<GuestRun> => runGuests(folder.path, nodes, more);
const shell = (line: string, keys: object = {}): object => ({ name: "box", command: ["sh", "-c", line], ...keys });

function runCli(
  words: readonly string[],
  env: object = {},
  wrapper: readonly string[] = [],
): { code: number | null; text: string } {
  const [file = "", ...rest] = [...wrapper, process.execPath, resolve("dist/cli/main.js"), ...words];
  const { status, stdout, stderr } = spawnSync(file, rest, {
    cwd: folder.path,
    env: { ...process.env, ...env },
    encoding: "utf8",
  });
  return { code: status, text: stdout + stderr };
}

describe.runIf(IS_SUPPORTED)("a command without a way on", () => {
  beforeAll(() => {
    buildGuest("guest", folder.path);
    folder.write(
      "copy.yaml",
      "nodes: [{ name: box, command: [sh, -c, 'cp /bin/sleep copy && ./copy 1'] }]\nduration: 2s\n",
    );
  });

  it("is told the setting that ignores a socket option, which then works", async () => {
    const node = { name: "db", command: ["./guest", "option"] };
    const config = { folder: folder.path, ignoreSocketOptions: ["SO_RCVLOWAT"] };
    expect((await run([node])).result.error?.message).toContain("config: { ignoreSocketOptions: [SO_RCVLOWAT] }");
    expect((await run([{ ...node, config }])).result.exitCode).toBe(0);
    await expect(run([{ ...node, config: { ignoreSocketOptions: ["SO_RCVLOW"] } }])).rejects.toThrow("a socket option");
  });

  it("fails for its own reason if it has gone on after a missing call", async () => {
    const { result } = await run([shell("/app/guest ring 0; echo my data is corrupt; exit 1")]);
    expect(result.exitCode).toBe(1);
  });

  it.each([
    ["unproven", [{ name: "app", command: ["true"], after: "box" }]],
    ["notes", []],
  ] as const)("is named in %s with its last lines and refused calls if it is never ready", async (key, others) => {
    const { result } = await run([shell("/app/guest ring 0; sleep 99", { ready: "serving" }), ...others]);
    expect(result[key]?.join()).toMatch(/box was never ready: .*io_uring_setup.* last line: "no ring: /);
  });

  it.runIf(spawnSync("ss", ["-V"]).status === 0)("finds its open ports with ss and in /proc/net", async () => {
    const { lines } = await run([shell("/app/guest serve & sleep 1; ss -Hnltp; cat /proc/net/udp; echo $!")]);
    expect(lines[0]).toMatch(new RegExp(`^LISTEN .* 0\\.0\\.0\\.0:7000 .*"guest",pid=${lines.at(-1)!},`));
    expect(lines[2]).toContain("00000000:1B58");
  });

  it("finds a library by the real folder in its file, and is an error of the set-up without it", async () => {
    const libraries = join(folder.path, "own/lib");
    const library = join(libraries, "libown.so");
    mkdirSync(libraries, { recursive: true });
    execFileSync("cc", ["-shared", "-o", library, "-xc", "-"], { input: "int own(void) { return 0; }" });
    const flags = [`-L${libraries}`, "-lown", `-Wl,-rpath,${libraries}`];
    execFileSync("cc", ["-o", join(folder.path, "user"), "-xc", "-", ...flags], {
      input: "int own(void); int main(void) { return own(); }",
    });
    const nodes = [{ name: "box", command: ["./user"] }];
    expect((await run(nodes)).result.exitCode).toBe(0);
    rmSync(library);
    await expect(run(nodes)).rejects.toThrow(/COMMAND_SETUP: user on "box" .* no fitting libown\.so.*config\.mounts/s);
  });

  it.each([
    ["-n 24", "allows no more open files (EMFILE)", 70],
    ["-n 1024", "refuses 4096 open files", 2],
    ["-v 16000000", "refuses virtual memory without a limit", 2],
  ])("names the limit that ulimit %s sets", (limit, message, expected) => {
    // Root could lift a hard limit.
    const asUser = process.getuid?.() === 0 ? "setpriv --bounding-set=-sys_resource" : "";
    const wrapper = ["sh", "-c", `ulimit ${limit} && exec ${asUser} "$@"`, "sh"];
    const { code, text } = runCli(["run", "copy.yaml", "--no-report"], {}, wrapper);
    expect(text).toContain(message);
    expect(code).toBe(expected);
  });

  it("names a temporary folder that does not exist", () => {
    const { code, text } = runCli(["run", "copy.yaml", "--no-report"], { TMPDIR: join(folder.path, "none") });
    expect(text).toContain("none does not exist. Create it, or set TMPDIR.");
    expect(code).toBe(2);
  });

  it.runIf(CAN_MOUNT).each([
    ["ro", "is read-only. Mount a tmpfs there"],
    ["noexec", "mounted noexec"],
  ])("names a temporary folder that is mounted %s", (option, message) => {
    const TMPDIR = join(folder.path, option);
    mkdirSync(TMPDIR);
    const wrapper = ["unshare", "--mount", "sh", "-c", `mount -t tmpfs -o ${option} none "$TMPDIR" && exec "$@"`, "sh"];
    const { code, text } = runCli(["run", "copy.yaml", "--no-report"], { TMPDIR }, wrapper);
    expect(text).toContain(message);
    expect(code).toBe(2);
  });

  it("learns from replay that the stored run had another processor", () => {
    runCli(["run", "copy.yaml", "--reports", "stored"]);
    const path = join(folder.path, "stored/copy-1/result.json");
    const stored = JSON.parse(readFileSync(path, "utf8")) as { machine: object };
    writeFileSync(
      path,
      JSON.stringify({ ...stored, digest: "0".repeat(16), machine: { ...stored.machine, processor: "Z80" } }),
    );
    const { text } = runCli(["replay", path, "--no-report"]);
    expect(text).toContain("The stored run had the processor Z80; this machine has ");
    expect(text).not.toContain("had the kernel");
  });
});

describe.runIf(IS_SUPPORTED)("the kernel's executable", () => {
  it("imports nothing, so it starts with any C library or none", () => {
    const [build = ""] = listBuilds(COMMAND, { program: "command", title: "A command" });
    const text = execFileSync("readelf", ["--wide", "--segments", "--dynamic", "--relocs", build], {
      encoding: "utf8",
    });
    expect(text).not.toMatch(/INTERP|NEEDED|\bTLS\b/);
    expect(new Set(text.match(/R_X86_64_\w+/g))).toEqual(new Set(["R_X86_64_RELATIVE"]));
  });

  it("is built by a script that the package contains, as the Dockerfile needs", () => {
    const { scripts } = JSON.parse(readFileSync("package.json", "utf8")) as { scripts: { native: string } };
    expect(readFileSync("dist/.npmignore", "utf8").split("\n")).toContain(scripts.native.replace("node dist", "!"));
  });

  it("has functions for texts that agree with those of the C library", () => {
    const print = (flags: readonly string[]): string =>
      execFileSync(buildGuest("runtime", folder.path, ["-O2", "-w", "-fno-builtin", "-U_FORTIFY_SOURCE", ...flags]), {
        encoding: "latin1",
      });
    const real = print([]);
    expect(real.split("\n").length).toBeGreaterThan(100);
    expect(print(["strings.c", "format.c"].map((name) => resolve("native/runtime", name)))).toBe(real);
  });

  it("has the names of constants that the headers have", () => {
    const tables = [...OPTIONS.values(), ...Object.values(CONSTANTS).map(({ names }) => names)];
    const checks = tables.flatMap((names) =>
      [...names].map(([number, name]) => `#ifdef ${name}\n_Static_assert(${name} == ${number}, "${name}");\n#endif\n`),
    );
    const includes = HEADERS.split(" ").map((name) => `#include <${name}>\n`);
    const { stderr } = spawnSync("cc", ["-D_GNU_SOURCE", "-fsyntax-only", "-xc", "-"], {
      input: [...includes, ...checks].join(""),
      encoding: "utf8",
    });
    expect(checks.length).toBeGreaterThan(250);
    expect(stderr).toBe("");
  });
});
