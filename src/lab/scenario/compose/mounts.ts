// The volumes, configs and secrets of a service. A node's whole root outlives its restarts, so a volume is only a folder that exists.
// A mounted file or folder becomes a copy with the same modes. `hosts/command/shared-volumes.ts` watches those that several nodes have.
import { closeSync, openSync, readdirSync, statSync } from "node:fs";
import { posix, relative } from "node:path";
import { isBelow } from "../../../data/folders.ts";
import { quotePlaceholders } from "../../../sim/node/loader/environment.ts";
import { asWritten } from "../run-files.ts";
import { isForeignPath } from "./files.ts";
import { isTrue, type Volume } from "./service.ts";
import { countReplicas, type Services } from "./services.ts";

/** Files that would make a run depend on the machine. A node keeps the time zone of its image. */
const TIME_ZONE = ["/etc/localtime", "/etc/timezone"];
const OF_MACHINE = /^\/(?:$|(?:proc|sys|dev|run|var\/run|var\/lib\/docker)(?:\/|$))/;
const DEFAULT_FOLDERS = { configs: "/", secrets: "/run/secrets" };
/** The specification ignores these bits in the mode of a config or a secret. */
const WRITE_BITS = 0o222;

type Written = string | null | undefined;

/** `files` of a node, and keys of its `config`. */
export interface Mounts {
  readonly files: Record<string, string | { readonly text: string }>;
  readonly volumes: string[];
  readonly tmpfs: string[];
  readonly readOnly: string[];
  readonly permissions: Record<string, { mode?: string; uid?: number; gid?: number }>;
  readonly sharedVolumes: Record<string, string>;
}

export function listMounts(name: string, services: Services): Mounts {
  return new MountList(name, services).mounts;
}

class MountList {
  readonly mounts: Mounts = { files: {}, volumes: [], tmpfs: [], readOnly: [], permissions: {}, sharedVolumes: {} };
  readonly #name: string;
  readonly #services: Services;

  constructor(name: string, services: Services) {
    this.#name = name;
    this.#services = services;
    const service = services.get(name);
    if (isTrue(service.read_only)) this.mounts.readOnly.push("/");
    for (const written of service.tmpfs ?? []) {
      const [path = "", options = ""] = written.split(":");
      const pairs = options.split(",").map((option) => option.split("=") as [string, string]);
      this.#addTmpfs(posix.resolve("/", path), Object.fromEntries(pairs));
    }
    // An inner mount lies over an outer one.
    for (const volume of (service.volumes ?? []).toSorted((a, b) => a.target.length - b.target.length))
      this.#addVolume(volume);
    for (const kind of ["configs", "secrets"] as const) this.#addContents(kind);
  }

