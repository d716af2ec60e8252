// Connects the processes of a draft with their stores: the stores that they lack, and their addresses at `localhost`.
import { findFreeName, type NodeDraft } from "../stack-draft.ts";
import {
  findAddresses,
  findHost,
  findPort,
  findStore,
  formatUrl,
  isLocalHost,
  isNamed,
  listConnections,
  listDatabases,
  STORE_NAMES,
  STORES,
  type StoreName,
  type Variables,
} from "./addresses.ts";

/** The ports of the other programs that Compose publishes for a service. */
const OTHER_PORTS: Readonly<Record<string, number>> = { "smtp-stub": 25, "redis-sentinel": 26_379 };

/** The stores that a service outside of containers has clients for, and that the stack lacks. */
export function createMissingStores(
  nodes: readonly NodeDraft[],
  packages: readonly string[],
  variables: Variables,
): NodeDraft[] {
  const values = Object.values(variables);
  const isPresent = (store: StoreName): boolean => nodes.some((node) => findStore(node) === store);
  // The variables choose among several drivers: by their names, by a URL, or as in DB_CLIENT=mysql.
  const isChosen = (store: StoreName): boolean =>
    isPresent(store) ||
    findAddresses(store, variables).some(
      ({ isAmbiguous, port }) => isAmbiguous !== true || port === STORES[store].port,
    ) ||
    values.some((value) => STORES[store].clients.test(value));
  const usesPrisma = packages.includes("@prisma/client");
  const possible = STORE_NAMES.filter(
    (store) =>
      isPresent(store) ||
      packages.some((name) => STORES[store].clients.test(name)) ||
      (usesPrisma && store !== "redis" && findAddresses(store, variables).some(({ options }) => options !== undefined)),
  );
  const databases = possible.filter((store) => store !== "redis");
  const named = databases.filter(isChosen);
  // Beside MongoDB, a variable such as DB_HOST means a second database.
  const isOpen =
    named.every((store) => store === "mongodb") &&
    (named.length === 0 ||
      (!values.includes("mongodb") &&
        findAddresses("postgres", variables).some(({ host }) => host !== undefined && !host.includes("mongo"))));
  const chosen = [...named, ...databases.slice(0, isOpen ? 1 : 0)];
  const isMariadb = packages.includes("mariadb") || values.some((value) => /^mariadb\b/.test(value));
  const added: NodeDraft[] = [];
  for (const store of possible.filter((one) => !isPresent(one) && (one === "redis" || chosen.includes(one)))) {
    const name = findFreeName(store === "redis" ? [store] : ["db", store], [...nodes, ...added]);
    added.push({ name, program: store === "mysql" && isMariadb ? "mariadb" : store });
  }
  return added;
}

/** The usual variables for the stores that a service's own variables do not name. */
export function createDefaultVariables(nodes: readonly NodeDraft[], variables: Variables): Variables {
  const find = (store: StoreName): NodeDraft | undefined =>
    listConnections(store, variables, nodes).length > 0 ? undefined : nodes.find((node) => findStore(node) === store);
  const [db, mysql, mongodb, redis] = STORE_NAMES.map(find);
  const server = listDatabases(nodes).find(({ program }) => program === "postgres");
  const user = (server?.config?.["user"] as string | undefined) ?? "postgres";
  // A driver takes the name of the developer's account, which a simulated machine does not have.
  const lacksUser =
    server !== undefined && findAddresses("postgres", variables).every((address) => address.user === undefined);
  return {
    ...(lacksUser && db === undefined && { PGUSER: user }),
    ...(mysql && server === undefined && { DATABASE_URL: formatUrl(mysql) }),
    ...(db && { DATABASE_URL: formatUrl(db) }),
    ...(mongodb && { MONGODB_URI: formatUrl(mongodb) }),
    ...(redis && { REDIS_URL: formatUrl(redis), REDIS_HOST: findHost(redis) }),
  };
}

/**
 * Leads the addresses of a process to the stores.
 *
 * @param isLocal  True if it runs outside of containers, where its code may name `localhost` too.
 */
export function connectProcess(process: NodeDraft, nodes: readonly NodeDraft[], isLocal: boolean): NodeDraft {
  const localhost = { ...process.localhost };
  const env = { ...process.env };
  const variables = process.variables ?? {};
  const used = new Set<string>();
  for (const store of STORE_NAMES) {
    const servers = nodes.filter((node) => findStore(node) === store);
    const [first] = servers;
    if (first === undefined) continue;
    const forward = (
      port: number,
      server = servers.find(({ published }) => published?.includes(port)) ?? first,
    ): void => {
      localhost[port] = port === findPort(server) ? findHost(server) : `${findHost(server)}:${findPort(server)}`;
      used.add(server.name);
    };
    if (isLocal)
      for (const port of [STORES[store].port, ...servers.flatMap(({ published = [] }) => published)]) forward(port);
    for (const { key, host = "", hostKey = key, port } of listConnections(store, variables, nodes)) {
      const server = servers.find((one) => isNamed(one, host));
      if (isLocalHost(host)) forward(port ?? STORES[store].port);
      // A cluster of Atlas is found through DNS records, and demands TLS.
      if (variables[key]?.startsWith("mongodb+srv:") === true)
        env[key] = variables[key].replace(/\+srv(:\/\/(?:.*@)?)[^/?]*/, `$1${first.name}:${findPort(first)}`);
      if (server === undefined) continue;
      used.add(server.name);
      if (findHost(server) !== server.name)
        env[hostKey] =
          hostKey === key
            ? (variables[key] ?? "").replace(/(?<=@|\/\/)[\w.-]+(?=(:\d+)?(\/|$))/, findHost(server))
            : findHost(server);
      // The port of a pooler, or the published one.
      if (port !== undefined && port !== findPort(server))
        env[key] = (env[key] ?? variables[key] ?? "").replace(
          new RegExp(`(^|:)${port}(?=$|[/?,])`),
          `$1${findPort(server)}`,
        );
    }
  }
  for (const { name, program = "", config, published = [] } of nodes)
    if (isLocal && Object.hasOwn(OTHER_PORTS, program))
      for (const port of published) localhost[port] = `${name}:${Number(config?.["port"] ?? OTHER_PORTS[program])}`;
  // Compose may leave the order to a script that waits. The nodes that a process waits for have waited themselves.
  const awaitsProcess = nodes.some(({ name, isSetUp }) => isSetUp === true && process.after?.includes(name) === true);
  const after = [...new Set([...(process.after ?? []), ...(awaitsProcess ? [] : used)])];
  return { ...process, localhost, env, after };
}
