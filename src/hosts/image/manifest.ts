// Finds the configuration and the layers of one image in a folder. Three formats occur: an OCI layout (`index.json`), the content of
// `docker save` (`manifest.json` with a list), and skopeo's `dir:` (`manifest.json` with one manifest).
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { z } from "zod";
import { ImageError } from "./image-error.ts";
import { findStatus, followLinksIn } from "./paths.ts";

/** Registries refuse a manifest of more than 4 MB. A configuration has the history of the build too. */
const JSON_BYTES_MAX = 32 * 1_024 * 1_024;
/** An index may list further indexes. Docker writes two levels. */
const INDEXES_MAX = 8;
const TAG_KEYS = ["org.opencontainers.image.ref.name", "io.containerd.image.name"];
const TAGS_SHOWN = 8;
/** The media types of manifests and indexes, in OCI's spelling and in Docker's. */
const IMAGE_TYPE = /^application\/vnd\.(?:oci\.image\.(?:manifest|index)|docker\.distribution\.manifest)\./;
/** All three formats name a blob by its hash, and `docker save` may add `.json`. */
const HASH_IN_NAME = /(?:^|\/)([\da-f]{64})(?:\.json)?$/;

const words = z.array(z.string()).nullish();
const digest = z.string().regex(/^sha256:[\da-f]{64}$/);
const platform = z.object({ architecture: z.string(), os: z.string() });
const descriptor = z.object({
  digest,
  platform: platform.optional(),
  annotations: z.record(z.string(), z.string()).nullish(),
});
/** An index may list other things than images. By the specification, an unknown media type is no error. */
const otherEntry = z.object({ mediaType: z.string().refine((type) => !IMAGE_TYPE.test(type)) }).transform(() => []);
const indexSchema = z.object({
  manifests: z.array(z.union([otherEntry, descriptor])).transform((entries) => entries.flat()),
});
const manifestSchema = z.object({ config: descriptor, layers: z.array(descriptor).nullable() });
const savedSchema = z.array(z.object({ Config: z.string(), RepoTags: words, Layers: words }));

/** The keys of the OCI image specification that concern a run, and Docker's `Healthcheck`, whose times are in ns. */
const configSchema = z.object({
  Entrypoint: words,
  Cmd: words,
  Env: words,
  WorkingDir: z.string().nullish(),
  User: z.string().nullish(),
  StopSignal: z.string().nullish(),
  Volumes: z.record(z.string(), z.unknown()).nullish(),
  Healthcheck: z.object({ Test: words, Interval: z.number().nullish(), Timeout: z.number().nullish() }).nullish(),
});
const fileSchema = platform.extend({
  config: configSchema.nullish(),
  rootfs: z.object({ diff_ids: z.array(digest).nullable() }),
});

export type ImageConfig = z.infer<typeof configSchema>;
type Descriptor = z.infer<typeof descriptor>;

export interface Manifest {
  /** The hash of the configuration, in hexadecimal. It covers every layer. */
  readonly id: string;
  readonly config: ImageConfig;
  /** Each with its real file, and the digest of its uncompressed content. */
  readonly layers: readonly { readonly findFile: () => string; readonly digest: string }[];
}

/** The names of an image's files in its folder. */
interface Parts {
  readonly config: string;
  readonly layers: readonly string[];
}

/** @throws {ImageError} unless the folder has exactly one such image for Linux on x86-64. */
export function readManifest(folder: string, tag?: string): Manifest {
  const parts = findParts(folder, tag);
  const { architecture, os, config, rootfs } = readJson(folder, parts.config, fileSchema);
  if (!fits({ architecture, os })) throw refusePlatforms([{ architecture, os }]);
  const digests = rootfs.diff_ids ?? [];
  if (digests.length !== parts.layers.length)
    throw new ImageError(`The manifest lists ${parts.layers.length} layers, and the configuration ${digests.length}.`);
  return {
    id: hash("sha256", readFileSync(findFile(folder, parts.config))),
    config: config ?? {},
    layers: parts.layers.map((name, i) => ({ findFile: () => findFile(folder, name), digest: digests[i] as string })),
  };
}

function findParts(folder: string, tag: string | undefined): Parts {
  if (hasFile(folder, "manifest.json")) {
    const content = readJson(folder, "manifest.json", z.union([savedSchema, manifestSchema]));
    if (!Array.isArray(content)) return listParts(content, (one) => one.digest.replace("sha256:", ""));
    const [saved] = choose(content, tag, ({ RepoTags }) => RepoTags ?? []);
    return { config: saved.Config, layers: saved.Layers ?? [] };
  }
  if (hasFile(folder, "index.json")) return findInLayout(folder, tag);
  throw new ImageError(
    "It has neither index.json nor manifest.json; expected an OCI layout, or an archive from docker save. An archive from docker export is no image.",
  );
}

