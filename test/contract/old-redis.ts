// A lock waits for one TTL on a Redis that has just started. Tests of anything else get a server that reports a long uptime, and so run the
// lock with the options of production.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, renameSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The environment for such a redis-server. */
export function findOldRedisEnv(): NodeJS.ProcessEnv {
  const source = join(import.meta.dirname, "old-redis.c");
  const hash = createHash("sha256").update(readFileSync(source)).digest("hex").slice(0, 12);
  const library = join(tmpdir(), `faultline-old-redis-${hash}.so`);
  if (!existsSync(library)) {
    const draft = `${library}.${crypto.randomUUID()}`;
    execFileSync("cc", ["-shared", "-fPIC", "-o", draft, source]);
    renameSync(draft, library);
  }
  return { ...process.env, LD_PRELOAD: library };
}
