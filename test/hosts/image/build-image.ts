// Images for tests, which need no registry and no engine.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Header, Pax, type HeaderData } from "tar";

const BLOCK = 512;

export type TarEntry = Pick<HeaderData, "type" | "linkpath" | "mode" | "uid" | "gid"> & {
  readonly path: string;
  readonly content?: string | Buffer;
};

export function formatTar(entries: readonly TarEntry[]): Buffer {
  const blocks = entries.flatMap(({ content = "", type = "File", ...entry }) => {
    const bytes = Buffer.from(content);
    const mode = type === "File" ? 0o644 : 0o755;
    const header = new Header({ mode, uid: 0, gid: 0, mtime: new Date(1e12), ...entry, type, size: bytes.length });
    header.encode();
    const long = header.needPax ? [new Pax(entry).encode()] : [];
    return [...long, header.block!, bytes, Buffer.alloc(-bytes.length & (BLOCK - 1))];
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)]);
}

export interface ImageParts {
  readonly layers: readonly (readonly TarEntry[])[];
  readonly config?: object;
  readonly architecture?: string;
  readonly compress?: (layer: Buffer) => Buffer;
}

function hash(bytes: Buffer): string {
  return createHash("sha256").update(bytes).digest("hex");
}

function formatParts({ layers, config = {}, architecture = "amd64", compress = (tar) => tar }: ImageParts) {
  const tars = layers.map(formatTar);
  const rootfs = { type: "layers", diff_ids: tars.map((tar) => `sha256:${hash(tar)}`) };
  return {
    config: Buffer.from(JSON.stringify({ architecture, os: "linux", config, rootfs })),
    layers: tars.map(compress),
  };
}

/** Writes an OCI layout with an image for each tag. */
export function writeLayout(folder: string, images: Readonly<Record<string, ImageParts>>): string {
  mkdirSync(join(folder, "blobs/sha256"), { recursive: true });
  const put = (bytes: Buffer, kind: string): object => {
    writeFileSync(join(folder, "blobs/sha256", hash(bytes)), bytes);
    return { mediaType: `application/vnd.oci.image.${kind}`, digest: `sha256:${hash(bytes)}`, size: bytes.length };
  };
  const manifests = Object.entries(images).map(([tag, parts]) => {
    const { config, layers } = formatParts(parts);
    const manifest = {
      schemaVersion: 2,
      config: put(config, "config.v1+json"),
      layers: layers.map((one) => put(one, "layer.v1.tar")),
    };
    const annotations = { "org.opencontainers.image.ref.name": tag };
    return { ...put(Buffer.from(JSON.stringify(manifest)), "manifest.v1+json"), annotations };
  });
  writeFileSync(join(folder, "oci-layout"), '{"imageLayoutVersion":"1.0.0"}');
  writeFileSync(join(folder, "index.json"), JSON.stringify({ schemaVersion: 2, manifests }));
  return folder;
}

/** An archive in the older format of `docker save`, whose layers are behind links. */
export function formatArchive(parts: ImageParts): Buffer {
  const { config, layers } = formatParts(parts);
  const manifest = [
    { Config: "config.json", RepoTags: ["test:latest"], Layers: layers.map((_, i) => `${i}/layer.tar`) },
  ];
  return formatTar([
    ...layers.flatMap((content, i): TarEntry[] => [
      { path: `${i}.tar`, content },
      { path: `${i}/layer.tar`, type: "SymbolicLink", linkpath: `../${i}.tar` },
    ]),
    { path: "config.json", content: config },
    { path: "manifest.json", content: JSON.stringify(manifest) },
  ]);
}

/** A layer with programs of this machine in /bin, and their libraries. */
export function copyPrograms(names: readonly string[]): TarEntry[] {
  const run = (line: string): string => execFileSync("sh", ["-c", line], { encoding: "utf8" });
  const files = names.map((name) => [`/bin/${name}`, `/usr/bin/${name}`] as const);
  const libraries = new Set(run(`ldd ${files.map(([, real]) => real).join(" ")}`).match(/\/\S+(?= \()/g));
  const all = [...files, ...[...libraries].map((path) => [path, path] as const)];
  return all.map(([path, real]) => ({ path, content: readFileSync(real), mode: 0o755 }));
}
