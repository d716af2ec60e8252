import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isScalar, parseDocument, visit } from "yaml";
import { z } from "zod";
import { decodeText } from "../../../lab/scenario/decode-text.ts";
import { readEnvFile } from "../../../lab/scenario/env-file.ts";
import { readYaml, withoutFence } from "../../../lab/scenario/load-yaml.ts";
import { ScenarioError, type Path } from "../../../lab/scenario/problems.ts";
import { interpolate, redact } from "./variables.ts";

// Every scalar is read as the text that was typed, so `007` and `1.10` stay.

const text = z.string({ error: "a text" });
const list = z.array(text, { error: "a list" });
const words = z.union([text, list], { error: "a text or a list" });
const object = z.record(z.string(), z.unknown());
const variables = z
  .union([list, z.record(z.string(), text.nullable())], { error: "a list of KEY=VALUE, or a mapping" })
  .transform((given): Record<string, string | null> =>
    Array.isArray(given) ? Object.fromEntries(given.map(splitAssignment)) : given,
  );
const count = text.regex(/^\d+$/, { error: "a whole number" }).transform(Number);

const serviceSchema = z
  .looseObject(
    {
      image: text.nullable(),
      build: z.union(
        [
          text,
          z
            .looseObject({ context: text, dockerfile: text, dockerfile_inline: text, target: text, args: variables })
            .partial(),
        ],
        { error: "a folder or a mapping" },
      ),
      command: words.nullable(),
      entrypoint: words.nullable(),
      working_dir: text,
      container_name: text,
      hostname: text,
      environment: variables.nullable(),
      env_file: z.union([text, z.array(z.union([text, z.looseObject({ path: text, required: text.optional() })]))], {
        error: "a file or a list",
      }),
      depends_on: z
        .union([list, z.record(z.string(), z.looseObject({ condition: text.optional() }).nullable())], {
          error: "a list of services, or a mapping",
        })
        .nullable(),
      links: list,
      networks: z
        .union([list, z.record(z.string(), z.looseObject({ aliases: list.optional() }).nullable())], {
          error: "a list or a mapping",
        })
        .nullable(),
      ports: z.array(z.union([text, z.looseObject({ target: text })]), { error: "a list" }).nullable(),
      expose: list,
      volumes: z
        .array(z.union([text, z.looseObject({ source: text.optional(), target: text })]), { error: "a list" })
        .nullable(),
      restart: text.regex(/^(no|false|always|unless-stopped|on-failure(:\d+)?)$/, {
        error: "no, always, on-failure or unless-stopped",
      }),
      scale: count,
      deploy: z
        .looseObject({ replicas: count, restart_policy: z.looseObject({ condition: text.optional() }) })
        .partial(),
      healthcheck: z.looseObject({ test: words.optional() }),
      stop_grace_period: text,
      profiles: list,
      extends: z.union([text, z.looseObject({ service: text, file: text.optional() })], {
        error: "a service, or a mapping",
      }),
    },
    { error: "a mapping" },
  )
  .partial();

const fileSchema = z.looseObject(
  { name: text.optional(), services: z.record(z.string(), serviceSchema, { error: "a mapping of services" }) },
  { error: "a Compose file with services" },
);

/** A service, with the folder from which its paths start. */
export type Service = z.output<typeof serviceSchema> & {
  readonly folder: string;
  /** Variables of `environment` whose values are those of the same name in `.env`. */
  readonly passedOn: readonly string[];
};

export interface ComposeFile {
  readonly name: string | undefined;
  readonly services: ReadonlyMap<string, Service>;
  /** Path of the `.env` beside it. */
  readonly dotEnv: string;
  /** Parts that were not read, a sentence each. */
  readonly gaps: readonly string[];
}

export const COMPOSE_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];

/**
 * Reads a Compose file with the variables of the `.env` beside it, whose secrets are replaced. The variables of the
 * shell are not read, so every machine writes the same scenario.
 *
 * @throws {ScenarioError} `COMPOSE` with the place.
 */
