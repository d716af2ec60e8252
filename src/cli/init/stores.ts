// Connects the processes of a draft with their stores: addresses at `localhost`, the database, and its schema.
import { POSTGRES_PORT } from "./compose/postgres-service.ts";
import { findFreeName, type NodeDraft } from "./stack-draft.ts";

type Variables = Readonly<Record<string, string>>;
type Store = "postgres" | "redis";

const CLIENTS: Readonly<Record<Store, RegExp>> = {
  postgres: /^(pg|postgres|pg-promise|pg-boss|graphile-worker|slonik|@prisma\/adapter-pg)$/,
  redis: /^(ioredis|redis|bullmq|bull|iovalkey)$/,
};
const PORTS: Readonly<Record<Store, number>> = { postgres: POSTGRES_PORT, redis: 6_379 };
const SCHEMES: Readonly<Record<Store, RegExp>> = { postgres: /^postgres(ql)?:\/\//, redis: /^(rediss?|valkey):\/\// };
const PREFIXES: Readonly<Record<Store, string>> = {
  postgres: "(?:PG|(?:\\w+_)?(?:DB|DATABASE|POSTGRES|POSTGRESQL|PG|TYPEORM)_)",
  redis: "(?:\\w+_)?(?:REDIS|VALKEY)_",
};
const LOCAL = /^(localhost|127\.0\.0\.1|\[?::1\]?|0\.0\.0\.0)$/;

/** The address of a store in the variables of a process. */
interface Address {
  /** The variable that has the port, or would have it. */
  readonly key: string;
  readonly host: string | undefined;
  readonly port: number | undefined;
  readonly user?: string | undefined;
  readonly database?: string | undefined;
  readonly schema?: string | undefined;
}

function findAddresses(store: Store, variables: Variables): Address[] {
  const entries = Object.entries(variables).filter(([key, value]) => value !== "" && !/TEST|SHADOW/.test(key));
  const inUrls = entries.flatMap(([key, value]): Address[] => {
    if (!SCHEMES[store].test(value) || !URL.canParse(value)) return [];
    const { hostname: host, port, username, pathname, searchParams } = new URL(value);
    const [user, database] = [username, pathname.slice(1)].map((part) => part || undefined);
    return [
      { key, host, port: Number(port) || undefined, user, database, schema: searchParams.get("schema") ?? undefined },
    ];
  });
  const find = (names: string): [string, string] | undefined =>
    entries.findLast(
      ([key]) =>
        new RegExp(`^${PREFIXES[store]}(?:${names})$`).test(key) &&
        (store === "redis" || !/REDIS|MONGO|MYSQL/.test(key)),
    );
  const [host, port, user, database] = ["HOST|HOSTNAME", "PORT", "USER|USERNAME", "NAME|DB|DATABASE"].map(find);
  if ([host, port, user, database].every((entry) => entry === undefined)) return inUrls;
  return [
    ...inUrls,
    {
      key: port?.[0] ?? "",
      host: host?.[1],
      port: Number(port?.[1]) || undefined,
      user: user?.[1],
      database: database?.[1],
    },
  ];
}

/** The stores that a service outside of containers has clients for, and that the stack lacks. */
export function createMissingStores(
  nodes: readonly NodeDraft[],
  packages: readonly string[],
  variables: Variables,
): NodeDraft[] {
  const usesPrisma =
    packages.includes("@prisma/client") && Object.values(variables).some((value) => SCHEMES.postgres.test(value));
  return (["postgres", "redis"] as const)
    .filter((store) => packages.some((name) => CLIENTS[store].test(name)) || (store === "postgres" && usesPrisma))
    .filter((store) => !nodes.some(({ program }) => program === store))
    .map((program) => ({ name: findFreeName([program === "postgres" ? "db" : "redis"], nodes), program }));
}

/** The usual variables for the stores that a service's own variables do not name. */
export function createDefaultVariables(nodes: readonly NodeDraft[], variables: Variables): Variables {
  const find = (store: Store): NodeDraft | undefined =>
    findAddresses(store, variables).length > 0 ? undefined : nodes.find(({ program }) => program === store);
  const [db, redis] = [find("postgres"), find("redis")];
  const { user = "postgres", database = user } = (db?.config ?? {}) as {
    readonly user?: string;
    readonly database?: string;
  };
  const formatHost = (node: NodeDraft): string => `${node.name}:${findPort(node)}`;
  const password = redis?.config?.["requirepass"] as string | undefined;
  const server = nodes.find(({ program }) => program === "postgres");
  // A driver takes the name of the developer's account, which a simulated machine does not have.
  const lacksUser =
    server !== undefined && findAddresses("postgres", variables).every((address) => address.user === undefined);
  return {
    ...(lacksUser && db === undefined && { PGUSER: (server.config?.["user"] as string | undefined) ?? "postgres" }),
    ...(db && { DATABASE_URL: `postgres://${user}@${formatHost(db)}/${database}` }),
    ...(redis && {
      REDIS_URL: `redis://${password === undefined ? "" : `:${password}@`}${formatHost(redis)}`,
      REDIS_HOST: redis.name,
    }),
  };
}

function findPort({ program, config }: NodeDraft): number {
  return Number(config?.["port"] ?? PORTS[program as Store]);
}

function isNamed({ name, aliases = [] }: NodeDraft, host: string | undefined): boolean {
  return [name, ...aliases].includes(host ?? "");
}

/**
 * Leads the addresses of a process to the stores.
 *
 * @param isLocal  True if it runs outside of containers, where its code may name `localhost` too.
 */
export function connectProcess(process: NodeDraft, nodes: readonly NodeDraft[], isLocal: boolean): NodeDraft {
  const localhost = { ...process.localhost };
  const env = { ...process.env };
  const used = new Set<string>();
  for (const store of ["postgres", "redis"] as const) {
    const servers = nodes.filter(({ program }) => program === store);
    const [first] = servers;
    if (first === undefined) continue;
    const forward = (
      port: number,
      server = servers.find(({ published }) => published?.includes(port)) ?? first,
    ): void => {
      localhost[port] = port === findPort(server) ? server.name : `${server.name}:${findPort(server)}`;
      used.add(server.name);
    };
    if (isLocal)
      for (const port of [PORTS[store], ...servers.flatMap(({ published = [] }) => published)]) forward(port);
    for (const { key, host, port } of findAddresses(store, process.variables ?? {})) {
      const server = servers.find((one) => isNamed(one, host));
      if (LOCAL.test(host ?? "")) forward(port ?? PORTS[store]);
      if (server === undefined) continue;
      used.add(server.name);
      // The port of a pooler, or the published one.
      if (port !== undefined && port !== findPort(server))
        env[key] = (process.variables?.[key] ?? "").replace(
          new RegExp(`(^|:)${port}(?=$|[/?])`),
          `$1${findPort(server)}`,
        );
    }
  }
  for (const { name, program, config, published = [] } of nodes)
    if (isLocal && program === "smtp-stub")
      for (const port of published) localhost[port] = `${name}:${Number(config?.["port"] ?? 25)}`;
  // Compose may leave the order to a script that waits. The nodes that a process waits for have waited themselves.
  const awaitsProcess = nodes.some(({ name, isSetUp }) => isSetUp === true && process.after?.includes(name) === true);
  const after = [...new Set([...(process.after ?? []), ...(awaitsProcess ? [] : used)])];
  return { ...process, localhost, env, after };
}

/** Gives PostgreSQL the account that a process uses, and the SQL of its migrations. */
export function prepareDatabase(db: NodeDraft, process: Variables, sql: readonly string[]): NodeDraft {
  const { user, database, schema } = findAddresses("postgres", process)[0] ?? {};
  const config = { ...db.config } as { user?: string | undefined; database?: string | undefined };
  const quote = (name: string): string => `"${name.replaceAll('"', '""')}"`;
  const init = [...(db.init ?? [])];
  // The project's own scripts may create further accounts.
  if (init.length === 0) {
    if (user !== "postgres" && config.user === undefined && user !== undefined) config.user = user;
    else if (user !== undefined && user !== "postgres" && user !== config.user)
      init.push(`CREATE ROLE ${quote(user)} SUPERUSER LOGIN;`);
    if (database !== undefined && database !== (config.database ?? config.user ?? "postgres"))
      config.database = database;
  }
  // Prisma applies its SQL to the schema that its URL names.
  if (sql.length > 0 && schema !== undefined && schema !== "public")
    init.push(`CREATE SCHEMA ${quote(schema)}; ALTER ROLE CURRENT_USER SET search_path = ${quote(schema)};`);
  return { ...db, config, init: [...new Set([...init, ...sql])] };
}

/** The PostgreSQL that a process uses. */
export function findDatabase(nodes: readonly NodeDraft[], variables: Variables): NodeDraft | undefined {
  const servers = nodes.filter(({ program }) => program === "postgres");
  const { host, port = 0 } = findAddresses("postgres", variables)[0] ?? {};
  return (
    servers.find((server) => isNamed(server, host)) ??
    servers.find(({ published }) => published?.includes(port)) ??
    servers[0]
  );
}
