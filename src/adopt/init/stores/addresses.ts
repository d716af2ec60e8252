// The kinds of stores, and their addresses in the variables of a process.
import { unescape } from "node:querystring";
import type { NodeDraft } from "../stack-draft.ts";

export type Variables = Readonly<Record<string, string>>;
export type StoreName = "postgres" | "mysql" | "mongodb" | "redis";

interface StoreKind {
  readonly programs: readonly string[];
  /** The packages of its drivers. */
  readonly clients: RegExp;
  readonly port: number;
  /** The schemes of its URLs, as a pattern. */
  readonly schemes: string;
  /** The pattern of its own variables, up to a word such as HOST. */
  readonly prefix: string;
}

export const STORES: Readonly<Record<StoreName, StoreKind>> = {
  postgres: {
    programs: ["postgres"],
    clients: /^(pg|postgres|pg-promise|pg-boss|graphile-worker|slonik|@prisma\/adapter-pg)$/,
    port: 5_432,
    schemes: "postgres|postgresql",
    prefix: "PG|(?:\\w+_)?(?:POSTGRES|POSTGRESQL|PG)_",
  },
  mysql: {
    programs: ["mysql", "mariadb"],
    clients:
      /^(mysql2?|mariadb|promise-mysql|serverless-mysql|@fastify\/mysql|@prisma\/adapter-mariadb|@mikro-orm\/(mysql|mariadb))$/,
    port: 3_306,
    schemes: "mysql2?|mariadb",
    prefix: "(?:\\w+_)?(?:MYSQL|MYSQLDB|MARIADB)_(?:DB_)?",
  },
  mongodb: {
    programs: ["mongodb"],
    clients: /^(mongodb|mongoose|@fastify\/mongodb|@nestjs\/mongoose|@mikro-orm\/mongodb|agenda)$/,
    port: 27_017,
    schemes: "mongodb|mongodb\\+srv",
    prefix: "(?:\\w+_)?(?:MONGO|MONGODB)_(?:DB_)?",
  },
  redis: {
    programs: ["redis", "redis-server"],
    clients: /^(ioredis|redis|bullmq|bull|iovalkey)$/,
    port: 6_379,
    schemes: "rediss?|valkey",
    prefix: "(?:\\w+_)?(?:REDIS|VALKEY)_",
  },
};

export const STORE_NAMES = Object.keys(STORES) as StoreName[];
/** Variables that may mean any database. */
export const ANY_DATABASE = "(?!.*(?:REDIS|MONGO|MYSQL|MARIA))(?:\\w+_)?(?:DB|DATABASE|TYPEORM)_";
/** `URL` cannot read the list of hosts that MongoDB allows. */
const URL_PARTS = /^([\w+]+):\/\/(?:([^:@/]*)(?::(.*))?@)?([^/?@]*)(?:\/([^?]*))?(?:\?(.*))?$/;

/** The address of a store in the variables of a process. */
export interface StoreAddress {
  /** The variable that has the port, or would have it. */
  readonly key: string;
  readonly host: string | undefined;
  /** The variable that has the host, unless that is `key`. */
  readonly hostKey?: string | undefined;
  readonly port: number | undefined;
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  /** The variable that has the password. It is `key` for a URL. */
  readonly passwordKey?: string | undefined;
  readonly database?: string | undefined;
  /** The query of a URL. Absent for separate variables. */
  readonly options?: URLSearchParams;
  /** True if its variables, such as DB_HOST, could mean another kind of database too. */
  readonly isAmbiguous?: boolean;
}

/** A URL with several hosts gives an address for each. */
export function findAddresses(store: StoreName, variables: Variables): StoreAddress[] {
  const { schemes, prefix } = STORES[store];
  const all = Object.entries(variables).filter(([key]) => !/TEST|SHADOW/.test(key));
  const inUrls = all.flatMap(([key, value]): StoreAddress[] => {
    const [, scheme = "", name, secret, hosts = "", path, query] = URL_PARTS.exec(value) ?? [];
    if (!new RegExp(`^(${schemes})$`).test(scheme)) return [];
    const [user, password, database] = [name, secret, path].map((part) => (part ? unescape(part) : undefined));
    const common = { key, user, password, passwordKey: key, database, options: new URLSearchParams(query) };
    return hosts.split(",").map((one) => {
      const [, host, port] = /^(.*?)(?::(\d+))?$/.exec(one) ?? [];
      return { ...common, host, port: Number(port) || undefined };
    });
  });
  const prefixes = store === "redis" ? prefix : `${prefix}|${ANY_DATABASE}`;
  const find = (names: string, entries = all.filter(([, value]) => value !== "")): [string, string] | undefined =>
    entries.findLast(([key]) => new RegExp(`^(?:${prefixes})(?:${names})$`).test(key));
  const parts = ["HOST|HOSTNAME", "PORT", "USER|USERNAME", "NAME|DB|DATABASE"].map((names) => find(names));
  const [host, port, user, database] = parts;
  const keys = parts.flatMap((entry) => entry?.[0] ?? []);
  if (keys.length === 0) return inUrls;
  // Images have variables of their own beside those of the service, so the password is the one that fits the user.
  const stem = (user?.[0] ?? "").replace(/USER(NAME)?$/, "");
  const own = all.filter(([key]) => key.startsWith(stem) && !key.includes("ROOT"));
  const password = find("PASS|PASSWORD|PWD", own) ?? (user?.[1] === "root" ? find("ROOT_PASSWORD") : undefined);
  return [
    ...inUrls,
    {
      key: port?.[0] ?? "",
      host: host?.[1],
      hostKey: host?.[0],
      port: Number(port?.[1]) || undefined,
      user: user?.[1],
      password: password?.[1],
      passwordKey: password?.[0],
      database: database?.[1],
      isAmbiguous: !keys.some((key) => new RegExp(`^(?:${prefix})`).test(key)),
    },
  ];
}

