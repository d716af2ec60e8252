// One session holds all advisory locks of this process. The server ends it, and frees them, if it is silent for LEASE_MS.
import pg from "pg";
import { LEASE_MS, TIMEOUT_MS } from "./config.mjs";
import { report } from "./log.mjs";

const held = new Map();
let session;
let aliveUntil = 0;

function open() {
  const client = new pg.Client({
    connectionString: "postgres://postgres@db/billing",
    connectionTimeoutMillis: TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
    options: `-c idle_session_timeout=${LEASE_MS}`,
  });
  client.on("error", () => close(client));
  return { client, connected: client.connect() };
}

function close(client) {
  if (session?.client !== client) return;
  session = undefined;
  client.end().catch(report);
  for (const lost of held.values()) lost.abort();
}

async function select(sql, values) {
  const { client, connected } = (session ??= open());
  const askedAt = performance.now();
  try {
    await connected;
    const { rows } = await client.query(sql, values);
    aliveUntil = askedAt + 0.9 * LEASE_MS;
    return rows[0].result;
  } catch (error) {
    report(error);
    close(client);
  }
}

setInterval(() => select("SELECT 1 AS result"), LEASE_MS / 3);

export async function withLock(key, work) {
  // A session may take its own lock again.
  if (held.has(key)) return "busy";
  const lost = new AbortController();
  held.set(key, lost);
  const isGranted = await select("SELECT pg_try_advisory_lock(hashtext($1)) AS result", [key]);
  if (!isGranted) {
    held.delete(key);
    return isGranted === false ? "busy" : "unavailable";
  }
  try {
    await work({ signal: lost.signal, isHeld: () => !lost.signal.aborted && performance.now() < aliveUntil });
    return "done";
  } finally {
    if (!lost.signal.aborted) await select("SELECT pg_advisory_unlock(hashtext($1)) AS result", [key]);
    held.delete(key);
  }
}
