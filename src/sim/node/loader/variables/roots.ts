// The variables that the probes of one process have made reachable, each under its *path*:
//
//   isLeader              a variable of a module            Worker.#phase        a field of the first instance of a class
//   createStore.copy      a variable that a closure holds   createStore(2).copy  the same in the second call
//   store:copy            with its file, if another file has that name too
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import {
  countEntries,
  findEntry,
  findKind,
  forEachEntry,
  isObject,
  listPrototypes,
  readField,
  type EntryListener,
} from "../../../../data/read-safely.ts";
import type { CodeSite, Probes, StepListener, Write } from "../../api/variable-watcher.ts";
import { sandbox } from "../../patches/sandbox.ts";
import { addProbes, type ProbedFile, type ScopeSite } from "./probes.ts";
import { RunningCall, type StepSink } from "./running-call.ts";

/** A function or class with more instances is about a request or a message. */
const INSTANCES_MAX = 3;
/** Unless they all come from one event, as the partitions of a store do. */
const SIBLINGS_MAX = 32;
/** Writes of one event that are kept, from its end. */
const WRITES_MAX = 1_000;
/** This package, which a link may have put outside `node_modules`. */
const OWN_FOLDER = fileURLToPath(import.meta.url).replace(/(?<=[\\/](?:dist|src)[\\/])(?!.*[\\/]dist[\\/]).*/, "");

export interface Root {
  readonly path: string;
  /** The name under which code writes it; empty for an instance. */
  readonly name: string;
  /** Of several ways to one object, that with the lowest rank counts: a module's variable, a closure's, and then the instance. */
  readonly rank: number;
  readonly isConstant: boolean;
  readonly declaration: CodeSite | undefined;
  /** The class of a static field. */
  readonly holder?: object | undefined;
  readonly instances: Instances;
  /** @throws before the declaration has run. */
  readonly read: () => unknown;
}

/** The uses of one site. */
interface Instances {
  count: number;
  firstEvent: number;
  isTransient: boolean;
}

type Reader = (index: number, object?: object) => unknown;
/** `undefined` if a path leads nowhere. */
export type Found = { readonly value: unknown } | undefined;

const createProbeCache = (): Map<string, { readonly source: string; readonly file: ProbedFile | undefined }> =>
  new Map();

export class Roots implements Probes, StepSink {
  /** In the order in which they appeared. */
  readonly all: Root[] = [];
  readonly literals: ReadonlySet<string>[] = [];
  /** The writes of the current event, in order. */
  writes: Write[] = [];
  listener: StepListener | undefined;
  /** Those of the named packages of which a file was loaded. */
  readonly loadedPackages = new Set<string>();
  readonly #packages: readonly string[];
  readonly #hasSteps: boolean;
  readonly #byPath = new Map<string, Root>();
  /** The place that has each name. */
  readonly #reserved = new Map<string, string>();
  /** The prototypes of the classes with probes, each with the reader of its private fields. */
  readonly #classes = new WeakMap<object, { readonly site: ScopeSite; readonly read: Reader } | undefined>();
  readonly #files = new Map<string, ProbedFile>();
  #event = 0;

  /** @param options.packages  Those whose files get probes too. */
  constructor({ packages, hasSteps }: { readonly packages: readonly string[]; readonly hasSteps: boolean }) {
    this.#packages = packages;
    this.#hasSteps = hasSteps;
  }

