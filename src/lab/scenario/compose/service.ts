// A service of a Compose file. The short and the long syntax of each key become one form, which can be merged.
// Every scalar arrives as a text.
import { z } from "zod";
import { resolveWritten } from "./files.ts";

export interface Volume {
  /** An absolute path on this machine; absent for a named or anonymous volume. */
  readonly source: string | undefined;
  readonly target: string;
  /** Of a named volume. */
  readonly name?: string | undefined;
  /** As in the long syntax, such as `tmpfs`. */
  readonly type?: string | undefined;
  readonly isReadOnly?: boolean;
  /** True if the image's files are not to be copied into a named volume. */
  readonly isNoCopy?: boolean;
  /** Of a tmpfs. */
  readonly mode?: string | undefined;
}

export interface Port {
  readonly target: number;
  readonly published: number | undefined;
}

const text = z.string({ error: "a text" });
const listOf = <Item extends z.ZodType>(item: Item): z.ZodArray<Item> => z.array(item, { error: "a list" });
const list = listOf(text);
const words = z.union([text, list], { error: "a text or a list" });
const count = text.regex(/^\d+$/, { error: "a whole number" }).transform(Number);
const toMapping = <Value>(
  given: readonly string[] | Record<string, Value | null>,
  usual: Value,
): Record<string, Value> =>
  Object.fromEntries(
    Array.isArray(given)
      ? given.map((name: string) => [name, usual])
      : Object.entries(given as Record<string, Value | null>).map(([name, value]) => [name, value ?? usual]),
  );

const variables = z
  .union([list, z.record(z.string(), text.nullable())], { error: "a list of KEY=VALUE, or a mapping" })
  .transform((given): Record<string, string | null> =>
    Array.isArray(given) ? Object.fromEntries(given.map(splitAssignment)) : given,
  );
const build = z
  .looseObject({
    context: text,
    dockerfile: text,
    dockerfile_inline: text,
    target: text,
    args: variables,
  })
  .partial();
const envFile = z.looseObject({ path: text, required: text.optional(), format: text.optional() });
const port = z.union([text, z.looseObject({ target: text, published: text.optional() })]);
const volume = z.union([
  text,
  z.looseObject({
    type: text.optional(),
    source: text.optional(),
    target: text,
    read_only: text.optional(),
    volume: z.looseObject({ nocopy: text, subpath: text }).partial().nullish(),
    tmpfs: z.looseObject({ mode: text }).partial().nullish(),
  }),
]);
const network = z.looseObject({ aliases: list, ipv4_address: text }).partial();
const use = z.looseObject({
  source: text,
  target: text.optional(),
  uid: text.nullish(),
  gid: text.nullish(),
  mode: text.nullish(),
});
const uses = listOf(z.union([text, use])).transform((given) =>
  given.map((one): z.output<typeof use> => (typeof one === "string" ? { source: one } : one)),
);
const hook = z.looseObject({
  command: words,
  user: text.optional(),
  working_dir: text.optional(),
  environment: variables.optional(),
});
/** The entries of `configs` or `secrets` at the top of a file. */
const contents = z
  .record(z.string(), z.looseObject({ file: text, content: text, environment: text }).partial().nullable())
  .nullish();

const serviceSchema = z
  .looseObject(
    {
      image: text,
      build: z
        .union([text, build], { error: "a folder or a mapping" })
        .transform((given): z.output<typeof build> => (typeof given === "string" ? { context: given } : given)),
      command: words.nullable(),
      entrypoint: words.nullable(),
      working_dir: text,
      container_name: text,
      hostname: text,
      domainname: text,
      user: text,
      platform: text,
      network_mode: text,
      extra_hosts: z
        .union([list, z.record(z.string(), text)], { error: "a list of HOST=ADDRESS, or a mapping" })
        .transform((given): Record<string, string> =>
          Array.isArray(given)
            ? Object.fromEntries(
                given.map((one) => one.split(one.includes("=") ? /=(.*)/ : /:(.*)/, 2) as [string, string]),
              )
            : given,
        ),
      sysctls: variables,
      tmpfs: words.transform((given) => [given].flat()),
      configs: uses,
      secrets: uses,
      stop_signal: text,
      environment: variables,
      env_file: z
        .union([text, z.array(z.union([text, envFile]))], { error: "a file or a list" })
        .transform((given) =>
          [given].flat().map((one): z.output<typeof envFile> => (typeof one === "string" ? { path: one } : one)),
        ),
      depends_on: z
        .union(
          [
            list,
            z.record(z.string(), z.looseObject({ condition: text.optional(), required: text.optional() }).nullable()),
          ],
          {
            error: "a list of services, or a mapping",
          },
        )
        .transform((given) =>
          toMapping<{ condition?: string | undefined; required?: string | undefined }>(given, {
            condition: "service_started",
          }),
        ),
      links: list,
      networks: z
        .union([list, z.record(z.string(), network.nullable())], {
          error: "a list or a mapping",
        })
        .transform((given) => toMapping<z.output<typeof network>>(given, {})),
      ports: listOf(port).transform((given) => given.flatMap(parsePort)),
      expose: list,
      volumes: listOf(volume).transform((given) => given.map(parseVolume)),
      restart: text.regex(/^(no|false|always|unless-stopped|on-failure(:\d+)?)$/, {
        error: "no, always, on-failure or unless-stopped",
      }),
      scale: count,
      deploy: z
        .looseObject({
          replicas: count,
          restart_policy: z.looseObject({ condition: text.optional(), max_attempts: count.nullish() }),
        })
        .partial(),
      healthcheck: z
        .looseObject({
          test: words,
          interval: text,
          timeout: text.nullable(),
          start_period: text.nullable(),
          start_interval: text.nullable(),
          disable: text,
        })
        .partial(),
      stop_grace_period: text,
      post_start: listOf(hook),
      group_add: list,
      read_only: text,
      stdin_open: text,
      tty: text,
      profiles: list,
      extends: z
        .union([text, z.looseObject({ service: text, file: text.optional() })], { error: "a service, or a mapping" })
        .transform((given) => (typeof given === "string" ? { service: given, file: undefined } : given)),
    },
    { error: "a mapping" },
  )
  .partial();

