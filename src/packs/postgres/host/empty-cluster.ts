import { mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { SealedStore } from "../../../sim/node/sealed-store.ts";
import { findCacheFolder, sha256 } from "./cache.ts";
import type { DataDirectory, Snapshot } from "./data-directory.ts";
import { describeFailure, runTool, type Installation } from "./installation.ts";
import { nameLibrary } from "./library.ts";
import { createSetupError } from "./setup-error.ts";

const FLAGS = ["--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--wal-segsize=1", "--no-sync"];
/** Lets `lower()` and `ILIKE` know more than ASCII. The order of texts stays that of their bytes, on every machine. */
const UNICODE = "--lc-ctype=C.UTF-8";
/** Room for about eight installations. */
const STORE_BYTES_MAX = 128 * 1_024 * 1_024;

const loaded = new WeakMap<Installation, Snapshot>();

/**
 * The files that `initdb` writes. It runs once for each installation, and a file in the cache keeps the result.
 *
 * @param scratch  A directory that `initdb` may overwrite.
 */
export function loadEmptyCluster(installation: Installation, scratch: DataDirectory): Snapshot {
  let snapshot = loaded.get(installation);
  if (snapshot !== undefined) return snapshot;
  const { bin, version } = installation;
  // The format of `serialize` may change with V8.
  const inputs = [
    bin,
    version,
    statSync(join(bin, "postgres")).size,
    nameLibrary(),
    FLAGS,
    UNICODE,
    process.versions.v8.split(".")[0],
  ];
  const key = Buffer.from(sha256(inputs.join()), "hex");
  const folder = join(findCacheFolder(), "postgres");
  const store = new SealedStore(folder, STORE_BYTES_MAX);
  let content = store.read(key);
  if (content === undefined) {
    runInitdb(installation, scratch);
    content = serialize(shareEqualFiles(scratch.capture()));
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    store.write(key, content);
    store.trim();
  }
  loaded.set(installation, (snapshot = deserialize(content) as Snapshot));
  return snapshot;
}

function runInitdb(installation: Installation, data: DataDirectory): void {
  let failure = "";
  for (const locale of [[UNICODE], []]) {
    data.restore(new Map());
    const initdb = runTool(installation, ["initdb", ...FLAGS, ...locale, data.path]);
    if (initdb.status === 0) return;
    failure = describeFailure(initdb);
  }
  throw createSetupError(`${installation.bin}/initdb failed: ${failure}`);
}

/** The three databases of a new cluster are nearly equal. */
function shareEqualFiles(snapshot: Snapshot): Snapshot {
  const byHash = new Map<string, Buffer>();
  const share = (content: Buffer): Buffer => {
    const hash = sha256(content);
    if (!byHash.has(hash)) byHash.set(hash, content);
    return byHash.get(hash) as Buffer;
  };
  return new Map([...snapshot].map(([name, content]) => [name, content && share(content)]));
}
