// The same cases in the simulation and on a server that runs freely.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { MongoClient } from "mongodb";
import { describe, expect, it, onTestFinished } from "vitest";
import { findServer, hasServer } from "../../../hosts/threaded/installed.ts";
import { reservePort } from "../../../ports.mjs";
import { fixture, runWithDatabase } from "./database.ts";

const QUICK = [
  "clock: [true,true,true,true]",
  "uniqueIndex: [0,11000,11000,11000]",
  "claim: [0,1,2,3]",
  "upsertsWithoutIndex: 80",
  'conflictAndWaiters: {"conflict":112,"timeout":50,"meanwhile":[],"winner":"first","others":[0,1,2,3]}',
  "snapshot: [1,1,112]",
  'queries: [60,[{"_id":"k0","n":31},{"_id":"k1","n":31}],3,3000,3]',
  "status: [true,true,true,true]",
];
const MINUTES = ["transactionLifetime: [true,251]", 'expiryInChangeStream: ["insert","delete",true]'];
/** With `MINUTES=1`, the free server also runs the cases that take three real minutes. */
const hasMinutes = process.env["MINUTES"] === "1";

/** @returns the connection string of a replica set of one, which ends with the test. */
async function startFreeServer(): Promise<string> {
  const port = await reservePort();
  const folder = mkdtempSync(join(tmpdir(), "faultline-free-mongodb-"));
  const args = [`--dbpath=${folder}`, `--port=${port}`, "--bind_ip=127.0.0.1", "--nounixsocket", "--replSet=rs0"];
  const server = spawn(findServer("mongodb")!, [...args, "--wiredTigerCacheSizeGB=0.25"], { stdio: "ignore" });
  const exit = once(server, "exit");
  onTestFinished(async () => {
    server.kill("SIGKILL");
    await exit;
    rmSync(folder, { recursive: true });
  });
  const host = `127.0.0.1:${port}`;
  const client = await MongoClient.connect(`mongodb://${host}/?directConnection=true`);
  await client.db("admin").command({ replSetInitiate: { _id: "rs0", members: [{ _id: 0, host }] } });
  await client.close();
  return `mongodb://${host}/test`;
}

describe.runIf(hasServer("mongodb"))("the cases of MongoDB", () => {
  it("give their results in the simulation", async () => {
    expect((await runWithDatabase({ run: "semantics.mjs" })).lines).toEqual([...QUICK, ...MINUTES]);
  });

  it("give the same results on a free server", { timeout: 400_000 }, async () => {
    const env = { URL: await startFreeServer(), WITHOUT: hasMinutes ? "" : "minutes" };
    const { stdout } = await promisify(execFile)(process.execPath, [fixture("semantics.mjs")], { env });
    expect(stdout.trim().split("\n")).toEqual(hasMinutes ? [...QUICK, ...MINUTES] : QUICK);
  });
});
