import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { listSearchFolders } from "../../../src/hosts/installation.ts";

const SERVERS = {
  mongodb: ["mongod", "FAULTLINE_MONGODB"],
  mysql: ["mysqld", "FAULTLINE_MYSQL"],
  mariadb: ["mariadbd", "FAULTLINE_MARIADB"],
  "redis-server": ["redis-server", "FAULTLINE_REDIS"],
} as const;

export const IS_SUPPORTED = process.platform === "linux" && process.arch === "x64";

export const HAS_ETCD =
  IS_SUPPORTED && (process.env["PATH"] ?? "").split(delimiter).some((folder) => existsSync(join(folder, "etcd")));

/** The executable of a server, if this machine has it. */
export function findServer(program: keyof typeof SERVERS): string | undefined {
  const [command, variable] = SERVERS[program];
  const folders = [...listSearchFolders({}, process.env[variable] ?? "")];
  // MariaDB also installs itself as mysqld.
  const own = folders.filter((folder) => program !== "mysql" || !existsSync(join(folder, "mariadbd")));
  return own.map((folder) => join(folder, command)).find((path) => existsSync(path));
}

/** True if the server can run in the simulator here. Otherwise it prints that its tests are skipped. */
export function hasServer(program: keyof typeof SERVERS): boolean {
  const isThere = IS_SUPPORTED && findServer(program) !== undefined;
  if (!isThere)
    console.warn(`-- skipped: the tests of ${program}; set ${SERVERS[program][1]} to its folder, on Linux for x86-64`);
  return isThere;
}
