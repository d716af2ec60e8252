// A lock and an election that need only PostgreSQL.
import pg from "pg";
import { LockElection, PostgresLock } from "faultline/components/lock";

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("error", (error) => console.error(error.message));
const lock = new PostgresLock({ pool });

const result = await lock.using("report:nightly", { ttlMs: 30_000, waitMs: 10_000 }, (fencing) => `token ${fencing}`);
console.log(result.outcome === "done" ? result.value : result.outcome);

const election = new LockElection({ lock, key: "billing", id: "http://billing-1" });
await new Promise<void>((resolve) => election.onChange(resolve));
console.log((await election.findLeader())?.id);

await election.close();
await pool.end();

// Output:
// token …
// http://billing-1