function findInLayout(folder: string, tag: string | undefined): Parts {
  const locate = (one: Descriptor): string => `blobs/${one.digest.replace(":", "/")}`;
  const listTags = ({ annotations }: Descriptor): string[] => TAG_KEYS.flatMap((key) => annotations?.[key] ?? []);
  let candidates: Descriptor[] = choose(readJson(folder, "index.json", indexSchema).manifests, tag, listTags);
  for (let depth = 0; depth < INDEXES_MAX; depth++) {
    const chosen = candidates.find((one) => one.platform === undefined || fits(one.platform));
    if (chosen === undefined) throw refusePlatforms(candidates.flatMap((one) => one.platform ?? []));
    const content = readJson(folder, locate(chosen), z.union([manifestSchema, indexSchema]));
    if (!("manifests" in content)) return listParts(content, locate);
    candidates = content.manifests;
  }
  throw new ImageError(`Its indexes are nested more than ${INDEXES_MAX} deep.`);
}

function listParts({ config, layers }: z.infer<typeof manifestSchema>, locate: (one: Descriptor) => string): Parts {
  return { config: locate(config), layers: (layers ?? []).map(locate) };
}

/** The entries with a tag. Several remain if they are the same image for several platforms. */
function choose<Entry>(
  entries: readonly Entry[],
  tag: string | undefined,
  listTags: (entry: Entry) => readonly string[],
): [Entry, ...Entry[]] {
  const shorten = (name: string): string => name.replace(/^docker\.io\/(?:library\/)?|:latest$/g, "");
  const isMeant = (entry: Entry): boolean => tag === undefined || listTags(entry).map(shorten).includes(shorten(tag));
  const [first, ...others] = entries.filter(isMeant);
  const isOneImage = first !== undefined && others.every((one) => listTags(one)[0] === listTags(first)[0]);
  if (first !== undefined && (isOneImage || tag !== undefined)) return [first, ...others];
  const tags = [...new Set(entries.flatMap((entry) => listTags(entry)[0] ?? []))].slice(0, TAGS_SHOWN).join(", ");
  if (entries.length === 0) throw new ImageError("It holds no image.");
  if (tag === undefined) throw new ImageError(`It holds several images. Add :TAG to the path, with one of ${tags}.`);
  throw new ImageError(`It has no tag "${tag}"; expected ${tags === "" ? "the path alone" : `one of ${tags}`}.`);
}

function fits({ architecture, os }: z.infer<typeof platform>): boolean {
  return architecture === "amd64" && os === "linux";
}

function refusePlatforms(platforms: readonly z.infer<typeof platform>[]): ImageError {
  // BuildKit lists its attestations as images for unknown/unknown.
  const names = platforms.filter(({ os }) => os !== "unknown").map(({ os, architecture }) => `${os}/${architecture}`);
  return new ImageError(
    `The image is for ${[...new Set(names)].join(", ") || "no platform"}; expected linux/amd64. Pull or build it with --platform linux/amd64.`,
  );
}

function hasFile(folder: string, name: string): boolean {
  return findStatus(folder + followLinksIn(folder, name))?.isFile() === true;
}

/** `docker save` writes a link for a layer that occurs twice. No name and no link leads out of the folder. */
function findFile(folder: string, name: string): string {
  if (!hasFile(folder, name)) throw new ImageError(`It lacks the file ${name}. Save or copy the image again.`);
  return folder + followLinksIn(folder, name);
}

function readJson<Schema extends z.ZodType>(folder: string, name: string, schema: Schema): z.infer<Schema> {
  const file = findFile(folder, name);
  if ((findStatus(file)?.size ?? 0) > JSON_BYTES_MAX) throw new ImageError(`Its file ${name} is too large for JSON.`);
  const bytes = readFileSync(file);
  const named = HASH_IN_NAME.exec(name)?.[1];
  if (named !== undefined && named !== hash("sha256", bytes))
    throw new ImageError(`Its file ${name} does not match its digest. Save or copy the image again.`);
  let value: unknown;
  try {
    value = JSON.parse(bytes.toString());
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new ImageError(`Its file ${name} is not JSON. Save or copy the image again.`);
  }
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const place = parsed.error.issues[0]?.path.join(".") ?? "";
  throw new ImageError(`Its file ${name} does not follow the format of images${place === "" ? "" : ` at ${place}`}.`);
}