export function readCompose(path: string, visiting: readonly string[] = []): ComposeFile {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new ScenarioError({
      code: "COMPOSE",
      file: path,
      message: "File not found.",
      expected: "a Compose file, such as compose.yaml",
    });
  const source = decodeText(readFileSync(path), path, "CONFIG");
  const yaml = readYaml(source);
  if (yaml.problems.length > 0)
    throw new ScenarioError(yaml.problems.map((problem) => ({ ...problem, code: "COMPOSE", file: path })));
  const refuse = (at: Path, message: string, expected: string): ScenarioError =>
    new ScenarioError([{ code: "COMPOSE", path: at, file: path, message, expected, ...yaml.locate(at, "value") }]);

  const folder = dirname(resolve(path));
  const dotEnv = join(folder, ".env");
  const values = new Map(Object.entries(existsSync(dotEnv) ? readEnvFile(dotEnv) : {}));
  const unset = new Set<string>();
  const lookUp = (name: string): string | undefined => {
    const value = values.get(name);
    return value === undefined ? undefined : redact(name, value);
  };
  const expand = (value: unknown, at: Path): unknown => {
    if (Array.isArray(value)) return value.map((item, i) => expand(item, [...at, i]));
    const entries = object.safeParse(value).data;
    if (entries !== undefined)
      return Object.fromEntries(Object.entries(entries).map(([key, item]) => [key, expand(item, [...at, key])]));
    try {
      return typeof value === "string" ? interpolate(value, lookUp, (name) => unset.add(name)) : value;
    } catch {
      throw refuse(at, "Invalid variable.", "${NAME}, ${NAME:-default}, or $$ for a dollar sign");
    }
  };

  const raw = parseAsTyped(source);
  const { data, error } = fileSchema.safeParse(expand(raw, []));
  if (data === undefined) {
    const [{ path: at, message }] = error.issues as [z.core.$ZodIssue];
    throw refuse(at as Path, at.length === 0 ? "Invalid file." : `Invalid "${at.join(".")}".`, message);
  }
  const gaps = ["include", "secrets", "configs"].filter((key) => key in data).map((key) => `"${key}" is not read.`);
  const override = path.replace(/\.(ya?ml)$/, ".override.$1");
  if (override !== path && existsSync(override)) gaps.push(`${override} is not read.`);

  const resolveService = (name: string, chain: readonly string[]): Service => {
    const own = { ...data.services[name], folder, passedOn: findPassedOn(raw, name).filter((key) => values.has(key)) };
    if (own.extends === undefined) return own;
    const { service, file } = typeof own.extends === "string" ? { service: own.extends, file: undefined } : own.extends;
    const other = resolve(folder, file ?? resolve(path));
    const isLocal = other === resolve(path);
    const isCycle = isLocal ? chain.includes(service) : visiting.includes(other);
    const outside = isLocal || isCycle ? undefined : readCompose(other, [...visiting, resolve(path)]);
    const base =
      isLocal && !isCycle && service in data.services
        ? resolveService(service, [...chain, service])
        : outside?.services.get(service);
    if (base === undefined)
      throw refuse(
        ["services", name, "extends"],
        `Cannot extend "${service}".`,
        "an existing service, without a cycle",
      );
    return extend(base, own);
  };
  const services = new Map(Object.keys(data.services).map((name) => [name, resolveService(name, [name])]));
  if (unset.size > 0)
    gaps.push(`.env does not set ${[...unset].join(", ")}, so ${unset.size === 1 ? "it is" : "they are"} empty.`);
  return { name: data.name, services, dotEnv, gaps };
}

function parseAsTyped(source: string): unknown {
  const document = parseDocument(withoutFence(source), { merge: true });
  visit(document, (key, node) => {
    if (key !== "key" && isScalar(node) && node.value !== null && typeof node.value !== "string")
      node.value = node.source;
  });
  return document.toJS({ maxAliasCount: 1_000 });
}

function splitAssignment(entry: string): [string, string | null] {
  const equals = entry.indexOf("=");
  return equals < 0 ? [entry, null] : [entry.slice(0, equals), entry.slice(equals + 1)];
}

/** Keys of a service's `environment` that are written as `KEY`, `KEY: $KEY` or `KEY: ${KEY…}`. */
function findPassedOn(raw: unknown, service: string): string[] {
  const { services } = raw as { services: Record<string, { environment?: unknown }> };
  return Object.entries(variables.safeParse(services[service]?.environment).data ?? {})
    .filter(
      ([key, value]) =>
        value === null || /^\$(?:(\w+)|\{(\w+)(?::?[-?][^}]*)?\})$/.exec(value)?.slice(1).includes(key) === true,
    )
    .map(([key]) => key);
}

/** Mappings and lists add up, and single values are replaced. Paths of the base keep their folder. */
function extend(base: Service, own: Service): Service {
  const { build, env_file: files = [] } = base;
  const context = resolve(base.folder, (typeof build === "string" ? build : build?.context) ?? ".");
  const inherited = [files]
    .flat()
    .map((file) =>
      typeof file === "string" ? resolve(base.folder, file) : { ...file, path: resolve(base.folder, file.path) },
    );
  return {
    ...base,
    ...(build === undefined ? {} : { build: typeof build === "string" ? context : { ...build, context } }),
    ...own,
    environment: { ...base.environment, ...own.environment },
    passedOn: [...base.passedOn.filter((key) => own.environment?.[key] === undefined), ...own.passedOn],
    env_file: [...inherited, ...[own.env_file ?? []].flat()],
    ports: [...(base.ports ?? []), ...(own.ports ?? [])],
    volumes: [...(base.volumes ?? []), ...(own.volumes ?? [])],
  };
}
