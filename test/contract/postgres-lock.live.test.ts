// The contract of all locks, for PostgresLock on a real server. That also crashes while the contract has it silent.
import { afterAll, beforeAll, describe, expect } from "vitest";
import { PostgresLock, type SqlClient } from "../../src/components/lock/index.ts";
import { startServer } from "../differential/postgres-server.ts";
import { liveWorld } from "./live-world.ts";
import { describeLock, type WithLocks } from "./lock.contract.ts";
import { hasPgBouncer, startPgBouncer } from "./pgbouncer.ts";
import { crashServer, nameTable, openLink, openPg, openPostgresJs, type PoolSettings } from "./postgres-pools.ts";

let server: Awaited<ReturnType<typeof startServer>>;
beforeAll(async () => void (server = await startServer({}, false)));
afterAll(() => server.stop());

/** @param opens  The pools of the two clients. */
function through(findPort: () => number, opens: readonly ((settings: PoolSettings) => SqlClient)[]): WithLocks {
  return async (body) => {
    const link = await openLink(findPort());
    const table = nameTable();
    const silence = async (): Promise<() => void> => {
      link.breakNow("black hole");
      await crashServer(server.port);
      return () => link.heal();
    };
    return liveWorld().run((env) => {
      const [lock, second] = opens.map(
        (open) => new PostgresLock({ ...env, pool: open({ port: link.port }), table, timeoutMs: 500 }),
      );
      expect.assert(lock !== undefined && second !== undefined);
      return body({ env, lock, second, silence });
    });
  };
}

describeLock(
  "PostgresLock, with pg and postgres",
  through(() => server.port, [openPg, openPostgresJs]),
);

describe.skipIf(!hasPgBouncer)("through PgBouncer in transaction mode", () => {
  let bouncer: Awaited<ReturnType<typeof startPgBouncer>>;
  beforeAll(async () => void (bouncer = await startPgBouncer(server.port)));
  afterAll(() => bouncer.stop());
  describeLock(
    "PostgresLock, with postgres and pg",
    through(() => bouncer.port, [openPostgresJs, openPg]),
  );
});