  #addTmpfs(target: string, options: Readonly<Record<string, Written>>): void {
    this.mounts.tmpfs.push(target);
    this.#setPermissions(target, options);
  }

  #addVolume(volume: Volume): void {
    const { source, name, type = "volume", mode } = volume;
    const target = posix.resolve("/", volume.target);
    if (source !== undefined && TIME_ZONE.includes(source)) return;
    if (volume.isReadOnly === true) this.mounts.readOnly.push(target);
    if (type === "tmpfs") return this.#addTmpfs(target, { mode });
    if (type !== "volume" && type !== "bind")
      return this.#refuse(`has a mount of type ${type}, which Faultline cannot honour`, "volume, bind or tmpfs");
    if (name !== undefined) this.#checkNamed(name, volume);
    // Docker creates a folder for a source that is missing.
    if (source !== undefined && this.#hasContent(source, target)) this.mounts.files[target] = formatSource(source);
    else this.mounts.volumes.push(target);
    const shared = nameIfShared(volume, this.#services);
    if (shared !== undefined) this.mounts.sharedVolumes[target] = shared;
  }

  #checkNamed(name: string, { isNoCopy }: Volume): void {
    const {
      external = "false",
      driver = "local",
      driver_opts: options,
    } = this.#services.project.volumes.get(name) ?? {};
    if (external !== "false" || driver !== "local" || options !== undefined)
      this.#warn(
        `mounts the volume ${name}, which is external or has a driver. Here it is a new folder on the node's disk.`,
      );
    if (isNoCopy === true) this.#warn(`mounts the volume ${name} with nocopy, but sees the files of its image there.`);
  }

  /** Reports a source that no node can have. */
  #hasContent(source: string, target: string): boolean {
    if (isForeignPath(source)) {
      this.#warn(`mounts ${source}, which is a path of Windows. ${target} starts without its files.`);
      return false;
    }
    try {
      const status = OF_MACHINE.test(source) ? "of the machine" : statSync(source, { throwIfNoEntry: false });
      if (status === undefined) return false;
      if (status === "of the machine" || !(status.isFile() || status.isDirectory())) {
        this.#refuse(`mounts ${source}, which belongs to the real machine`, "a file or a folder of the project");
        return false;
      }
      closeSync(openSync(source, "r"));
      return status.isFile() || readdirSync(source).length > 0;
    } catch (error) {
      this.#refuse(
        `mounts ${formatSource(source)}, which cannot be read (${(error as NodeJS.ErrnoException).code})`,
        "a path that this user may read. If a container has left its data there, remove the folder or use a named volume",
      );
      return false;
    }
  }

  #addContents(kind: keyof typeof DEFAULT_FOLDERS): void {
    const { project } = this.#services;
    for (const { source, target = source, uid, gid, mode } of this.#services.get(this.#name)[kind] ?? []) {
      const { file, text } = project.contents.get(`${kind}/${source}`) ?? {};
      const path = posix.resolve(DEFAULT_FOLDERS[kind], target);
      if (text !== undefined) {
        this.mounts.files[path] = { text: quotePlaceholders(text) };
        const usual = text.startsWith("#!") ? "0555" : "0444";
        this.#setPermissions(path, { uid, gid, mode: mode ?? usual }, WRITE_BITS);
      } else if (file) {
        // Compose mounts a file, and copies a text into the container.
        this.mounts.files[path] = formatSource(file);
        this.mounts.readOnly.push(path);
        this.#setPermissions(path, { uid, gid, mode }, WRITE_BITS);
      } else
        this.#refuse(
          `has ${source} in ${kind}, which has no content`,
          "file, content, or environment with a line in .env",
        );
    }
  }

  #setPermissions(path: string, written: Readonly<Record<string, Written>>, ignoredBits = 0): void {
    const permissions: Mounts["permissions"][string] = {};
    for (const key of ["uid", "gid"] as const) {
      const id = written[key];
      if (!id) continue;
      if (/^\d+$/.test(id)) permissions[key] = Number(id);
      else this.#refuse(`has the ${key} "${id}" for ${path}`, "a number");
    }
    const { mode } = written;
    const digits = /^(?:0o?)?([0-7]{1,4})$/.exec(mode ?? "")?.[1];
    if (digits !== undefined)
      permissions.mode = (Number.parseInt(digits, 8) & ~ignoredBits).toString(8).padStart(4, "0");
    else if (mode) this.#refuse(`has the mode "${mode}" for ${path}`, "an octal number, such as 0440");
    if (Object.keys(permissions).length > 0) this.mounts.permissions[path] = permissions;
  }

  #warn(fact: string): void {
    this.#services.warn(this.#name, fact);
  }

  #refuse(fact: string, expected: string): void {
    this.#services.refuse(this.#name, fact, expected);
  }
}

/** The name under which nodes share the files of a mount; `undefined` if no other mount has them, or if they never change. */
function nameIfShared(volume: Volume, services: Services): string | undefined {
  const findOrigin = ({ name, source }: Volume): string | undefined => {
    const [key = "", ...subpath] = name?.split("/") ?? [];
    const renamed = services.project.volumes.get(key)?.["name"];
    return name === undefined ? source : [typeof renamed === "string" ? renamed : key, ...subpath].join("/");
  };
  const origin = findOrigin(volume);
  if (origin === undefined) return undefined;
  const mounts = [...services.all.values()].flatMap((service) =>
    (service.volumes ?? []).flatMap((other) => {
      const own = findOrigin(other);
      if (own === undefined || !(isBelow(own, origin) || isBelow(origin, own))) return [];
      return { ...other, origin: own, count: countReplicas(service), folder: service.folder };
    }),
  );
  const isUnchanged = volume.name === undefined && mounts.every(({ isReadOnly }) => isReadOnly);
  const [outermost] = mounts.toSorted((a, b) => a.origin.length - b.origin.length);
  if (outermost === undefined || isUnchanged || (mounts.length === 1 && outermost.count === 1)) return undefined;
  if (volume.name !== undefined) return origin;
  // Names of folders begin with a dot, and those of nested folders with the name of the outer one.
  const top = isForeignPath(origin) ? `./${outermost.origin}` : posix.relative(outermost.folder, outermost.origin);
  return (top === "" ? "." : asWritten(top)) + origin.slice(outermost.origin.length);
}

function formatSource(path: string): string {
  return asWritten(relative(".", path));
}
