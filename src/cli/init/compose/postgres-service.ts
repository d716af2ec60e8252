import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join, posix, relative } from "node:path";
import { createCatalog } from "../../../lab/catalog/catalog.ts";
import { splitCommands } from "../commands/shell-words.ts";
import type { NodeDraft } from "../stack-draft.ts";
import type { Service } from "./compose-file.ts";
import type { Image } from "./dockerfile.ts";

export const POSTGRES_PORT = 5_432;
const INIT_FOLDER = "/docker-entrypoint-initdb.d";
/** Variables that are taken over, or that change nothing here. The simulated server accepts any password. */
const KNOWN =
  /^(POSTGRES(QL)?_(USER|USERNAME|DB|DATABASE|PASSWORD(_FILE)?|HOST_AUTH_METHOD|PORT|HOST)|PG(ADMIN\w*|TZ|DATA|PORT|USER|PASSWORD|DATABASE))$/;
const SHORT_FLAGS: Readonly<Record<string, string>> = { "-p": "port", "-N": "max_connections" };

export interface PostgresService {
  readonly server: Pick<NodeDraft, "program" | "config" | "init" | "version">;
  readonly gaps: readonly string[];
}

/** Takes over the account, the settings and the init scripts of an image of PostgreSQL. */
export function readPostgresService(service: Service, image: Image): PostgresService {
  const env = { ...image.env, ...service.variables };
  const flags = readFlags([service.command ?? image.command ?? []].flat(), typeof service.command === "string");
  const port = Number(flags.get("port") ?? env["PGPORT"] ?? POSTGRES_PORT);
  flags.delete("port");
  // initdb writes the zone of its process into the settings.
  if (env["TZ"] && !flags.has("timezone")) flags.set("timezone", env["TZ"]);
  const fixed = [...flags].flatMap(([name, value]) => (isAccepted({ [name]: value }) ? [] : name));
  const settings = [...flags].filter(([name]) => !fixed.includes(name));
  const { init, gaps: ofScripts } = findInitScripts(service, image);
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
    port: port === POSTGRES_PORT ? undefined : port,
    settings: settings.length === 0 ? undefined : Object.fromEntries(settings),
  };
  const version = /:(?:.*pg)?(\d+)[^/]*$/.exec(image.base.replace(/@.*/, ""))?.[1];
  return { server: { program: "postgres", config, init, version }, gaps };
}

function isAccepted(settings: object): boolean {
  const program = createCatalog().programs.find(({ name }) => name === "postgres");
  return program?.config?.safeParse({ settings }).success === true;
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

/** Docker runs the files at the top of its folder, in the order of their names there. */
function findInitScripts({ volumes = [], folder }: Service, { copies }: Image): { init: string[]; gaps: string[] } {
  const gaps: string[] = [];
  const mounts = [...copies, ...volumes].flatMap(({ source, target }) => {
    if (source === undefined || ![target.replace(/\/$/, ""), posix.dirname(target)].includes(INIT_FOLDER)) return [];
    if (existsSync(source)) return { path: source, name: basename(target === INIT_FOLDER ? source : target) };
    gaps.push(`the init script ${relative(folder, source)} does not exist.`);
    return [];
  });
  const files = mounts
    .flatMap((mount) =>
      statSync(mount.path).isDirectory()
        ? readdirSync(mount.path).map((name) => ({ path: join(mount.path, name), name }))
        : mount,
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const { path, name } of files)
    if (/\.(sh|xz|zst)$/.test(name))
      gaps.push(`${relative(folder, path)} does not run; put its SQL into a file of config.init.`);
  const init = files.flatMap(({ path, name }) => (/\.sql(\.gz)?$/.test(name) ? path : []));
  // A folder also covers later files. It must mean the same: SQL files alone, none for going down, and numbers of equal length.
  const lengths = new Set(files.map(({ name }) => /\d+/.exec(name)?.[0].length));
  const isPlain =
    init.length === files.length && lengths.size === 1 && !files.some(({ name }) => /down|undo/i.test(name));
  return { init: isPlain && mounts.length === 1 ? mounts.map(({ path }) => path) : init, gaps };
}
