import type { Attributes } from "../../../disk/attributes.ts";
import { findCode } from "../files/errors.ts";
import { FileSystem, WRITE } from "../files/file-system.ts";
import type { NodeProcess } from "../node-process.ts";

/** Address of the loopback connections that carry Unix sockets. No IP address reaches them. */
export const UNIX = "unix";
/** Size of `sun_path`. */
const PATH_BYTES_MAX = 108;

/** Linux's abstract names, which begin with a zero byte and have no file. */
const abstractNames = new WeakMap<object, Map<string, Pick<Attributes, "port">>>();

/** The servers that listen under each name. */
const holdersByName = new WeakMap<object, Set<unknown>>();

/** Paths of Unix sockets. Each leads to a port of the machine while a process listens; the file outlives a killed one. */
export class UnixSockets {
  readonly #process: NodeProcess;
  readonly #system: FileSystem;
  readonly #abstract: Map<string, Pick<Attributes, "port">>;

  constructor(process: NodeProcess) {
    this.#process = process;
    this.#system = FileSystem.of(process);
    const { volume } = this.#system;
    this.#abstract = abstractNames.get(volume) ?? new Map<string, Pick<Attributes, "port">>();
    abstractNames.set(volume, this.#abstract);
  }

  /** @returns a function that removes the name, or the code of the error. */
  bind(given: string, port: number): (() => void) | string {
    const path = truncateSocketPath(given);
    const isAbstract = path.startsWith("\0");
    const system = this.#system;
    const name = this.#call(() => {
      const place = isAbstract ? undefined : system.tree.locate(path, false);
      const known = place === undefined ? this.#abstract.get(path) : place.file?.attributes;
      // Workers of a cluster share a listener.
      if (known?.port === port) return known;
      if (place !== undefined) return system.attributesOf(system.create(place, "socket"));
      return known?.port === undefined ? { port } : "EADDRINUSE";
    });
    // libuv reports a missing directory as EACCES.
    if (typeof name === "string") return { EEXIST: "EADDRINUSE", ENOENT: "EACCES" }[name] ?? name;
    const holders = holdersByName.get(name) ?? new Set();
    const release = (): void => {
      if (holders.delete(release) && holders.size === 0) name.port = undefined;
    };
    holdersByName.set(name, holders.add(release));
    name.port = port;
    this.#process.onEnd.push(release);
    if (isAbstract) this.#abstract.set(path, name);
    return () => {
      release();
      if (!isAbstract && holders.size === 0) this.#call(() => system.unlink(path));
    };
  }

  /** @returns the port, or the code of the error. */
  find(given: string): number | string {
    const path = truncateSocketPath(given);
    if (path.startsWith("\0")) return this.#abstract.get(path)?.port ?? "ECONNREFUSED";
    return this.#call(() => {
      const place = this.#system.get(path);
      this.#system.checkAccess(place, WRITE);
      return place.file?.attributes?.port ?? "ECONNREFUSED";
    });
  }

  /** Adds permission bits. */
  permit(path: string, bits: number): void {
    this.#call(() => {
      const place = this.#system.get(truncateSocketPath(path));
      this.#system.change(place, { mode: (place.file?.attributes?.mode ?? 0) | bits });
    });
  }

  #call<T>(work: () => T): T | string {
    try {
      return work();
    } catch (error) {
      const code = findCode(error);
      if (code === undefined) throw error;
      return code;
    } finally {
      this.#system.volume.block();
    }
  }
}

function truncateSocketPath(path: string): string {
  return path.slice(0, PATH_BYTES_MAX);
}
