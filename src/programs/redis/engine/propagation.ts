import { listKeys } from "../commands/command-facts.ts";
import { type Command, hasFlag, type Host } from "../commands/command.ts";
import type { KeyEnd } from "../data/database.ts";
import { SetReply } from "../resp/reply.ts";
import { describeWrite, type KeyEvent, listEvents, type WrittenKey } from "./keyspace-events.ts";

/** A command, and the database that it runs in. */
export interface Source {
  readonly database: number;
  readonly command: Command;
  readonly words: readonly string[];
}

/** Passes the effects of commands on: to the append-only file, to subscribers of keyspace events, and to eviction. */
export class Propagation {
  readonly #host: Host;
  /** Keys that the running command has written; absent if nothing needs them. */
  #written: Map<string, WrittenKey> | undefined;
  /** Output that a running transaction or script caused; absent outside of commands. */
  #deferred: (() => void)[] | undefined;

  constructor(host: Host) {
    this.#host = host;
  }

  /** Runs a client's command. The append-only file receives its writes together. */
  runAtomically<Result>(run: () => Result): Result {
    if (!this.#host.settings.appendonly || this.#deferred !== undefined) return run();
    const deferred: (() => void)[] = (this.#deferred = []);
    try {
      return run();
    } finally {
      this.#deferred = undefined;
      for (const send of deferred) this.release(send);
    }
  }

  release(send: () => void): void {
    if (this.#deferred === undefined) this.#host.appendLog.release(send);
    else this.#deferred.push(send);
  }

  /** Runs one command, or one attempt of a blocking command. */
  observe<Result>(source: Source, run: () => Result): Result {
    const { settings } = this.#host;
    const hasEvents = settings["notify-keyspace-events"] !== "";
    if (hasEvents || settings.maxmemory > 0) this.#onAccess(source);
    if (!(hasEvents || settings.appendonly) || !hasFlag(source.command, "write")) return run();
    const written = (this.#written = new Map<string, WrittenKey>());
    let result: Result | undefined;
    try {
      return (result = run());
    } finally {
      this.#written = undefined;
      if (written.size > 0) this.#log(source.database, toRepeatable(source, result));
      if (hasEvents)
        for (const event of listEvents(source.command.name, source.words, [...written.values()])) this.#publish(event);
    }
  }

  onWrite(database: number, key: string): void {
    this.#host.snapshots.changes++;
    if (this.#written === undefined) return;
    const name = `${database}/${key}`;
    if (!this.#written.has(name)) this.#written.set(name, describeWrite(database, this.#host.database(database), key));
  }

  /** The server's own deletions are logged as commands, so that a replay does not depend on clock and memory. */
  onEnd(database: number, key: string, how: KeyEnd): void {
    if (how !== "expire" && how !== "evict") return;
    if (how === "evict") this.#host.observer.point("redis.evict", { key });
    this.#log(database, ["DEL", key]);
    this.#publish(
      how === "expire" ? { type: "x", name: "expired", database, key } : { type: "e", name: "evicted", database, key },
    );
  }

  #onAccess({ database, command, words }: Source): void {
    if (command.name.startsWith("eval")) return;
    const reportsMisses = hasFlag(command, "readonly") && this.#host.settings["notify-keyspace-events"].includes("m");
    for (const key of listKeys(command, words)) {
      this.#host.memory.onAccess(database, key);
      if (reportsMisses && this.#host.database(database).find(key) === undefined)
        this.#publish({ type: "m", name: "keymiss", database, key });
    }
  }

  #log(database: number, words: readonly string[]): void {
    const { settings, appendLog, clock } = this.#host;
    if (settings.appendonly) appendLog.add([clock.wall(), database, words]);
  }

  #publish({ type, name, database, key }: KeyEvent): void {
    const { settings, channels } = this.#host;
    const enabled = settings["notify-keyspace-events"];
    if (!enabled.includes(type)) return;
    if (enabled.includes("K")) channels.publish(`__keyspace@${database}__:${key}`, name);
    if (enabled.includes("E")) channels.publish(`__keyevent@${database}__:${name}`, key);
  }
}

/** `SPOP` is the only write that draws random numbers. */
function toRepeatable({ command, words }: Source, reply: unknown): readonly string[] {
  if (command.name !== "spop") return words;
  return ["SREM", words[1] ?? "", ...((reply instanceof SetReply ? reply.members : [reply]) as string[])];
}
