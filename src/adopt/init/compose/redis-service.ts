import { posix } from "node:path";
import { splitLine } from "../../../programs/redis/resp/command-parser.ts";
import { findSettingProblem } from "../../../programs/redis/settings/validation.ts";
import { listCopiedPaths, type Copy } from "../commands/shell-context.ts";
import { splitCommands } from "../../../text/shell-words.ts";
import { isFile, readText } from "../files.ts";
import type { NodeDraft } from "../stack-draft.ts";
import type { Service } from "../../../lab/scenario/compose/compose-file.ts";
import { listCopies, type ContainerImage } from "./dockerfile.ts";
import { listCommandWords } from "./store-service.ts";
import { PLACEHOLDER } from "./variables.ts";

/** A line of redis.conf. */
type Directive = readonly [name: string, ...values: string[]];

/** Directives that change nothing that a client sees in a simulation. */
const IRRELEVANT = /^(bind|protected-mode|log(level|file)|dir|daemonize|pidfile|supervised|\w+filename|appenddirname)$/;
const REPLICATION = /^(replicas|(replica|slave)(of|-announce-.*)|masterauth|REDIS_(REPLICATION_MODE|MASTER_\w+))$/;
const FLAG_VARIABLE = /^(REDIS_ARGS|(REDIS|VALKEY)_EXTRA_FLAGS)$/;
/** Variables that Bitnami's images turn into directives. Other images ignore them. */
const BITNAMI: Readonly<Record<string, string>> = {
  PASSWORD: "requirepass",
  AOF_ENABLED: "appendonly",
  PORT_NUMBER: "port",
};

/** Finds the settings of a Redis service: in its config file, its variables and its flags. */
export function readRedisService(
  service: Service,
  image: ContainerImage,
): { server: Pick<NodeDraft, "program" | "config">; omitted: string[] } {
  const missing = (service.deploy?.replicas ?? 1) > 1 ? ["replicas"] : [];
  if (/redismod|redis-stack/.test(image.base)) missing.push("modules");
  const words = findServerWords(service, image);
  const file = words[0]?.startsWith("--") === false ? words[0] : undefined;
  const inFile = file === undefined ? [] : readConfigFile(file, listCopies(service, image));
  if (file !== undefined && inFile === undefined) missing.push(file);
  const isBitnami = /\bbitnami/.test(image.base);
  const directives: Directive[] = isBitnami ? [["appendonly", "yes"], ["save"]] : [];
  directives.push(...(inFile ?? []));
  for (const [name, value] of Object.entries(service.variables)) {
    const directive = isBitnami ? BITNAMI[name.replace(/^(REDIS|VALKEY)_/, "")] : undefined;
    if (FLAG_VARIABLE.test(name)) directives.push(...parseFlags(splitCommands(value).flat()));
    else if (directive !== undefined) directives.push([directive, value]);
    else if (isBitnami && /^(REDIS|VALKEY)_/.test(name)) missing.push(name);
  }
  const config = toConfig([...directives, ...parseFlags(words)], missing);
  return { server: { program: "redis", config }, omitted: [...new Set(missing)] };
}

/** @param isReal  True in a group of `redis-server`, which sets up replication itself. */
export function describeOmitted(omitted: readonly string[], isReal: boolean): string[] {
  const names = omitted.filter((name) => !isReal || !REPLICATION.test(name)).join(", ");
  const advice = isReal
    ? "add them to config.settings"
    : "the simulated Redis is one server, see docs/guides/databases.md";
  return names === "" ? [] : [`${names} not taken over; ${advice}.`];
}

/** The arguments of the server, also inside of `sh -c`. */
function findServerWords(service: Service, image: ContainerImage): string[] {
  const words = listCommandWords(service, image);
  const script = /sh$/.test(words[0] ?? "") && /^-\w*c$/.test(words[1] ?? "") ? words[2] : undefined;
  const isServer = (word: string): boolean => /-server$|run\.sh$/.test(word);
  const line = script === undefined ? words : (splitCommands(script).findLast((one) => one.some(isServer)) ?? []);
  return line.slice(line.findIndex(isServer) + 1);
}

function parseFlags(words: readonly string[]): Directive[] {
  const directives: [string, ...string[]][] = [];
  for (const word of words)
    if (word.startsWith("--")) directives.push(word.slice(2).split(" ") as [string, ...string[]]);
    else directives.at(-1)?.push(word);
  return directives;
}

/** @returns `undefined` unless the container has the file from the project. */
function readConfigFile(path: string, copies: readonly Copy[]): Directive[] | undefined {
  return readText(listCopiedPaths(posix.resolve("/data", path), copies).find(isFile) ?? "")
    ?.split("\n")
    .map((line) => splitLine(line) ?? [])
    .flatMap(([name, ...values]): Directive[] =>
      name === undefined || name.startsWith("#") ? [] : [[name, ...values]],
    );
}

/** @param missing  Receives the names of the directives that are left out. */
function toConfig(directives: readonly Directive[], missing: string[]): Record<string, string | string[]> {
  const config = new Map<string, string | string[]>();
  for (const [written, ...values] of directives) {
    const name = written.toLowerCase();
    const old = config.get(name) ?? [];
    let value: string | string[] = values.join(" ");
    if (name === "requirepass" && value !== "") value = PLACEHOLDER;
    else if (name === "user") value = [old, value.replace(/(?<= )[>#]\S+/g, `>${PLACEHOLDER}`)].flat();
    else if (value !== "" && (name === "save" || name === "client-output-buffer-limit"))
      value = [old, value].flat().join(" ").trim();
    if (findSettingProblem(name, value) === undefined) config.set(name, value);
    else if (!IRRELEVANT.test(name)) missing.push(name);
  }
  return Object.fromEntries([...config].filter(([name, value]) => value !== "" || name === "save"));
}
