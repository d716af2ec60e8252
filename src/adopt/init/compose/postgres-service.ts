import { splitCommands } from "../../../text/shell-words.ts";
import { STORES } from "../stores/addresses.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import type { ContainerImage } from "./dockerfile.ts";
import { findInitScripts } from "./init-folder.ts";
import { acceptsSetting, findVersion, type StoreService } from "./store-service.ts";

/** Variables that are taken over, or that change nothing here. The simulated server accepts any password. */
const KNOWN =
  /^(POSTGRES(QL)?_(USER|USERNAME|DB|DATABASE|PASSWORD(_FILE)?|HOST_AUTH_METHOD|PORT|HOST)|PG(ADMIN\w*|TZ|DATA|PORT|USER|PASSWORD|DATABASE))$/;
const SHORT_FLAGS: Readonly<Record<string, string>> = { "-p": "port", "-N": "max_connections" };

/** Takes over the account, the settings and the init scripts of an image of PostgreSQL. */
export function readPostgresService(service: Service, image: ContainerImage): StoreService {
  const env = { ...image.env, ...service.variables };
  const flags = readFlags([service.command ?? image.command ?? []].flat(), typeof service.command === "string");
  const port = Number(flags.get("port") ?? env["PGPORT"] ?? STORES.postgres.port);
  flags.delete("port");
  // initdb writes the zone of its process into the settings.
  if (env["TZ"] && !flags.has("timezone")) flags.set("timezone", env["TZ"]);
  const fixed = [...flags].flatMap(([name, value]) => (acceptsSetting("postgres", [name, value]) ? [] : name));
  const settings = [...flags].filter(([name]) => !fixed.includes(name));
  const { init, gaps: ofScripts } = findInitScripts(service, image, "SQL");
  const unknown = [
    ...fixed,
    ...Object.keys(env).filter((key) => /^(POSTGRES|PG)/.test(key) && !KNOWN.test(key) && !(key in image.env)),
  ];
  const extension = /postgis|pgvector|timescaledb/.exec(image.base)?.[0];
  const gaps = [
    ...ofScripts,
    ...(unknown.length === 0 ? [] : [`${unknown.join(", ")} not taken over.`]),
    ...(extension === undefined
      ? []
      : [`the PostgreSQL of this machine runs, so it needs the extension ${extension} too.`]),
  ];
  const config = {
    user: env["POSTGRES_USER"] || env["POSTGRESQL_USERNAME"] || undefined,
    database: env["POSTGRES_DB"] || env["POSTGRESQL_DATABASE"] || undefined,
    port: port === STORES.postgres.port ? undefined : port,
    settings: settings.length === 0 ? undefined : Object.fromEntries(settings),
  };
  return { server: { program: "postgres", config, init, version: findVersion(image) }, gaps };
}

/** The settings in `-c name=value`, `--name=value` and the short flags. */
function readFlags(command: readonly string[], isLine: boolean): Map<string, string> {
  const words = isLine ? splitCommands(command.join(" ")).flat() : command;
  const flags = new Map<string, string>();
  words.forEach((word, i) => {
    const before = words[i - 1] ?? "";
    const [, name, value = ""] =
      (before === "-c" ? /^([\w.-]+)=(.*)/s : /^(?:--|-c ?)([\w.-]+)=(.*)/s).exec(word) ?? [];
    if (name !== undefined) flags.set(name.replaceAll("-", "_"), value);
    else if (Object.hasOwn(SHORT_FLAGS, before)) flags.set(SHORT_FLAGS[before] as string, word);
  });
  return flags;
}
