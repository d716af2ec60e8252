import { EventEmitter, on } from "node:events";
import type { Stats } from "node:fs";
// Deno has no named export matchesGlob, and could then not load Faultline.
import posix, { basename, dirname, resolve } from "node:path/posix";
import { isBelow } from "../../../../data/folders.ts";
import { parseBoolean, parseFunction, parseInteger, parseObject } from "../argument-errors.ts";
import type { EventLoop, LoopSource, LoopTimer } from "../event-loop.ts";
import { encodeName, parseOptions, parsePath, type Options } from "./arguments.ts";
import type { ChangeListener, ChangeType } from "./change-feed.ts";
import { asFileError, checkAborted } from "./errors.ts";
import type { FileSystem } from "./file-system.ts";
import type { Place } from "./file-tree.ts";
import { createStats } from "./stats.ts";

/** Time until the event loop reads a notification, µs. */
const NOTIFY_US = 50;
const POLL_MS = 5_007;
/** A file that loses its last name reports IN_ATTRIB for its count of links, then IN_DELETE_SELF and IN_IGNORED. */
const DELETION: readonly ChangeType[] = ["change", "rename", "rename"];

/** Common part of watchers: a handle that keeps the process alive until it is closed. */
class Watcher extends EventEmitter implements LoopSource {
  keepsLoopAlive: boolean;

  constructor(loop: EventLoop, { persistent = true }: Options) {
    super();
    this.keepsLoopAlive = Boolean(persistent);
    loop.add(this);
  }

  ref(): this {
    this.keepsLoopAlive = true;
    return this;
  }
  unref(): this {
    this.keepsLoopAlive = false;
    return this;
  }
}

/** Result of `fs.watch`. As with inotify, it watches the file that had the path, and merges equal unread events. */
export class FSWatcher extends Watcher {
  readonly #system: FileSystem;
  /** Absent for a missing file with `throwIfNoEntry: false`, of which it reports nothing. */
  readonly #place: Place | undefined;
  readonly #isIgnored: (name: string) => boolean;
  readonly #options: Options;
  readonly #unread: (readonly [ChangeType, string])[] = [];
  readonly #timer: LoopTimer;
  #isClosed = false;

