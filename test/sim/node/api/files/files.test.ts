import fs from "node:fs";
import { open, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { ProcessShims } from "../../../../../src/sim/node/api/shims.ts";
import { outsideNodes } from "../../../../../src/sim/node/patches/sandbox.ts";
import type { NodeEnv } from "../../../../../src/ports/node.ts";
import { NetWorld, type Note } from "../net/net-world.ts";

const FOLDER = import.meta.dirname;

/** Runs this on a node, and notes what it gives or throws. */
async function onNode(
  work: (note: Note) => unknown,
  change: (world: NetWorld) => unknown = () => undefined,
): Promise<string[]> {
  const world = new NetWorld({
    n1: (note) => {
      const run = async (): Promise<void> => {
        try {
          const given = await work(note);
          if (given !== undefined) note(JSON.stringify(given));
        } catch (error) {
          note(String(error));
        }
      };
      void run();
    },
  });
  change(world);
  await world.run(10_000);
  return world.log.map((line) => line.replace(/^\S+ n1 /, ""));
}

describe("fs on a node", () => {
  it("reads the program's own files as they are, and writes on the node's disk alone", async () => {
    const own = join(FOLDER, "files.test.ts");
    const seen = await onNode(() => {
      const text = fs.readFileSync(own, "utf8");
      fs.writeFileSync(own, "changed");
      fs.appendFileSync(own, " twice");
      const changed = fs.readFileSync(own, "utf8");
      fs.unlinkSync(own);
      return [
        text.includes("as they are"),
        changed,
        fs.existsSync(own),
        fs.readdirSync(FOLDER).includes("files.test.ts"),
      ];
    });
    expect(seen).toEqual(['[true,"changed twice",false,false]']);
    expect(fs.readFileSync(own, "utf8")).toContain("as they are");
  });

  it("shows nothing of this machine where files come and go", async () => {
    const real = fs.mkdtempSync("/tmp/faultline-files-");
    const seen = await onNode(() => [fs.existsSync(real), fs.readdirSync("/tmp")]);
    fs.rmdirSync(real);
    expect(seen).toEqual(["[false,[]]"]);
  });

  it("has directories, and the system's errors", async () => {
    const seen = await onNode((note) => {
      const fails = (work: () => unknown): void => {
        try {
          note(`no error: ${String(work())}`);
        } catch (error) {
          note((error as Error).message);
        }
      };
      fails(() => fs.readFileSync("/tmp/none"));
      fails(() => {
        fs.writeFileSync("/tmp/a/b.txt", "");
      });
      fs.mkdirSync("/tmp/a/deep/er", { recursive: true });
      fs.writeFileSync("/tmp/a/b.txt", "b");
      fails(() => {
        fs.mkdirSync("/tmp/a");
      });
      fails(() => {
        fs.rmdirSync("/tmp/a");
      });
      fails(() => fs.readFileSync("/tmp/a"));
      fails(() => fs.openSync("/tmp/a/b.txt", "wx"));
      note(
        JSON.stringify(
          fs.readdirSync("/tmp/a", { withFileTypes: true }).map((entry) => [entry.name, entry.isDirectory()]),
        ),
      );
      fs.rmSync("/tmp/a", { recursive: true });
      fails(() => fs.statSync("/tmp/a"));
      fails(() => fs.readFileSync(undefined as unknown as string));
    });
    expect(seen).toEqual([
      "ENOENT: no such file or directory, open '/tmp/none'",
      "ENOENT: no such file or directory, open '/tmp/a/b.txt'",
      "EEXIST: file already exists, mkdir '/tmp/a'",
      "ENOTEMPTY: directory not empty, rmdir '/tmp/a'",
      "EISDIR: illegal operation on a directory, read",
      "EEXIST: file already exists, open '/tmp/a/b.txt'",
      '[["b.txt",false],["deep",true]]',
      "ENOENT: no such file or directory, stat '/tmp/a'",
      expect.stringContaining('The "path" argument must be of type string'),
    ]);
  });

  it("reads and writes at places of an open file, and follows it when it is renamed", async () => {
    const seen = await onNode(() => {
      const fd = fs.openSync("/tmp/a", "w+");
      fs.writeSync(fd, "0123456789");
      fs.writeSync(fd, "xx", 4);
      fs.writeSync(fd, Buffer.from("-end-"), 1, 3);
      fs.renameSync("/tmp/a", "/tmp/b");
      fs.writeSync(fd, "!", 15);
      const piece = Buffer.alloc(4);
      const count = fs.readSync(fd, piece, 0, 4, 3);
      const { size } = fs.fstatSync(fd);
      fs.ftruncateSync(fd, 3);
      fs.closeSync(fd);
      return [count, piece.toString(), size, fs.readFileSync("/tmp/b", "latin1"), fs.existsSync("/tmp/a")];
    });
    expect(seen).toEqual(['[4,"3xx6",16,"012",false]']);
  });

  it("works by callbacks, promises, handles and streams", async () => {
    const seen = await onNode(async () => {
      await writeFile("/tmp/a", "one\ntwo\n");
      const early = await promisify(fs.readFile)("/tmp/a", "utf8");
      const handle = await open("/tmp/a", "a+");
      await handle.appendFile("three");
      await handle.sync();
      const lines: string[] = [];
      for await (const line of handle.readLines({ start: 0 })) lines.push(line);
      await pipeline(fs.createReadStream("/tmp/a"), fs.createWriteStream("/tmp/copy"));
      const copy = await readFile("/tmp/copy", "utf8");
      await rm("/tmp/copy");
      const missing = await readFile("/tmp/copy").catch((error: unknown) => (error as NodeJS.ErrnoException).code);
      return [early, lines, copy, missing];
    });
    expect(seen).toEqual(['["one\\ntwo\\n",["one","two","three"],"one\\ntwo\\nthree","ENOENT"]']);
  });

  it("prints what is written to descriptors 1 and 2", async () => {
    const printed: string[] = [];
    const shims = (env: NodeEnv): ProcessShims => {
      const made = new ProcessShims(env, outsideNodes);
      made.process.print = (stream, text) => printed.push(`${stream} ${text}`);
      return made;
    };
    const world = new NetWorld(
      {
        n1: () => {
          fs.writeSync(1, "first");
          fs.write(2, Buffer.from("second"), (_error, count) => printed.push(String(count)));
        },
      },
      { cluster: { shims } },
    );
    await world.run(10);
    expect(printed).toEqual(["stdout first", "stderr second", "6"]);
  });

  it("loses at a power loss what was not synced, and keeps the rest", async () => {
    const log: string[] = [];
    const world = new NetWorld({
      n1: () => {
        if (fs.existsSync("/tmp/state")) {
          log.push(fs.readFileSync("/tmp/state", "utf8"));
          return;
        }
        const fd = fs.openSync("/tmp/state", "w");
        fs.writeSync(fd, "synced");
        fs.fsyncSync(fd);
        const folder = fs.openSync("/tmp", "r");
        fs.fsyncSync(folder);
        for (let i = 0; i < 100; i++) fs.writeSync(fd, ".");
      },
    });
    world.at(20, () => world.cluster.node("n1").crash()).at(30, () => world.cluster.node("n1").start("restart"));
    await world.run(100);
    expect(log).toEqual([expect.stringMatching(/^synced\.{0,99}$/)]);
  });
});
