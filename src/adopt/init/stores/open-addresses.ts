// A fresh clone has no `.env`. The addresses that its owner would put there are known: they are those of the stack's stores.
import type { NodeDraft } from "../stack-draft.ts";
import {
  ANY_DATABASE,
  findHost,
  findPort,
  findStore,
  formatUrl,
  listConnections,
  listDatabases,
  STORE_NAMES,
  STORES,
  type Variables,
} from "./addresses.ts";

/** What examples have in place of a value, such as nothing, `<host>` or `your_redis_host`. */
const BLANK = /^$|^<.*>$|^\[[a-z_ -]+\]$|^\{+[\w -]+\}+$|^your[-_ ]|^x{3,}$|^\.{3}$/i;
const PARTS = [
  { name: "URL|URI|DSN|CONN(?:ECTION)?(?:_STRING|_UR[LI])?", find: formatUrl },
  { name: "HOST|HOSTNAME", find: findHost },
  { name: "PORT", find: (server: NodeDraft): string => `${findPort(server)}` },
];

/** The words of some code that may be the names of variables. */
export function listVariableNames(code: string): string[] {
  return [...new Set(code.match(/\b[A-Z][A-Z\d_]{4,}\b/g))];
}

/**
 * Values for the addresses that an example leaves blank. A store without any address also gets those that the code names.
 *
 * @param named  From {@link listVariableNames}.
 */
export function fillAddresses(nodes: readonly NodeDraft[], variables: Variables, named: readonly string[]): Variables {
  const blank = Object.keys(variables).filter((key) => BLANK.test(variables[key] ?? ""));
  const given = Object.fromEntries(Object.entries(variables).filter(([key]) => !blank.includes(key)));
  const filled = new Map<string, string>();
  for (const store of STORE_NAMES) {
    const server = nodes.find((node) => findStore(node) === store);
    if (server === undefined) continue;
    const prefix =
      server === listDatabases(nodes)[0] ? `${STORES[store].prefix}|${ANY_DATABASE}` : STORES[store].prefix;
    const addresses = listConnections(store, given, nodes).filter(({ host }) => host !== undefined);
    const open = addresses.length > 0 ? blank : [...blank, ...named.filter((key) => !(key in variables))];
    for (const { name, find } of PARTS) {
      // An empty URL beside a host means that the host is used.
      if (find === formatUrl && addresses.length > 0) continue;
      const pattern = new RegExp(`^(?!.*(?:TEST|SHADOW|DEFAULT))(?:${prefix})(?:${name})$`);
      for (const key of open) if (pattern.test(key) && !filled.has(key)) filled.set(key, find(server));
    }
  }
  return Object.fromEntries(filled);
}

/**
 * An example shows every setting, such as `REDIS_PASSWORD=your-password`. A container that Compose leads to a Redis without a password
 * does not have those, and would be refused with them.
 *
 * @returns an empty value for each.
 */
export function blankExampleLogin(
  nodes: readonly NodeDraft[],
  { example, given }: Record<"example" | "given", Variables>,
): Variables {
  const servers = nodes.filter(({ program }) => program === "redis");
  const isOpen = servers.length > 0 && servers.every(({ config }) => config?.["requirepass"] === undefined);
  if (!isOpen || !Object.keys(given).some((key) => /REDIS_HOST$/.test(key))) return {};
  const logins = Object.keys(example).filter((key) => /REDIS_(USER(NAME)?|PASS(WORD)?)$/.test(key));
  return Object.fromEntries(logins.filter((key) => example[key] !== "" && !(key in given)).map((key) => [key, ""]));
}
