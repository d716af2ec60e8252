// Reads Compose files to the values of `docker compose config`. The variables of the shell are not read, so every
// machine writes the same scenario.
import { basename, dirname, join, resolve } from "node:path";
import { isMap, isScalar, isPair, parseDocument, visit, type Scalar } from "yaml";
import type { z } from "zod";
import { oddSpace, readYaml, withoutFence } from "../load-yaml.ts";
import { ScenarioError, type Path } from "../problems.ts";
import { findDotEnv, formatPath, isFile, readCode, readText, resolveWritten } from "./files.ts";
import { readComposeEnv } from "./env-syntax.ts";
import { fileSchema, isMapping, mergeServices, placeService, type WrittenService } from "./service.ts";
import { interpolate } from "./interpolate.ts";
import { listUnknownKeys } from "./spelling.ts";

/** A service after merging, with absolute paths. */
export type Service = WrittenService & {
  /** The folder of its project. */
  readonly folder: string;
  /** The variables of `env_file` and `environment`, as its container receives them. */
  readonly variables: Readonly<Record<string, string>>;
  /** The files of `env_file` that exist, or the examples that stand in for them. */
  readonly envFiles: readonly string[];
  readonly missingEnvFiles: readonly string[];
  /** False if it belongs to a profile that is not switched on. */
  readonly isActive: boolean;
};

/** An entry of `configs` or `secrets`: the absolute path of its file, or its text. An external one has neither. */
export interface Content {
  readonly file: string | undefined;
  readonly text: string | undefined;
}

export interface ComposeProject {
  readonly name: string | undefined;
  /** The name with which those of its containers begin. Without `name`, it follows from the folder. */
  readonly projectName: string;
  readonly services: ReadonlyMap<string, Service>;
  /** The entries of `volumes` at the top of its files. */
  readonly volumes: ReadonlyMap<string, Readonly<Record<string, unknown>>>;
  /** Keys that Compose does not know, a sentence each. */
  readonly unknownKeys: readonly string[];
  /** Path of the `.env` whose values were used, or of its example. */
  readonly dotEnv: string | undefined;
  /** By names such as `secrets/password`. */
  readonly contents: ReadonlyMap<string, Content>;
  /** Variables without a value, for which `${NAME:?}` demands one. */
  readonly required: readonly string[];
  /** Parts that were not read, a sentence each. */
  readonly gaps: readonly string[];
}

export interface ReadOptions {
  /** Variables that `.env` may replace. */
  readonly defaults?: Readonly<Record<string, string>>;
  /** Changes the value that a reference to a variable receives. */
  readonly mask?: (name: string, value: string) => string;
}

/** The state of reading one project. A file in `include` is a project of its own. */
interface Reading extends ReadOptions {
  readonly folder: string;
  readonly values: Readonly<Record<string, string>>;
  /** The pattern of its database, which chooses among examples of `.env`. */
  readonly database?: RegExp | undefined;
  /** Variables that had neither a value nor a default. */
  readonly unset: Set<string>;
  readonly required: Set<string>;
  readonly contents: Map<string, Content>;
  readonly volumes: Map<string, Readonly<Record<string, unknown>>>;
  readonly unknownKeys: Set<string>;
  /** The files that include this project. */
  readonly outer: readonly string[];
}

interface WrittenFile {
  readonly data: z.output<typeof fileSchema>;
  /** Paths of the values with `!reset` or `!override`, which drop those of earlier files. */
  readonly replaced: readonly Path[];
  readonly refuse: (at: Path, message: string, expected: string) => ScenarioError;
}

/**
 * @param paths  The Compose file, and then its overrides.
 * @throws {ScenarioError} `COMPOSE` with the place.
 */
