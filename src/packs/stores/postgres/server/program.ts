import type { LoadContext } from "../../../../lab/pack/program.ts";
import { onRealMachine } from "../../../../sim/real-processes.ts";
import { assert } from "../../../../ports/errors.ts";
import type { NodeId, Program } from "../../../../ports/node.ts";
import { DEFAULT_PORT, type PostgresConfig } from "../config.ts";
import type { Snapshot } from "../../../../hosts/data-directory.ts";
import { readInitScripts } from "../../../../hosts/init-scripts.ts";
import { findPostgres } from "../host/programs.ts";
import { PostgresForkServer } from "../host/fork-server.ts";
import { findIgnoredInSql, findIgnoredReason } from "../ignored-settings.ts";
import { prepareDatabase } from "./prepare.ts";
import { ServerProcess, WAL_FILE } from "./server-process.ts";
import { INIT_FORMAT } from "../host/init-format.ts";
import { createDiskMark } from "../../../../hosts/node-disk.ts";

/** Creates the program for one group in one run. Each node leases a fork server, whose data directory outlives the node's processes. */
export function createPostgres(context: LoadContext): Program {
  const { epochMs, cpuLimitMs, onFile } = context;
  const config = context.config as PostgresConfig;
  const scripts = readInitScripts(config.init, INIT_FORMAT, onFile);
  const installation = findPostgres(config.bin);
  const fresh = prepareDatabase({ installation, config, scripts, epochMs, cpuLimitMs });
  const forkServers = new Map<NodeId, PostgresForkServer>();
  const captured = new Map<NodeId, Snapshot>();
  const servers = new Map<NodeId, ServerProcess>();
  const ignored = [
    ...Object.keys(config.settings ?? {}).filter((name) => findIgnoredReason(name) !== undefined),
    ...scripts.flatMap(({ text }) => findIgnoredInSql(text)),
  ];
  const named = new Set<string>();
  return {
    name: "postgres",
    ambient: "refuse",
    allowsOverlap: true,
    start(env) {
      const { id, machine, disk } = env;
      assert(machine !== undefined && disk.now !== undefined, "PostgreSQL runs on a simulated machine");
      // A process whose start failed has received no call at its end.
      servers.get(id)?.onProcessEnd();
      // A disk without that file is new, or was wiped.
      const files =
        disk.now.size(WAL_FILE) === undefined ? fresh : forkServers.has(id) ? undefined : (captured.get(id) ?? fresh);
      const forkServer = forkServers.get(id) ?? onRealMachine(() => PostgresForkServer.lease(installation));
      forkServers.set(id, forkServer);
      if (files !== undefined)
        onRealMachine(() => {
          forkServer.files.reset();
          forkServer.data.restore(files);
        });
      createDiskMark(disk.now, WAL_FILE, "PostgreSQL");
      const onIgnored = (setting: string): void => {
        if (!named.has(setting)) env.observer.point("postgres.ignored", { setting });
        named.add(setting);
      };
      for (const setting of ignored) onIgnored(setting);
      const server = new ServerProcess({
        env,
        machine,
        forkServer,
        port: config.port ?? DEFAULT_PORT,
        cpuLimitMs,
        onIgnored,
      });
      servers.set(id, server);
      server.start();
      return server;
    },
    capture: (id) => forkServers.get(id)?.data.capture(),
    resumeFrom: (id, files) => void captured.set(id, files as Snapshot),
    onRunEnd(id) {
      servers.get(id)?.onProcessEnd();
      forkServers.get(id)?.release();
      forkServers.delete(id);
    },
  };
}

export function describeServer(config: unknown): string {
  return `PostgreSQL ${findPostgres((config as PostgresConfig).bin).version}`;
}