  constructor(system: FileSystem, given: unknown, how: unknown) {
    const options = parseOptions(how);
    const path = parsePath(given, "filename");
    for (const name of ["recursive", "persistent"]) parseBoolean(`options.${name}`, options[name] ?? false);
    const isIgnored = parseIgnored(options["ignore"]);
    const place = findWatched(system, path, options["throwIfNoEntry"] !== false);
    const { loop, contexts, timers } = system.process;
    super(loop, options);
    this.#system = system;
    this.#place = place;
    this.#isIgnored = isIgnored;
    if (place === undefined) loop.remove(this);
    this.#options = options;
    this.#timer = loop.createCompletion(
      "fs.watch",
      contexts.carry(() => this.#deliver()),
    );
    system.changes.listeners.add(this.#onChange);
    if (options.signal?.aborted === true) timers.soon(() => this.close());
    else options.signal?.addEventListener("abort", () => this.close(), { once: true });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer.cancel();
    this.#system.changes.listeners.delete(this.#onChange);
    this.#system.process.loop.remove(this);
    process.nextTick(() => this.emit("close"));
  }

  readonly #onChange: ChangeListener = (type, path) => {
    if (this.#place === undefined) return;
    const watched = this.#place.path;
    const isInside = this.#options["recursive"] === true ? isBelow(path, watched) : dirname(path) === watched;
    if (path !== watched && !isInside) return;
    if (path === watched && type === "rename") this.#system.changes.listeners.delete(this.#onChange);
    const name = path === watched ? basename(path) : path.slice(watched.length).replace(/^\//, "");
    if (this.#isIgnored(name)) return;
    const isDeleted =
      path === watched && type === "rename" && this.#place.kind === "file" && this.#place.file?.links === 0;
    for (const reported of isDeleted ? DELETION : [type]) this.#queue(reported, name);
  };

  #queue(type: ChangeType, name: string): void {
    const last = this.#unread.at(-1);
    if (type === "rename" || last?.[0] !== type || last[1] !== name) this.#unread.push([type, name]);
    if (!this.#timer.isArmed) this.#timer.armMicros(NOTIFY_US);
  }

  #deliver(): void {
    const [type, name] = this.#unread.shift() as readonly [ChangeType, string];
    if (this.#unread.length > 0) this.#timer.armMicros(0);
    this.emit("change", type, encodeName(name, this.#options.encoding));
  }
}

/** A glob without a slash matches the last part of a name. */
function parseIgnored(given: unknown): (name: string) => boolean {
  const tests = [given ?? []].flat().map((matcher): ((name: string) => unknown) => {
    if (matcher instanceof RegExp) return (name) => matcher.exec(name);
    if (typeof matcher !== "string") return parseFunction("options.ignore", matcher);
    return (name) => posix.matchesGlob(matcher.includes("/") ? name : basename(name), matcher);
  });
  return (name) => tests.some((test) => Boolean(test(name)));
}

function findWatched(system: FileSystem, path: string, mustExist: boolean): Place | undefined {
  try {
    return system.get(path);
  } catch (error) {
    const failure = asFileError(error, { syscall: "watch", path }) as NodeJS.ErrnoException;
    if (!mustExist && failure.code === "ENOENT") return undefined;
    throw Object.assign(failure, { filename: path });
  }
}

/** `fs.promises.watch`. */
export async function* watchChanges(system: FileSystem, path: unknown, how: unknown = {}): AsyncGenerator<object> {
  const { signal, ...options } = parseOptions(parseObject("options", how));
  checkAborted(signal);
  const watcher = new FSWatcher(system, path, options);
  try {
    for await (const [eventType, filename] of on(watcher, "change", { signal }) as AsyncIterable<unknown[]>)
      yield { __proto__: null, eventType, filename };
  } finally {
    watcher.close();
  }
}

/** Result of `fs.watchFile`, which compares the file's `stat` at an interval. */
class StatWatcher extends Watcher {
  readonly stop: () => void;

  constructor(system: FileSystem, path: string, options: Options) {
    const { loop, timers } = system.process;
    const delay = parseInteger("interval", options["interval"] ?? POLL_MS, { max: 4_294_967_295 });
    super(loop, options);
    const read = (): Stats => {
      const found = system.tree.search(path);
      return createStats(
        typeof found === "string" || found.kind === undefined ? undefined : found,
        options["bigint"] === true,
      );
    };
    let last = read();
    /** libuv reports the last existing state as the previous one. */
    let previous = last;
    const poll = (): void => {
      const before = last;
      const current = read();
      last = current;
      if (COMPARED.every((name) => before[name] === current[name])) return;
      if (exists(before)) previous = before;
      this.emit("change", current, previous);
    };
    const timer = timers.after({ callback: poll, delay, isRepeated: true, name: "fs.watchFile" }).unref();
    const missing = !exists(last) ? timers.soon(() => this.emit("change", last, previous)) : undefined;
    this.stop = () => {
      if (timer._destroyed) return;
      timer.close();
      missing?.clear();
      loop.remove(this);
      process.nextTick(() => this.emit("stop"));
    };
  }
}

const exists = ({ ino }: { readonly ino: number | bigint }): boolean => Number(ino) !== 0;
const COMPARED = ["ino", "size", "mode", "mtimeMs", "ctimeMs"] as const;

/** `fs.watchFile` and `fs.unwatchFile`: one watcher for each path. */
export class StatWatchers {
  readonly #system: FileSystem;
  readonly #watchers = new Map<string, StatWatcher>();

  constructor(system: FileSystem) {
    this.#system = system;
  }

  watch([given, ...rest]: readonly unknown[]): StatWatcher {
    const path = resolve(this.#system.process.cwd, parsePath(given));
    const [options, callback] = typeof rest[0] === "object" && rest[0] !== null ? rest : [{}, rest[0]];
    const listener = parseFunction("listener", callback);
    const watcher = this.#watchers.get(path) ?? new StatWatcher(this.#system, path, options as Options);
    this.#watchers.set(path, watcher);
    return watcher.on("change", listener);
  }

  unwatch([given, listener]: readonly unknown[]): void {
    const path = resolve(this.#system.process.cwd, parsePath(given));
    const watcher = this.#watchers.get(path);
    if (typeof listener === "function") watcher?.off("change", listener as () => void);
    else watcher?.removeAllListeners("change");
    if (watcher?.listenerCount("change") !== 0) return;
    watcher.stop();
    this.#watchers.delete(path);
  }
}
