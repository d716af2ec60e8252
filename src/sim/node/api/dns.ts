import { promises, Resolver, V4MAPPED } from "node:dns";
import { isIP } from "node:net";
import { notSimulated } from "./net/handle.ts";
import { Network } from "./net/network.ts";
import { toErrno } from "./linux.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Original, Shim, Shims } from "./shim.ts";

type Callback = (error: Error | null, ...values: readonly unknown[]) => void;

/** Names that machines have for well-known ports (`/etc/services`). */
const SERVICES = new Map([
  [22, "ssh"],
  [80, "http"],
  [443, "https"],
]);

interface ResolverState {
  servers: readonly string[];
  /** For each query that is under way, a function that ends it with `ECANCELLED`. */
  readonly cancels: Set<() => void>;
}

const NAME_SERVER = "127.0.0.1";

function createResolverState(): ResolverState {
  return { servers: [NAME_SERVER], cancels: new Set() };
}

/** The cluster's DNS stands in for any outside server. One that runs in the scenario would never get its queries. */
function checkServer(network: Network, server: string): void {
  const address = server.replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, "$1$2");
  if (server !== NAME_SERVER && network.machineAt(address) !== address)
    throw notSimulated(
      "node:dns.setServers",
      "a server of the scenario",
      "Use the names of its nodes and groups, which every node resolves.",
    );
}

/** `node:dns`: as on a machine whose `/etc/hosts` lists all machines of the cluster and `localhost`. Everything else is not found. */
export function dns(process: NodeProcess): Shims {
  const network = (): Network => Network.of(process);
  const resolvers = new WeakMap<object, ResolverState>();
  const shared = createResolverState();
  /** The functions of both modules share one resolver. */
  const stateOf = (self: unknown): ResolverState =>
    self instanceof Resolver || self instanceof promises.Resolver
      ? resolvers.getOrInsertComputed(self, createResolverState)
      : shared;
  let order: unknown = "verbatim";

  /** Calls back in a separate event, like real I/O. */
  const later = (name: unknown, callback: Callback, work: (hasFailed: boolean) => readonly unknown[]): void => {
    network().afterQuery(name, (hasFailed) => {
      let values: readonly unknown[];
      try {
        values = work(hasFailed);
      } catch (error) {
        callback(error as Error);
        return;
      }
      callback(null, ...values);
    });
  };
  const promised = (name: unknown, work: (hasFailed: boolean) => unknown): Promise<unknown> =>
    new Promise((resolve, reject) => {
      later(
        name,
        (error, value) => {
          if (error === null) resolve(value);
          else reject(error);
        },
        (hasFailed) => [work(hasFailed)],
      );
    });

  const settings: Shims = {
    getServers: (_args, _original, self) => [...stateOf(self).servers],
    setServers: ([given], _original, self) => {
      const servers = [...(given as readonly string[])];
      for (const server of servers) checkServer(network(), server);
      stateOf(self).servers = servers;
    },
    getDefaultResultOrder: () => order,
    setDefaultResultOrder: ([given]) => {
      order = given;
    },
    setLocalAddress: () => undefined,
    cancel: (_args, _original, self) => {
      for (const cancel of stateOf(self).cancels) cancel();
    },
  };

  const ask = (self: unknown, { query, name, options }: Question, callback: Callback): void => {
    const { cancels } = stateOf(self);
    const cancel = (): void => {
      cancels.delete(cancel);
      network().soon(() => callback(dnsError(QUERIES[query], "ECANCELLED", String(name))));
    };
    cancels.add(cancel);
    const unlessCancelled: Callback = (...outcome) => {
      if (cancels.delete(cancel)) callback(...outcome);
    };
    later(name, unlessCancelled, (hasFailed) => {
      if (hasFailed) throw dnsError(QUERIES[query], "ESERVFAIL", String(name));
      return [answer(network(), query, String(name), options)];
    });
  };
  const withCallbacks = Object.fromEntries(
    QUERY_NAMES.map((query): [string, Shim] => [
      query,
      (args, _original, self) => ask(self, { query, name: args[0], options: args[1] }, args.at(-1) as Callback),
    ]),
  );
  const withPromises = Object.fromEntries(
    QUERY_NAMES.map((query): [string, Shim] => [
      query,
      ([name, options], _original, self) =>
        new Promise((resolve, reject) => {
          ask(self, { query, name, options }, (error, value) => (error === null ? resolve(value) : reject(error)));
        }),
    ]),
  );
  // Node.js itself rejects an unknown type before it sends a query.
  const resolve =
    (table: Shims): Shim =>
    (args, original, self) => {
      const query = parseQueryType(typeof args[1] === "function" ? undefined : args[1]);
      const shim = query === undefined ? undefined : table[query];
      return shim === undefined ? Reflect.apply(original, self, args) : shim([args[0], args.at(-1)], original, self);
    };
  const serviceOf = ([address, port]: readonly unknown[]): { hostname: string; service: string } => {
    const hostname = network().hosts.machineAt(String(address));
    if (hostname === undefined) throw dnsError("getnameinfo", "ENOTFOUND", String(address), toErrno("EAI_NONAME"));
    return { hostname, service: SERVICES.get(Number(port)) ?? String(port) };
  };

  return {
    ...named("node:dns", {
      ...settings,
      ...withCallbacks,
      resolve: resolve(withCallbacks),
      lookup: (args, original) => {
        const callback = args.at(-1) as Callback;
        const options = args.length > 2 ? args[1] : undefined;
        check(original, args[0], options, callback);
        network().afterLookUp(args[0], (hasFailed) => {
          const found = hasFailed ? createTemporaryFailure(args[0]) : addressesFor(network(), args[0], options);
          if (found instanceof Error) callback(found);
          else if (wantsSeveral(found, options)) callback(null, withFamilies(found));
          else original(found[0], options ?? {}, callback);
        });
        return {};
      },
      lookupService: (args) => {
        later(args[0], args.at(-1) as Callback, () => {
          const { hostname, service } = serviceOf(args);
          return [hostname, service];
        });
      },
    }),
    ...named("node:dns/promises", {
      ...settings,
      ...withPromises,
      resolve: resolve(withPromises),
      lookup: ([name, options], original) => {
        check(original, name, options);
        return new Promise((resolve, reject) => {
          network().afterLookUp(name, (hasFailed) => {
            const found = hasFailed ? createTemporaryFailure(name) : addressesFor(network(), name, options);
            if (found instanceof Error) reject(found);
            else resolve(wantsSeveral(found, options) ? withFamilies(found) : original(found[0], options ?? {}));
          });
        });
      },
      lookupService: (args) => promised(args[0], () => serviceOf(args)),
    }),
  };
}

