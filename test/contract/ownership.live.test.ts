import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { takeDataDir } from "../../src/live/data-dir.ts";
import { thisProcess } from "../../src/live/ownership.ts";
import { takeSqliteFile } from "../../src/live/sqlite-owner.ts";
import { openNodeSqlite } from "../../src/live/node-sqlite.ts";
import { compileSystem, LiveProcess } from "./live-process.ts";

/** What a container has of its own: a host name, and process numbers that begin at 1. */
const container = (host: string): readonly string[] => [
  ..."unshare --uts --pid --fork --kill-child --mount-proc sh -c".split(" "),
  `hostname ${host} && exec "$@"`,
  "sh",
];
const NO_CONTAINERS =
  spawnSync("unshare", [...container("probe").slice(1), "true"]).status === 0
    ? undefined
    : "this user may not make namespaces";

let root = "";
let compiled: (source: string) => string;
let folder = "";
const processes: LiveProcess[] = [];

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "faultline-owner-"));
  compiled = compileSystem(join(root, "js"), ["test/contract/owner-program.ts", "test/contract/owner-contender.ts"]);
});
afterEach(async () => {
  for (const one of processes.splice(0)) await one.destroy();
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** What a new process gets for the data folder and for the database file; it keeps what it got. */
async function answersOf(
  options: ConstructorParameters<typeof LiveProcess>[2] = {},
): Promise<{ owner: LiveProcess; answers: readonly string[] }> {
  const owner = new LiveProcess(compiled("test/contract/owner-program.ts"), { folder }, options);
  processes.push(owner);
  const { answers } = await owner.line("its answers", ({ kind }) => kind === "answered");
  return { owner, answers: answers as string[] };
}

/** An owner as Faultline 0.1.0 wrote it: without a namespace, and without a lock. */
function oldOwner(more: Readonly<Record<string, unknown>>): void {
  const { host, boot, pid, started } = thisProcess();
  const text = JSON.stringify({ host, boot, pid, started, ...more });
  mkdirSync(folder, { recursive: true });
  for (const file of [join(folder, "owner"), `${folder}.db.owner`]) writeFileSync(file, text);
}

const take = (): string[] =>
  [() => takeDataDir(folder, "n1"), () => takeSqliteFile(`${folder}.db`)].map((one) => {
    try {
      one()();
      return "taken";
    } catch (error) {
      return String(error);
    }
  });

describe.each([
  ["where files can be locked", {}],
  ["where they cannot", { PATH: "/nowhere" }],
])("a data folder and a database file, %s", (_where, env) => {
  it("stay with a living process, and go to the next one when it was killed", async () => {
    folder = mkdtempSync(join(root, "data-"));
    const { owner, answers } = await answersOf({ env });
    expect(answers).toEqual(["taken", "taken"]);
    owner.signal("SIGSTOP");
    const name = `process ${String(owner.child.pid)} on ${hostname()} has it open`;
    expect((await answersOf({ env })).answers).toEqual([expect.stringContaining(name), expect.stringContaining(name)]);
    await owner.destroy();
    expect((await answersOf({ env })).answers).toEqual(["taken", "taken"]);
  });
});

it("never gives a data folder to two of several processes that take it and give it back", async () => {
  folder = join(root, "contended");
  const contenders = Array.from(
    { length: 4 },
    () => new LiveProcess(compiled("test/contract/owner-contender.ts"), { folder, times: 20 }),
  );
  processes.push(...contenders);
  for (const one of contenders) {
    expect(await one.line("its end", ({ kind }) => kind === "ended")).toEqual({ kind: "ended", both: 0 });
  }
});

it("keeps one engine from a file that another one has open", async () => {
  const path = join(root, "engines.db");
  const engine = await openNodeSqlite(path);
  await expect(openNodeSqlite(path)).rejects.toThrow("this process has it open already");
  engine.close();
  (await openNodeSqlite(path)).close();
});

describe.skipIf(NO_CONTAINERS !== undefined)(
  `a data folder and a database file of containers${NO_CONTAINERS === undefined ? "" : ` (not here: ${NO_CONTAINERS})`}`,
  () => {
    it.each([
      ["of another host name", "till-2"],
      ["of the same host name", "till-1"],
    ])("stay with the living one, and go to a new one %s when it was killed", async (_which, host) => {
      folder = mkdtempSync(join(root, "data-"));
      const { owner } = await answersOf({ within: container("till-1") });
      const refused = expect.stringContaining("process 1 on till-1 has it open") as string;
      expect((await answersOf({ within: container(host) })).answers).toEqual([refused, refused]);
      await owner.destroy();
      expect((await answersOf({ within: container(host) })).answers).toEqual(["taken", "taken"]);
    });

    it("are not taken from a container that cannot be seen, where files cannot be locked", async () => {
      folder = mkdtempSync(join(root, "data-"));
      await answersOf({ within: container("till-1") });
      const { answers } = await answersOf({
        within: [...container("till-1").slice(0, -1), "sh", "env", "PATH=/nowhere"],
      });
      for (const answer of answers) {
        expect(answer).toMatch(
          /process 1 on till-1 has it, which cannot be seen from here, and the file cannot be locked/,
        );
      }
    });
  },
);

describe("an owner that Faultline 0.1.0 wrote", () => {
  it("is displaced when its process is gone or the machine was booted since", () => {
    folder = join(root, "old-dead");
    for (const more of [{ pid: 4_194_304 }, { started: "1" }, { boot: "an earlier one" }]) {
      oldOwner(more);
      expect(take()).toEqual(["taken", "taken"]);
    }
  });

  it("keeps what it has while its process lives, and when it is of another host", () => {
    folder = join(root, "old-alive");
    const parent = process.ppid;
    const stat = readFileSync(`/proc/${String(parent)}/stat`, "utf8");
    oldOwner({ pid: parent, started: stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19] });
    const alive = expect.stringContaining(`process ${String(parent)} on ${hostname()} has it open`) as string;
    expect(take()).toEqual([alive, alive]);
    oldOwner({ host: "elsewhere" });
    const elsewhere = expect.stringMatching(
      /on elsewhere has it, which cannot be seen from here; .* remove "/,
    ) as string;
    expect(take()).toEqual([elsewhere, elsewhere]);
  });
});

describe("what is missing or closed", () => {
  it("is named on a full disk, and free again once there is room", (context) => {
    const small = join(root, "small");
    mkdirSync(small);
    if (spawnSync("mount", ["-t", "tmpfs", "-o", "size=64k", "tmpfs", small]).status !== 0) context.skip();
    try {
      expect(() => writeFileSync(join(small, "filler"), new Uint8Array(100_000))).toThrow("ENOSPC");
      folder = join(small, "data");
      const full = expect.stringContaining("nothing can be written there (ENOSPC)") as string;
      expect(take()).toEqual([full, full]);
      rmSync(join(small, "filler"));
      expect(take()).toEqual(["taken", "taken"]);
    } finally {
      spawnSync("umount", [small]);
    }
  });

  it("is named", () => {
    const missing = join(root, "no-such-folder", "test.db");
    expect(() => takeSqliteFile(missing)).toThrow(`the folder "${join(root, "no-such-folder")}" does not exist`);
    writeFileSync(join(root, "file"), "");
    expect(() => takeDataDir(join(root, "file"), "n1")).toThrow(/it cannot be made \(EEXIST\)/);
  });
});