  prepare(path: string, text: string, type: "module" | "script"): ReturnType<Probes["prepare"]> {
    const owner = path.startsWith(OWN_FOLDER)
      ? "faultline"
      : /.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(path)?.[1]?.replace("\\", "/");
    if (owner !== undefined && !this.#packages.includes(owner)) return { text };
    if (owner !== undefined) this.loadedPackages.add(owner);
    const cache = sandbox.cached(createProbeCache);
    const key = `${this.#hasSteps} ${type} ${path}`;
    if (cache.get(key)?.source !== text)
      cache.set(key, { source: text, file: addProbes(text, { path, type, hasSteps: this.#hasSteps }) });
    const file = cache.get(key)?.file;
    if (file === undefined) return { text };
    this.literals.push(file.literals);
    this.#files.set(path, file);
    return { text: file.text, probe: this.#createProbe(file, owner) };
  }

  findColumn(script: string, line: number, column: number): number {
    const file = this.#files.get(script.startsWith("file:") ? fileURLToPath(script) : script);
    return file?.insertions.findColumn(line, column) ?? column;
  }

  onWrite(write: Write): void {
    this.listener?.onWrite(write);
    if (this.writes.push(write) > 2 * WRITES_MAX) this.writes = this.writes.slice(WRITES_MAX);
  }

  /** Call it after all readers have seen an event. */
  endEvent(): void {
    this.#event++;
    if (this.writes.length > 0) this.writes = [];
  }

  /** The variable with exactly this path. */
  readRoot(path: string): Found {
    const root = this.#byPath.get(path);
    try {
      return root && { value: root.read() };
    } catch {
      return undefined;
    }
  }

  /** Follows a whole path. An entry that its collection lacks is `undefined`. */
  readPath(path: string): Found {
    const found = this.readRoot(path);
    if (found !== undefined) return found;
    const at = Math.max(path.lastIndexOf("."), path.lastIndexOf(">"));
    const parent = at > 0 ? this.readPath(path.slice(0, at)) : undefined;
    if (parent === undefined) return undefined;
    const name = path.slice(at + 1);
    if (path[at] === ".") return this.readMember(parent.value, name);
    const { value } = parent;
    if (!isObject(value)) return undefined;
    const kind = findKind(value);
    return findEntry(value, kind, name) ?? findEntry(value, kind, Number(name)) ?? { value: undefined };
  }

  /** `owner[key]`, also for a private field and for the size of a collection. */
  readMember(owner: unknown, key: unknown): Found {
    if (typeof owner === "function" && findKind(owner) !== "closed") return findEntry(owner, "instance", key);
    if (!isObject(owner)) return typeof owner === "string" && key === "length" ? { value: owner.length } : undefined;
    const kind = findKind(owner);
    if (key === "size" && (kind === "map" || kind === "set")) return { value: countEntries(owner, kind) };
    if (typeof key !== "string" || !key.startsWith("#"))
      return findEntry(owner, kind === "closed" ? kind : "instance", key);
    let found: Found;
    this.#forEachPrivate(owner, (name, value) => (found = name === key ? { value } : found));
    return found;
  }

  /** Lists the fields of an instance of the program's own classes. Sockets, timers and the like stay closed. */
  readonly readInstance = (object: object, listener: EntryListener): boolean => {
    if (!listPrototypes(object).some((prototype) => this.#classes.has(prototype))) return false;
    forEachEntry(object, "instance", listener);
    this.#forEachPrivate(object, listener);
    return true;
  };

  #forEachPrivate(object: object, listener: EntryListener): void {
    for (const prototype of listPrototypes(object)) {
      const { site, read } = this.#classes.get(prototype) ?? {};
      for (const [index, { name }] of site?.variables.entries() ?? []) {
        let value: unknown;
        try {
          value = read?.(index, object);
        } catch {
          // Its constructor has not set the field yet.
          break;
        }
        if (typeof value !== "function") listener(name, value);
      }
    }
  }

  #createProbe({ scopes, steps }: ProbedFile, owner: string | undefined): object {
    const uses = scopes.map((): Instances => ({ count: 0, firstEvent: 0, isTransient: false }));
    // A file loads before those that it imports run, so the entry file keeps the short names.
    const prefixes = scopes.map((site) => this.#reserve(site, owner));
    const add = (index: number, variable: Omit<Root, "path" | "rank" | "instances">): void => {
      const site = scopes[index] as ScopeSite;
      const instances = uses[index] as Instances;
      const number = instances.count > 1 && site.name !== "" ? `(${instances.count})` : "";
      const own = [site.name + number, variable.name].filter((part) => part !== "").join(".");
      const path = (prefixes[index]?.get(variable.name) ?? "") + own;
      const rank = variable.name === "" ? 2 : Number(site.name !== "");
      const root = { ...variable, path, rank, instances };
      this.all.push(root);
      for (const name of [path, `${site.file}:${own}`]) if (!this.#byPath.has(name)) this.#byPath.set(name, root);
    };
    return {
      field: readField,
      wants: (index: number): boolean => this.#count(uses[index] as Instances),
      scope: (index: number, read: Reader, holder?: object): void => {
        for (const [place, variable] of scopes[index]?.variables.entries() ?? [])
          add(index, { ...variable, holder, read: () => read(place) });
      },
      define: (index: number, constructor: object, read: Reader): void =>
        void this.#classes.set(readField(constructor, "prototype") as object, {
          site: scopes[index] as ScopeSite,
          read,
        }),
      instance: (index: number, constructor: object | null, read: () => unknown): void => {
        const prototype = constructor && findKind(constructor) !== "closed" && readField(constructor, "prototype");
        if (isObject(prototype) && !this.#classes.has(prototype)) this.#classes.set(prototype, undefined);
        add(index, { name: "", isConstant: true, declaration: undefined, read });
      },
      top: new RunningCall(steps, this),
    };
  }

  /** For each name of a site: what its path needs before it to be unique. An instance has the empty name. */
  #reserve({ name: scope, file, line, variables }: ScopeSite, owner: string | undefined): Map<string, string> {
    const ofFile = `${file === "index" && owner !== undefined ? basename(owner) : file}:`;
    const candidates = [...(owner === undefined ? [""] : []), ofFile];
    const names = variables.length === 0 ? [""] : variables.map(({ name }) => name);
    return new Map(
      names.map((name) => {
        // A class has several sites on one line.
        const place = `${file}:${line}`;
        const isFree = (prefix: string): boolean =>
          (this.#reserved.get(`${prefix}${scope}.${name}`) ?? place) === place;
        const prefix = candidates.find(isFree) ?? `${place}:`;
        this.#reserved.set(`${prefix}${scope}.${name}`, place);
        return [name, prefix];
      }),
    );
  }

  /** @returns true if the new instance becomes a root. */
  #count(instances: Instances): boolean {
    if (instances.isTransient) return false;
    if (++instances.count === 1) instances.firstEvent = this.#event;
    const limit = instances.firstEvent === this.#event ? SIBLINGS_MAX : INSTANCES_MAX;
    instances.isTransient = instances.count > limit;
    return !instances.isTransient;
  }
}
