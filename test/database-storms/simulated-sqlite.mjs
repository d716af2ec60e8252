// The two ports of a `sql-node` that the simulator lacks, on a node's simulated disk. SQLite runs in memory, and each commit replaces
// one file by the whole database. So there is no write-ahead log, and the code of src/live that guards one is not tested here.
import { hash } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import { SqlError } from "../../dist/ports/sql-engine.js";

const DATABASE = "database";

/** @returns {import("../../src/ports/data-folder.ts").DataFolder} */
export function openDataFolder(disk) {
  const read = (name) => disk.read(`folder/${name}`);
  const write = (name, text) => replaceFile(disk, "folder", name, Buffer.from(text));
  return {
    read: (name) => read(name) && Buffer.from(read(name)).toString(),
    write,
    overwrite: write,
    sync() {},
    remove(name) {
      disk.remove(`folder/${name}`);
      disk.syncDirectory("folder");
    },
    size: (name) => read(name)?.length ?? 0,
  };
}

/** @returns {import("../../src/ports/sql-engine.ts").SqlEngine} */
export function openEngine(disk) {
  let bytes = disk.read(`sqlite/${DATABASE}`) ?? new Uint8Array();
  let database = connect(bytes);
  const store = (next) => {
    if (Buffer.compare(next, bytes) !== 0) replaceFile(disk, "sqlite", DATABASE, next);
    bytes = next;
  };
  const execute = (sql, work) => {
    let result;
    try {
      result = work();
    } catch (error) {
      throw new SqlError(sql, error.message);
    }
    if (!database.isTransaction && !/^(SELECT|PRAGMA)/.test(sql)) store(database.serialize());
    return result;
  };
  const exec = (sql) => execute(sql, () => database.exec(sql));
  return {
    exec,
    run: (sql, values = []) => execute(sql, () => database.prepare(sql).run(...values).changes),
    all: (sql, values = []) => execute(sql, () => database.prepare(sql).all(...values)),
    transaction(work) {
      exec("BEGIN IMMEDIATE");
      try {
        const result = work();
        exec("COMMIT");
        return result;
      } finally {
        if (database.isTransaction) exec("ROLLBACK");
      }
    },
    close: () => database.close(),
    file: {
      path: DATABASE,
      loggedPages: 0,
      isTouched: false,
      examine() {},
      claim() {},
      release() {},
      checkpoint() {},
      takeNotes: () => [],
      read: (work) => work(),
      scan: () => [sumBytes(bytes)],
      checksum: () => sumBytes(bytes),
      verify: async () => true,
      digest: async () => digestRows(bytes),
      hashBytes: async () => sumBytes(bytes),
      copy: async () => new Image(bytes),
      keep: async () => undefined,
      receive: async () => new Image(new Uint8Array()),
      replace(image) {
        store(image?.bytes ?? new Uint8Array());
        database.close();
        database = connect(bytes);
      },
    },
  };
}

/** @implements {import("../../src/ports/sql-file.ts").SqlImage} */
class Image {
  constructor(bytes) {
    this.bytes = bytes;
  }
  get size() {
    return this.bytes.length;
  }
  get checksum() {
    return sumBytes(this.bytes);
  }
  async read(at, length) {
    return this.bytes.subarray(at, at + length).toBase64();
  }
  async append(base64) {
    this.bytes = Buffer.concat([this.bytes, Uint8Array.fromBase64(base64)]);
  }
  async finish(checksum) {
    if (checksum !== this.checksum) throw new Error("The image has another checksum.");
  }
  async digest() {
    return digestRows(this.bytes);
  }
  async remove() {}
}

function connect(bytes) {
  const database = new DatabaseSync(":memory:");
  if (bytes.length > 0) database.deserialize(bytes);
  // Small pages keep the copy for each commit cheap.
  else database.exec("PRAGMA page_size = 512");
  return database;
}

function replaceFile(disk, folder, name, bytes) {
  const next = `${folder}/next`;
  disk.write(next, bytes);
  disk.sync(next);
  disk.rename(next, `${folder}/${name}`);
  disk.syncDirectory(folder);
}

function sumBytes(bytes) {
  return hash("sha1", bytes).slice(0, 24);
}

function digestRows(bytes) {
  using database = connect(bytes);
  const tables = database.prepare("SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY name").all();
  const rows = tables.map(({ name }) => database.prepare(`SELECT * FROM "${name}" ORDER BY 1`).all());
  return hash("sha256", JSON.stringify([tables, rows]));
}
