import { hash } from "node:crypto";
import { statSync } from "node:fs";
import { join } from "node:path";
import { loadEmptyDatabase } from "../../../../hosts/cache.ts";
import type { DataDirectory, Snapshot } from "../../../../hosts/data-directory.ts";
import { POSTGRES, runTool, type PostgresInstallation } from "./programs.ts";
import { LOCKSTEP, nameBuild } from "../../../../hosts/native-build.ts";
import { createSetupError } from "../../../../hosts/setup-error.ts";
import { describeFailure } from "../../../../hosts/installation.ts";

const FLAGS = ["--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--wal-segsize=1", "--no-sync"];
/** Lets `lower()` and `ILIKE` know more than ASCII. The order of texts stays that of their bytes, on every machine. */
const UNICODE = "--lc-ctype=C.UTF-8";

const loaded = new WeakMap<PostgresInstallation, Snapshot>();

/**
 * The files that `initdb` writes. It runs once for each installation, and a file in the cache keeps the result.
 *
 * @param scratch  A directory that `initdb` may overwrite.
 */
export function loadEmptyCluster(installation: PostgresInstallation, scratch: DataDirectory): Snapshot {
  let snapshot = loaded.get(installation);
  if (snapshot !== undefined) return snapshot;
  const { bin, version } = installation;
  const inputs = [bin, version, statSync(join(bin, "postgres")).size, nameBuild(LOCKSTEP), FLAGS, UNICODE];
  snapshot = loadEmptyDatabase(POSTGRES, inputs, () => {
    runInitdb(installation, scratch);
    return shareEqualFiles(scratch.capture());
  });
  loaded.set(installation, snapshot);
  return snapshot;
}

function runInitdb(installation: PostgresInstallation, data: DataDirectory): void {
  let failure = "";
  for (const locale of [[UNICODE], []]) {
    data.restore(new Map());
    const initdb = runTool(installation, ["initdb", ...FLAGS, ...locale, data.path]);
    if (initdb.status === 0) return;
    failure = describeFailure(initdb);
  }
  throw createSetupError(POSTGRES, `${installation.bin}/initdb failed: ${failure}`);
}

/** The three databases of a new cluster are nearly equal. */
function shareEqualFiles(snapshot: Snapshot): Snapshot {
  const byHash = new Map<string, Buffer>();
  const share = (content: Buffer): Buffer => {
    const digest = hash("sha256", content);
    if (!byHash.has(digest)) byHash.set(digest, content);
    return byHash.get(digest) as Buffer;
  };
  return new Map([...snapshot].map(([name, content]) => [name, Buffer.isBuffer(content) ? share(content) : content]));
}