export type WrittenService = z.output<typeof serviceSchema>;

/** A key without a value counts as absent, except that it resets a command. */
const withoutEmptyKeys = (given: unknown): unknown =>
  isMapping(given)
    ? Object.fromEntries(Object.entries(given).filter(([key, value]) => value !== null || REPLACED.includes(key)))
    : (given ?? {});

export const fileSchema = z
  .looseObject(
    {
      name: text.optional(),
      include: listOf(
        z.union([text, z.looseObject({ path: words, env_file: words.optional(), project_directory: text.optional() })]),
      ).optional(),
      configs: contents,
      secrets: contents,
      volumes: z.unknown().optional(),
      services: z
        .record(z.string(), z.preprocess(withoutEmptyKeys, serviceSchema), { error: "a mapping of services" })
        .nullish(),
    },
    { error: "a Compose file with services" },
  )
  .refine((file) => Object.keys(file).every((key) => TOP_KEY.test(key)) || "services" in file, {
    path: ["services"],
    error: "a mapping of services",
  });

const TOP_KEY = /^(x-.*|version|name|include|networks|volumes|secrets|configs|models)$/;
/** Keys whose lists replace those of an earlier file. All other lists add up. */
const REPLACED = ["command", "entrypoint", "test"];

/** Makes the paths of a service absolute. */
export function placeService(service: WrittenService, folder: string): WrittenService {
  const { build: own, env_file: files, volumes } = service;
  const place = (path: string): string => resolveWritten(folder, path);
  return {
    ...service,
    ...(own?.context !== undefined && { build: { ...own, context: place(own.context) } }),
    ...(files && { env_file: files.map((file) => ({ ...file, path: place(file.path) })) }),
    ...(volumes && { volumes: volumes.map((one) => ({ ...one, source: one.source && place(one.source) })) }),
  };
}

/** Merges as Compose does for `extends` and for an override: mappings by key, lists by adding, the rest by replacing. */
export function mergeServices(base: WrittenService, over: WrittenService): WrittenService {
  return merge(base, over, "") as WrittenService;
}

function merge(base: unknown, over: unknown, key: string): unknown {
  if (Array.isArray(base) && Array.isArray(over) && !REPLACED.includes(key)) {
    const identify = (item: Record<string, unknown>): unknown => {
      if (key === "volumes") return item["target"];
      if (key === "configs" || key === "secrets") return item["target"] ?? item["source"];
      return key === "env_file" ? item["path"] : JSON.stringify(item);
    };
    const all = [...(base as Record<string, unknown>[]), ...(over as Record<string, unknown>[])];
    return [...new Map(all.map((item) => [identify(item), item])).values()];
  }
  if (!isMapping(base) || !isMapping(over)) return over;
  const merged = Object.entries(over).map(([name, value]) => [name, merge(base[name], value, name)] as const);
  return { ...base, ...Object.fromEntries(merged) };
}

export function isMapping(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function splitAssignment(entry: string): [string, string | null] {
  const equals = entry.indexOf("=");
  return equals < 0 ? [entry, null] : [entry.slice(0, equals), entry.slice(equals + 1)];
}

/** Of a range, the first port stands for all. A port whose variable is empty gives none. */
function parsePort(given: z.output<typeof port>): Port[] {
  const texts = typeof given === "string" ? given.split(":").reverse() : [given.target, given.published];
  const [target = 0, published] = texts.map((one) => Number.parseInt(one ?? "", 10) || undefined);
  return target === 0 ? [] : [{ target, published }];
}

function parseVolume(given: z.output<typeof volume>): Volume {
  if (typeof given !== "string") {
    const { type, source, target, volume: options, tmpfs } = given;
    const name = source && options?.subpath ? `${source}/${options.subpath.replace(/^\.?\/+|\/+$/g, "")}` : source;
    const origin = type === "volume" ? { source: undefined, name } : { source };
    return {
      ...origin,
      target,
      type,
      isReadOnly: isTrue(given.read_only),
      isNoCopy: isTrue(options?.nocopy),
      mode: tmpfs?.mode,
    };
  }
  // The colon of a drive separates nothing. `c:/data` alone is the volume c.
  const drive = /^[a-z]:(?=\\|\/[^:]*:\/)/i.exec(given)?.[0] ?? "";
  const [rest = "", target, written = ""] = given.slice(drive.length).split(":");
  const first = drive + rest;
  if (target === undefined) return { source: undefined, target: first };
  const origin = /^[./~\\]/.test(rest) ? { source: first } : { source: undefined, name: first };
  const options = written.split(",");
  return { ...origin, target, isReadOnly: options.includes("ro"), isNoCopy: options.includes("nocopy") };
}

/** Compose also takes the booleans of YAML 1.1. */
export function isTrue(written: string | undefined): boolean {
  return /^(?:true|y|yes|on)$/i.test(written ?? "");
}