export function readCompose(paths: readonly string[], options: ReadOptions = {}): ComposeProject {
  const folder = dirname(resolve(paths[0] ?? "."));
  const images = paths.flatMap((path) => readCode(path).match(/^[^#\n]*\bimage:.*/gm) ?? []).join();
  const database = [/postgres/i, /mysql|maria/i, /mongo/i].find((pattern) => pattern.test(images));
  const dotEnv = findDotEnv(folder, database);
  const { defaults: earlier = {} } = options;
  const given = dotEnv === undefined ? earlier : readComposeEnv(dotEnv, { ...options, earlier });
  const begin = (values: Reading["values"]): Reading => ({
    ...options,
    folder,
    values,
    database,
    outer: [],
    unset: new Set(),
    required: new Set(),
    contents: new Map(),
    volumes: new Map(),
    unknownKeys: new Set(),
  });
  // The files may refer to the name that they define, so they are read twice.
  const named = paths.map((path) => readFile(path, begin(given)).data.name).findLast(Boolean);
  const projectName = (given["COMPOSE_PROJECT_NAME"] || named || basename(folder))
    .toLowerCase()
    .replace(/[^a-z\d_-]/g, "")
    .replace(/^[_-]+/, "");
  const found = begin({ ...given, COMPOSE_PROJECT_NAME: projectName });
  const { name, services } = readProject(paths, found);
  const { unset } = found;
  const verb = unset.size === 1 ? "it is" : "they are";
  const gaps =
    unset.size === 0 ? [] : [`${basename(dotEnv ?? ".env")} does not set ${[...unset].join(", ")}, so ${verb} empty.`];
  return {
    name: given["COMPOSE_PROJECT_NAME"] ?? name,
    projectName,
    services,
    volumes: found.volumes,
    unknownKeys: [...found.unknownKeys],
    dotEnv,
    gaps,
    contents: found.contents,
    required: [...found.required],
  };
}

function readProject(paths: readonly string[], reading: Reading): Pick<ComposeProject, "name" | "services"> {
  const included = new Map<string, Service>();
  const merged = new Map<string, WrittenService>();
  let name: string | undefined;
  for (const path of paths) {
    const file = readFile(path, reading);
    name = file.data.name ?? name;
    readContents(file, reading);
    for (const [key, service] of readIncluded(file, path, reading)) included.set(key, service);
    for (const key of Object.keys(file.data.services ?? {})) {
      const own = extendService({ file, path, name: key, folder: reading.folder }, reading, []);
      merged.set(key, mergeServices(withoutReplaced(merged.get(key) ?? included.get(key) ?? {}, file, key), own));
    }
    for (const [top, key, ...rest] of file.replaced)
      if (top === "services" && rest.length === 0 && !(String(key) in (file.data.services ?? {})))
        merged.delete(String(key));
  }
  const own = [...merged].map(([key, service]) => [key, completeService(service, reading)] as const);
  return { name, services: new Map([...included, ...own]) };
}

function readContents({ data }: WrittenFile, reading: Reading): void {
  for (const kind of ["configs", "secrets"] as const)
    for (const [name, entry] of Object.entries(data[kind] ?? {})) {
      const { file, content, environment } = entry ?? {};
      const text = environment === undefined ? content : lookUp(environment, reading);
      reading.contents.set(`${kind}/${name}`, { file: file && resolveWritten(reading.folder, file), text });
    }
  for (const [name, entry] of Object.entries(isMapping(data.volumes) ? data.volumes : {}))
    if (isMapping(entry)) reading.volumes.set(name, { ...reading.volumes.get(name), ...entry });
}

function readIncluded({ data, refuse }: WrittenFile, path: string, reading: Reading): [string, Service][] {
  return (data.include ?? []).flatMap((entry, i) => {
    const options = typeof entry === "string" ? { path: entry } : entry;
    const place = (given: string | string[]): string[] => [given].flat().map((one) => resolve(reading.folder, one));
    const paths = place(options.path);
    const outer = [...reading.outer, resolve(path)];
    if (paths.some((one) => outer.includes(one))) throw refuse(["include", i], "The file includes itself.", "no cycle");
    const folder = resolve(reading.folder, options.project_directory ?? dirname(paths[0] ?? "."));
    const own = place(options.env_file ?? join(folder, ".env")).reduce(
      (earlier, file) => readComposeEnv(file, { earlier, lookUp: (name) => lookUp(name, reading), mask: reading.mask }),
      {},
    );
    return [...readProject(paths, { ...reading, folder, values: { ...own, ...reading.values }, outer }).services];
  });
}

interface ServicePlace {
  readonly file: WrittenFile;
  readonly path: string;
  readonly name: string;
  /** The folder from which the paths of its file start. */
  readonly folder: string;
}

/** A file in `extends` has its own folder, but the variables of the project. */
function extendService(
  { file, path, name, folder }: ServicePlace,
  reading: Reading,
  chain: readonly string[],
): WrittenService {
  const { extends: base, ...own } = placeService(file.data.services?.[name] ?? {}, folder);
  if (base === undefined) return own;
  const other = base.file === undefined ? resolve(path) : resolve(folder, base.file);
  const next: ServicePlace =
    base.file === undefined
      ? { file, path, name: base.service, folder }
      : { file: readFile(other, reading), path: other, name: base.service, folder: dirname(other) };
  const link = `${other} ${base.service}`;
  if (chain.includes(link) || next.file.data.services?.[base.service] === undefined)
    throw file.refuse(
      ["services", name, "extends"],
      `Cannot extend "${base.service}".`,
      "an existing service, without a cycle",
    );
  return mergeServices(withoutReplaced(extendService(next, reading, [...chain, link]), file, name), own);
}

function withoutReplaced(service: WrittenService, { replaced }: WrittenFile, name: string): WrittenService {
  const drop = (value: unknown, [key, ...rest]: Path): unknown => {
    if (key === undefined) return {};
    if (!isMapping(value) || !(key in value)) return value;
    const { [key]: inner, ...others } = value;
    return rest.length === 0 ? others : { ...value, [key]: drop(inner, rest) };
  };
  const own = replaced.filter(([top, key]) => top === "services" && key === name);
  return own.reduce((left, path) => drop(left, path.slice(2)) as WrittenService, service);
}

function lookUp(name: string, { values, mask }: Reading): string | undefined {
  const value = Object.hasOwn(values, name) ? values[name] : undefined;
  return value === undefined ? undefined : (mask?.(name, value) ?? value);
}

function completeService(service: WrittenService, reading: Reading): Service {
  const { folder, values, mask } = reading;
  const own = Object.entries(service.environment ?? {}).map(
    ([key, value]) => [key, value ?? lookUp(key, reading)] as const,
  );
  const given = new Map(own);
  const find = (name: string): string | undefined => {
    const value = given.get(name);
    return lookUp(name, reading) ?? (value === undefined ? undefined : (mask?.(name, value) ?? value));
  };
  const envFiles: string[] = [];
  const missingEnvFiles: string[] = [];
  let inFiles: Record<string, string> = {};
  for (const { path, required, format } of service.env_file ?? []) {
    let found = isFile(path) ? path : undefined;
    if (found === undefined && basename(path) === ".env") found = findDotEnv(dirname(path), reading.database);
    if (found !== undefined) {
      inFiles = readComposeEnv(found, { format, earlier: inFiles, lookUp: find, mask });
      envFiles.push(found);
    } else if (required !== "false") missingEnvFiles.push(formatPath(folder, path));
  }
  // A name without a value in `environment` takes the variable away.
  const all = [...new Map([...Object.entries(inFiles), ...own])].filter(
    (entry): entry is [string, string] => entry[1] !== undefined,
  );
  const active = (values["COMPOSE_PROFILES"] ?? "").split(",").map((profile) => profile.trim());
  const { profiles = [], build } = service;
  return {
    ...service,
    ...(build && { build: { context: folder, ...build } }),
    folder,
    variables: Object.fromEntries(all),
    envFiles,
    missingEnvFiles,
    isActive: profiles.length === 0 || active.includes("*") || profiles.some((profile) => active.includes(profile)),
  };
}

function readFile(path: string, reading: Reading): WrittenFile {
  const source = readText(path);
  if (source === undefined)
    throw new ScenarioError({
      code: "COMPOSE",
      file: path,
      message: "File not found.",
      expected: "a Compose file, such as compose.yaml",
    });
  const yaml = readYaml(source);
  const refuse = (at: Path, message: string, expected: string): ScenarioError =>
    new ScenarioError([{ code: "COMPOSE", path: at, file: path, message, expected, ...yaml.locate(at, "value") }]);
  // An override may be empty.
  const problems = /^(\s|#.*)*$/.test(source) ? [] : yaml.problems;
  if (problems.length > 0)
    throw new ScenarioError(problems.map((problem) => ({ ...problem, code: "COMPOSE", file: path })));
  const expand = (value: unknown, at: Path): unknown => {
    if (Array.isArray(value)) return value.map((item, i) => expand(item, [...at, i]));
    if (isMapping(value))
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, expand(item, [...at, key])]));
    try {
      if (typeof value !== "string") return value;
      return interpolate(
        value,
        (name) => lookUp(name, reading),
        (name, isRequired) => {
          reading.unset.add(name);
          if (isRequired) reading.required.add(name);
        },
      );
    } catch {
      throw refuse(at, "Invalid variable.", "${NAME}, ${NAME:-default}, or $$ for a dollar sign");
    }
  };
  const { raw, replaced } = parseAsTexts(source);
  for (const sentence of listUnknownKeys(raw, basename(path))) reading.unknownKeys.add(sentence);
  const { data, error } = fileSchema.safeParse(expand(raw ?? {}, []));
  if (data !== undefined) return { data, replaced, refuse };
  // YAML reads such a space as part of a text, so only the schema notices it.
  const odd = oddSpace(source);
  if (odd !== undefined) {
    const { offset, ...problem } = odd;
    const lines = source.slice(0, offset).split("\n");
    const col = (lines.at(-1)?.length ?? 0) + 1;
    throw new ScenarioError([{ ...problem, code: "COMPOSE", file: path, line: lines.length, col }]);
  }
  const [{ path: at, message }] = error.issues as [z.core.$ZodIssue];
  throw refuse(at as Path, at.length === 0 ? "Invalid file." : `Invalid "${at.join(".")}".`, message);
}

function parseAsTexts(source: string): { raw: unknown; replaced: Path[] } {
  const document = parseDocument(withoutFence(source), { merge: true });
  const replaced: Path[] = [];
  visit(document, {
    Pair(_, pair, outer) {
      const { tag } = (pair.value ?? {}) as { readonly tag?: string };
      if (tag === "!reset" || tag === "!override")
        replaced.push([...outer.filter(isPair), pair].map(({ key }) => String(key)));
      return tag === "!reset" ? visit.REMOVE : undefined;
    },
    Node(key, node, outer) {
      if (key === "key" || !isScalar(node) || node.type !== "PLAIN" || node.value === null) return;
      const text = formatScalar(node);
      // A mode in quotes is octal, so one that is a number must become such a text.
      node.value = typeof node.value === "number" && isFileMode(outer) ? `0${Number(text).toString(8)}` : text;
    },
  });
  return { raw: document.toJS({ maxAliasCount: 1_000 }), replaced };
}

/** True for the value of `mode` in a tmpfs, or in the use of a config or a secret, which may be defined under an anchor. */
function isFileMode(outer: readonly unknown[]): boolean {
  const keys = outer.filter(isPair).map(({ key }) => String(key));
  const mapping = outer.at(-2);
  const isUse = isMap(mapping) && mapping.has("source") && !keys.includes("environment");
  return keys.at(-1) === "mode" && (isUse || keys.at(-2) === "tmpfs");
}

/** A number or a boolean without quotes becomes the text that Compose makes of it: `1.10` is 1.1, and `010` is 8. */
function formatScalar({ value, source = "" }: Scalar): unknown {
  const [, sign = "", digits] =
    /^([-+]?)(0x[\da-f]+|0o?[0-7]+|\d+)$/i.exec(/^[-+]?\d/.test(source) ? source.replaceAll("_", "") : "") ?? [];
  if (digits !== undefined) return `${sign.replace("+", "")}${BigInt(digits.replace(/^0(?=[0-7]+$)/, "0o"))}`;
  return typeof value === "number" || typeof value === "boolean" ? `${value}` : value;
}