export function findStore({ program = "" }: NodeDraft): StoreName | undefined {
  return STORE_NAMES.find((store) => STORES[store].programs.includes(program));
}

export function findPort(node: NodeDraft): number {
  return Number(node.config?.["port"] ?? STORES[findStore(node) as StoreName].port);
}

/** The host for a client that writes. The name of a group would lead it to a replica of Redis too. */
export function findHost({ name, program, count = 1 }: NodeDraft): string {
  return program === "redis-server" && count > 1 ? `${name}1` : name;
}

/** The URL of a server, with the account and the database of its settings. */
export function formatUrl(server: NodeDraft): string {
  const read = (key: string): string | undefined => server.config?.[key] as string | undefined;
  const format = (scheme: string, login: readonly (string | undefined)[]): string => {
    const account = login.flatMap((part) => (part === undefined ? [] : encodeURIComponent(part))).join(":");
    return `${scheme}://${account === "" ? "" : `${account}@`}${findHost(server)}:${findPort(server)}`;
  };
  const user = read("user");
  switch (findStore(server)) {
    case "postgres":
      return `${format("postgres", [user ?? "postgres"])}/${read("database") ?? user ?? "postgres"}`;
    case "mysql":
      return `${format("mysql", ["root", read("rootPassword")])}/${read("database") ?? "test"}`;
    case "mongodb":
      return `${format("mongodb", [user, read("password")])}/${read("database") ?? "test"}${user === undefined ? "" : "?authSource=admin"}`;
    default:
      return format("redis", ["", read("requirepass") ?? read("password")]);
  }
}

export function isLocalHost(host: string): boolean {
  return /^(localhost|127\.0\.0\.1|\[?::1\]?|0\.0\.0\.0)$/.test(host);
}

export function isNamed({ name, aliases = [], count = 1 }: NodeDraft, host = ""): boolean {
  return [name, ...aliases].includes(host) || (count > 1 && host.replace(/\d+$/, "") === name);
}

/** The server that an address means, of any kind. */
export function findServer(
  store: StoreName,
  address: StoreAddress,
  nodes: readonly NodeDraft[],
): NodeDraft | undefined {
  const { host, port = 0, isAmbiguous = false } = address;
  const own = nodes.filter((node) => findStore(node) === store);
  const candidates = isAmbiguous ? listDatabases(nodes) : own;
  return (
    candidates.find((node) => isNamed(node, host)) ??
    candidates.find(({ published }) => published?.includes(port)) ??
    candidates.find((node) => findPort(node) === port) ??
    candidates[0]
  );
}

/** The addresses of a kind that mean a server of that kind, each with its server. */
export function listConnections(
  store: StoreName,
  variables: Variables,
  nodes: readonly NodeDraft[],
): (StoreAddress & { readonly server: NodeDraft })[] {
  return findAddresses(store, variables).flatMap((address) => {
    const server = findServer(store, address, nodes);
    return server !== undefined && findStore(server) === store ? { ...address, server } : [];
  });
}

/** PostgreSQL first, then MySQL, then MongoDB. */
export function listDatabases(nodes: readonly NodeDraft[]): NodeDraft[] {
  return STORE_NAMES.flatMap((store) => (store === "redis" ? [] : nodes.filter((node) => findStore(node) === store)));
}

/** The database that a process uses for its schema. */
export function findDatabase(nodes: readonly NodeDraft[], variables: Variables): NodeDraft | undefined {
  const databases = STORE_NAMES.filter((store) => store !== "redis");
  return databases.flatMap((store) => listConnections(store, variables, nodes))[0]?.server ?? listDatabases(nodes)[0];
}
