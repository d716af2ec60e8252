// Generates ways to write, sync and rename a file. Each is the text of a few statements, which work in the folder `d`.
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";

const TEXTS = ['"short text"', '"ä".repeat(300_000)', '""'];
const BUFFERS = ["Buffer.alloc(100, 1)", "Buffer.alloc(1_200_000, 2)", "new Uint16Array(300_000)"];
const ITERABLES = ['["a", "b"]', "[Buffer.alloc(600_000, 3), Buffer.alloc(0)]", 'Readable.from(["a", "b"])'];
const ENCODINGS = [undefined, undefined, "utf8", "utf8", "utf-8", "UTF8", "latin1"];
const FLAGS = [undefined, undefined, undefined, "w", "a", "as", "rs+", "r+"];

export function drawWays(count = 200, seed = 1): string[] {
  const random = xoroshiro128plus(seed);
  const pick = <T>(choices: readonly T[]): T => choices[uniformInt(random, 0, choices.length - 1)] as T;
  const bytes = () => pick([...TEXTS, ...TEXTS, ...BUFFERS]);
  const chunks = () => pick([bytes(), bytes(), pick(ITERABLES)]);
  const flush = () => pick([true, true, true, false, undefined]);
  const options = () => JSON.stringify({ encoding: pick(ENCODINGS), flush: flush(), flag: pick(FLAGS) });
  const method = () => pick(["writeFile", "appendFile"]);
  const flag = () => JSON.stringify(pick(FLAGS) ?? "w");
  const withDescriptor = (code: string) => {
    const sync = pick(["", "", "fs.fsyncSync(fd);", "await call(fs.fdatasync, fd);"]);
    return `const fd = fs.openSync(f, ${flag()}); ${code}; ${sync} fs.closeSync(fd);`;
  };
  const withHandle = (code: string) => {
    const sync = pick(["", "", "await handle.sync();", "await handle.datasync();"]);
    return `const handle = await fsp.open(f, ${flag()}); ${code}; ${sync} await handle.close();`;
  };
  const pipe = (stream: string) => `await pipeline([${bytes().replace("Uint16", "Uint8")}], ${stream});`;
  const writes = [
    () => `fs.${method()}Sync(f, ${bytes()}, ${options()});`,
    () => `fs.${method()}Sync(f, ${pick(TEXTS)}, ${options()});`,
    () => `await call(fs.${method()}, f, ${bytes()}, ${options()});`,
    () => `await fsp.${method()}(f, ${chunks()}, ${options()});`,
    () => withDescriptor(`fs.${method()}Sync(fd, ${bytes()}, ${options()})`),
    () => withDescriptor(`await call(fs.${method()}, fd, ${bytes()}, ${options()})`),
    () =>
      withDescriptor(
        pick([`fs.writeSync(fd, ${bytes()})`, `await call(fs.writev, fd, [${pick(BUFFERS)}, ${pick(BUFFERS)}], 2)`]),
      ),
    () => withHandle(`await handle.${method()}(${chunks()}, ${options()})`),
    () => withHandle(`await fsp.${method()}(handle, ${chunks()}, ${options()})`),
    () =>
      withHandle(
        pick([`await handle.write(${bytes()})`, `await handle.writev([${pick(BUFFERS)}])`, "await handle.truncate(1)"]),
      ),
    () => pipe(`fs.createWriteStream(f, { flags: ${flag()}, flush: ${flush()} })`),
    () => pipe(`fs.createWriteStream("", { fd: fs.openSync(f, ${flag()}), flush: ${flush()} })`),
    () => pipe(`(await fsp.open(f, ${flag()})).createWriteStream({ flush: ${flush()} })`),
    () =>
      pick(["fs.copyFileSync(old, f);", "await fsp.copyFile(old, f);", "fs.cpSync(old, f);", "await fsp.cp(old, f);"]),
  ];
  const renames = [
    "",
    "",
    "fs.renameSync(f, old);",
    "await fsp.rename(f, old);",
    "await call(fs.rename, f, d + '/new');",
  ];
  const folderSyncs = [
    "",
    "",
    "fs.fsyncSync(fs.openSync(d));",
    "await using dir = await fsp.open(d); await dir.sync();",
  ];
  return Array.from({ length: count }, (_, index) =>
    [writes[index % writes.length]?.(), pick(renames), pick(folderSyncs)].join(" ").trim(),
  );
}

/** A CommonJS program that tries each way in the folder `wayN`, and then prints the outcomes and the files as JSON. */
export function writeProgram(ways: readonly string[]): string {
  return `const fs = require("node:fs"), fsp = fs.promises, { crc32 } = require("node:zlib");
    const { Readable } = require("node:stream"), { pipeline } = require("node:stream/promises");
    const call = (method, ...args) => require("node:util").promisify(method)(...args);
    const ways = [${ways.map((way) => `async (d, f, old) => { ${way} }`).join(",\n")}];
    (async () => {
      for (const [index, way] of ways.entries()) {
        // The files are made under another name, so that those calls are not compared.
        const d = "way" + index;
        fs.mkdirSync("setup");
        for (const name of ["f", "old"]) fs.writeFileSync("setup/" + name, name + " before");
        fs.renameSync("setup", d);
        const outcome = await way(d, d + "/f", d + "/old").then(() => "ok", (error) => error.code);
        const files = fs.readdirSync(d).sort().map((name) => name + "=" + crc32(fs.readFileSync(d + "/" + name)));
        console.log([outcome, ...files].join(" "));
        fs.rmSync(d, { recursive: true });
      }
    })();`;
}

/** A system call that changes or syncs a file. A write with O_SYNC is a write and a sync. */
export interface Call {
  readonly name: "write" | "sync" | "rename";
  readonly path: string;
  readonly detail?: number | string | undefined;
}

/** For each way, its calls and the line that it has printed. */
export function describeWays(calls: readonly Call[], lines: readonly string[]): string[] {
  return lines.map((line, index) => {
    const folder = new RegExp(`^way${index}(/|$)`);
    const own = calls.filter(({ path }) => folder.test(path));
    const texts = own.map(({ name, path, detail = "" }) =>
      [name, path.replace(folder, "") || ".", String(detail).replace(folder, "")].join(" ").trim(),
    );
    return [...texts, line].join(", ");
  });
}
