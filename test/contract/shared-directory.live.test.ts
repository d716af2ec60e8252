// Components with their default disk in one directory, as the workers of node:cluster have it. They share nothing but the files.
import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, expect, it } from "vitest";
import { StoredBound } from "../../src/components/hlc/stored-bound.ts";
import { DiskEpochBook, EpochFolder, HlcClock, WriteFence } from "../../src/components/index.ts";
import { locate } from "../../src/ports/defaults/disk.ts";
import { updateFile } from "../../src/ports/defaults/replace-file.ts";

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "faultline-shared-"))));
afterEach(() => rmSync(folder, { recursive: true }));

const WORKERS = [0, 1, 2, 3, 4, 5];

function runScript(text: string): string {
  const components = pathToFileURL(resolve("dist/components/index.js")).href;
  const script = `import * as components from ${JSON.stringify(components)};\n${text}`;
  const options = { cwd: folder, encoding: "utf8", timeout: 60_000 } as const;
  const { stdout, stderr, status } = spawnSync(process.execPath, ["--input-type=module", "-e", script], options);
  expect(stderr).toBe("");
  expect(status).toBe(0);
  return stdout;
}

it("loses no change of a file that many writers replace at once, and removes the drafts of dead ones", async () => {
  const path = join(folder, "count");
  for (const name of ["count.new", "count.0123456789abcdef.new", "count.mine.new"])
    writeFileSync(join(folder, name), "");
  const addOne = (found: Uint8Array | undefined): Uint8Array => Uint8Array.of((found?.[0] ?? 0) + 1);
  await Promise.all(
    WORKERS.map(async () => {
      const place = locate(undefined, path);
      for (let i = 0; i < 20; i++) await updateFile(place, addOne);
    }),
  );
  expect([...readFileSync(path)]).toEqual([120]);
  expect(readdirSync(folder).sort()).toEqual(["count", "count.mine.new"]);
});

it("opens every clock, and never lowers the bound that one of them relies on", async () => {
  const path = join(folder, "data", "hlc");
  const clocks = await Promise.all(WORKERS.map(() => HlcClock.open({ path })));
  for (const clock of clocks) clock.close();
  const stored = new StoredBound(locate(undefined, path));
  await stored.save({ boundMs: 1, wallMs: 0 });
  expect((await stored.load()).boundMs).toBeGreaterThanOrEqual(Math.max(...clocks.map(({ stats }) => stats.boundMs)));
});

it("gives each server one epoch in all books", async () => {
  const books = await Promise.all(WORKERS.map(() => DiskEpochBook.open({ path: join(folder, "epochs") })));
  const first = await Promise.all(books.map((book, i) => book.epochOf(`server-${i}`)));
  expect(first.toSorted((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6]);
  for (const book of books) expect(await Promise.all(WORKERS.map((i) => book.epochOf(`server-${i}`)))).toEqual(first);
});

it("keeps the marker whole when several fences write it at once", async () => {
  await Promise.all(WORKERS.map(() => new WriteFence({ directory: folder }).fenceWriteAccess()));
  expect(readdirSync(folder)).toEqual([".primary.blocked"]);
  expect(JSON.parse(readFileSync(join(folder, ".primary.blocked"), "utf8"))).toEqual({ node: "local", epoch: 0 });
});

// On Windows, the temporary folder may be on another drive, to which no relative path leads.
it.skipIf(process.platform === "win32")(
  "finds a relative path that leaves the working directory half-way",
  async () => {
    await DiskEpochBook.open({ path: `src/../${relative(".", join(folder, "epochs"))}` });
    expect(readdirSync(folder)).toEqual(["epochs"]);
  },
);

it("lets a process end that has not closed its clock", () => {
  expect(runScript(`console.log(typeof (await components.HlcClock.open()).now().ms);`)).toBe("number\n");
});

it.skipIf(process.platform === "win32")("fails at the start in a read-only directory, and works below one", () => {
  mkdirSync(join(folder, "hidden", "mine"), { recursive: true });
  chmodSync(join(folder, "hidden", "mine"), 0o777);
  chmodSync(join(folder, "hidden"), 0o111);
  chmodSync(folder, 0o555);
  try {
    const printed = runScript(`
      const { HlcClock, DiskEpochBook, EpochFolder } = components;
      if (process.getuid() === 0) process.setuid(65534);
      const attempts = [
        () => HlcClock.open(),
        () => DiskEpochBook.open(),
        () => EpochFolder.open("."),
        () => HlcClock.open({ path: "hidden/mine/hlc" }),
      ];
      for (const open of attempts) console.log(await open().then(() => "opened", (error) => error.message));`);
    expect(printed.trim().split("\n")).toEqual([
      expect.stringMatching(/^DISK_READ_ONLY: write of "hlc\/bound.*Choose a directory that this process may/),
      expect.stringMatching(/^DISK_READ_ONLY: write of "lock\/epochs/),
      expect.stringMatching(/^EACCES/),
      "opened",
    ]);
  } finally {
    chmodSync(folder, 0o700);
    chmodSync(join(folder, "hidden"), 0o700);
  }
});

it.skipIf(process.platform === "win32")("gives the known epochs of a book that cannot be written", async () => {
  const epochs = join(folder, "epochs");
  await (await DiskEpochBook.open({ path: join(folder, "book") })).epochOf("known");
  await (await EpochFolder.open(epochs)).epochOf("known");
  for (const path of [epochs, folder]) chmodSync(path, 0o555);
  try {
    const printed = runScript(`
      const { DiskEpochBook, EpochFolder } = components;
      if (process.getuid() === 0) process.setuid(65534);
      process.removeAllListeners("warning").emitWarning = (message) => console.log(message);
      for (const open of [() => DiskEpochBook.open({ path: "book" }), () => EpochFolder.open("epochs")]) {
        const book = await open();
        console.log(await book.epochOf("known"), await book.epochOf("new").catch((error) => error.code));
      }`);
    expect(printed.trim().split("\n")).toEqual([
      'The book of epochs "book" cannot enter a new server (DISK_READ_ONLY).',
      "1 DISK_READ_ONLY",
      expect.stringMatching(/^The folder of epochs "epochs" cannot enter a new server .*EACCES/),
      "1 EACCES",
    ]);
  } finally {
    for (const path of [folder, epochs]) chmodSync(path, 0o700);
  }
});