/** The calls of a module, and of its `Resolver`. */
function named(module: string, calls: Shims): Shims {
  const entries = Object.entries(calls);
  return Object.fromEntries([
    ...entries.map(([name, call]) => [`${module}.${name}`, call] as const),
    ...entries.map(([name, call]) => [`${module}.Resolver.${name}`, call] as const),
  ]);
}

/** Lets Node.js validate the arguments. For an IP address it performs no lookup. */
function check(original: Original, name: unknown, options: unknown, callback?: unknown): void {
  const nothing = (): undefined => undefined;
  original(
    typeof name === "string" ? "127.0.0.1" : name,
    options ?? {},
    typeof callback === "function" ? nothing : callback,
  );
}

/**
 * @returns an argument for which Node.js needs no lookup: the resolved address, a literal address, or an empty name.
 */
function addressesFor(network: Network, name: unknown, options: unknown): readonly unknown[] | Error {
  if (typeof name !== "string" || name === "" || isIP(name) !== 0) return [name];
  const { family, hints = 0 } = (typeof options === "object" ? (options ?? {}) : { family: options }) as {
    family?: unknown;
    hints?: number;
  };
  const addresses = network.lookUp(name);
  const wantsIpv6 = family === 6 || family === "IPv6";
  if (addresses.length > 0 && !wantsIpv6) return addresses;
  if (addresses.length > 0 && (hints & V4MAPPED) !== 0) return addresses.map((address) => `::ffff:${address}`);
  return dnsError("getaddrinfo", "ENOTFOUND", name, toErrno("EAI_NONAME"));
}

function createTemporaryFailure(name: unknown): Error {
  return dnsError("getaddrinfo", "EAI_AGAIN", String(name), toErrno("EAI_AGAIN"));
}

function wantsSeveral(addresses: readonly unknown[], options: unknown): boolean {
  return addresses.length > 1 && (options as { all?: unknown } | undefined)?.all === true;
}

function withFamilies(addresses: readonly unknown[]): { address: string; family: number }[] {
  return addresses.map(String).map((address) => ({ address, family: isIP(address) }));
}

/** Answers of the cluster's name servers: names of machines have an address and no other records. */
const QUERIES = {
  resolve4: "queryA",
  resolve6: "queryAaaa",
  resolveAny: "queryAny",
  resolveCaa: "queryCaa",
  resolveCname: "queryCname",
  resolveMx: "queryMx",
  resolveNaptr: "queryNaptr",
  resolveNs: "queryNs",
  resolvePtr: "queryPtr",
  resolveSoa: "querySoa",
  resolveSrv: "querySrv",
  resolveTlsa: "queryTlsa",
  resolveTxt: "queryTxt",
  reverse: "getHostByAddr",
} as const;

type Query = keyof typeof QUERIES;
interface Question {
  readonly query: Query;
  readonly name: unknown;
  readonly options: unknown;
}
const QUERY_NAMES = Object.keys(QUERIES) as readonly Query[];

/** The query that `resolve(name, type)` stands for. */
function parseQueryType(type: unknown): Query | undefined {
  if (type === undefined || type === "A") return "resolve4";
  if (type === "AAAA") return "resolve6";
  return typeof type === "string" ? QUERY_NAMES.find((query) => query.toUpperCase() === `RESOLVE${type}`) : undefined;
}

/** @throws the error that Node's resolver gives: `queryA ENOTFOUND n9`. */
function answer(network: Network, query: Query, name: string, options: unknown): unknown {
  if (query === "reverse") {
    const machine = network.hosts.machineAt(name);
    if (machine !== undefined) return [machine];
    throw dnsError("getHostByAddr", "ENOTFOUND", name);
  }
  const addresses = network.lookUp(name);
  if (addresses.length === 0) throw dnsError(QUERIES[query], "ENOTFOUND", name);
  const isTimed = (options as { ttl?: unknown } | undefined)?.ttl === true;
  if (query === "resolve4") return isTimed ? addresses.map((address) => ({ address, ttl: 0 })) : addresses;
  if (query === "resolveAny") return addresses.map((address) => ({ address, ttl: 0, type: "A" }));
  throw dnsError(QUERIES[query], "ENODATA", name);
}

/** An error of Node's resolver. `errno` is there only for what the operating system looks up. */
function dnsError(syscall: string, code: string, hostname: string, errno?: number): Error {
  return Object.assign(new Error(`${syscall} ${code} ${hostname}`), { errno, code, syscall, hostname });
}
