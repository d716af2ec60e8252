// The same server outside the simulation, with the same options, on 127.0.0.1.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { dirname, join } from "node:path";
import { mariadbKind, mysqlKind } from "../../../../src/packs/stores/mysql/server/kinds.ts";
import { findServer } from "../../../hosts/threaded/installed.ts";
import { reservePort } from "../../../ports.mjs";

/** Runs work with the URL of a new server, which has no database yet. */
export async function withFreeServer<Result>(program: string, work: (url: string) => Promise<Result>): Promise<Result> {
  const kind = program === "mysql" ? mysqlKind : mariadbKind;
  const file = findServer(program as "mysql")!;
  const base = dirname(dirname(file));
  const folder = mkdtempSync(join(tmpdir(), "faultline-free-"));
  const port = await reservePort();
  const version = kind.software.parseVersion(execFileSync(file, ["--version"], { encoding: "utf8" }))!;
  const { installer, describeMember } = kind.createSetup({
    config: { port },
    nodes: [],
    version,
    base,
    onFile: () => {},
    findGroup: () => undefined,
  });
  const toReal = (args: readonly string[]): string[] => [
    ...args.map((arg) => arg.replace("/simdata", folder).replace("/simbase", base)),
    `--user=${userInfo().username}`,
  ];
  try {
    for (const [name, text] of Object.entries(installer!.files!))
      if (text === null) mkdirSync(join(folder, name));
      else writeFileSync(join(folder, name), text);
    const installed = spawnSync(file, toReal(installer!.args), {
      input: installer!.readInput?.() ?? "",
      encoding: "latin1",
    });
    if (installed.status !== 0) throw new Error(installed.stderr);
    const server = spawn(file, toReal(describeMember("db").args), { stdio: ["ignore", "ignore", "pipe"] });
    const ended = once(server, "exit");
    try {
      let log = "";
      await new Promise((resolve, reject) => {
        server.stderr.on(
          "data",
          (data) => (log += String(data)).includes("ready for connections") && resolve(undefined),
        );
        void ended.then(() => reject(new Error(log)));
      });
      return await work(`mysql://faultline@127.0.0.1:${port}`);
    } finally {
      server.kill("SIGKILL");
      await ended;
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}
