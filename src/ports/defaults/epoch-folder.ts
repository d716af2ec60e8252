import { constants } from "node:fs";
import { access, link, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { assert, FaultlineError } from "../errors.ts";
import { OptionChecks } from "../option-checks.ts";
import { syncFolder } from "./sync-folder.ts";
import { warnOnce } from "./warn.ts";

/** Fencing tokens are signed 64-bit integers, and an epoch takes 2^32 of them. */
const EPOCH_MAX = 2_147_483_646;
const SERVER = /^\S{1,256}\n$/;

/**
 * Numbers the lives of a lock's server, in agreement with all processes that use the same folder. Use it as the
 * `epochOf` of a lock that several processes of one machine take.
 *
 * Epoch N is the file `N`, which holds the server's id. A process reads all earlier files, and then creates the next
 * one atomically with `link`. If another process was faster, it reads again. So each server has exactly one number.
 *
 * @remarks Processes on several machines need a shared store instead, such as a `SqlEpochBook`. Without any epochs, the
 * tokens of a lock grow only as long as its server keeps its data.
 * @example
 * const epochs = await EpochFolder.open("/var/lib/pos/epochs");
 * const lock = new RedisLock({ redis, epochOf: (serverId) => epochs.epochOf(serverId) });
 */
export class EpochFolder {
  readonly #path: string;
  readonly #epochs = new Map<string, number>();
  #last = 0;
  #queue: Promise<unknown> = Promise.resolve();

  private constructor(path: string) {
    this.#path = path;
  }

  /**
   * Creates the folder if it is missing. Its parent must exist. If it cannot be written, it opens with a warning of the
   * process and gives the epochs that it has. Without any, it rejects with the error of Node.js.
   */
  static async open(path: string): Promise<EpochFolder> {
    const check = new OptionChecks("EpochFolder");
    check.required({ path }, ["path"]);
    check.type("path", path, "string");
    await mkdir(path, { recursive: true });
    const folder = new EpochFolder(path);
    try {
      await access(path, constants.W_OK);
    } catch (error) {
      if ((await folder.#read(1)) === undefined) throw error;
      warnOnce(new Error(`The folder of epochs "${path}" cannot enter a new server (${String(error)}).`));
    }
    await syncFolder(join(path, ".."));
    return folder;
  }

  /**
   * The epoch of a server, durable before it is given: 1 for the first, one more for each new one.
   *
   * @param serverId 1…256 units without white space: the replication id of a Redis.
   * @throws {FaultlineError} `EPOCH_FOLDER_DAMAGED` if a file holds no server's id. Errors of the file system pass through.
   */
  async epochOf(serverId: string): Promise<number> {
    assert(/^\S{1,256}$/.test(serverId), "a server id has 1…256 units and no white space", { serverId });
    const asked = this.#queue.then(() => this.#find(serverId));
    this.#queue = asked.catch(() => undefined);
    return asked;
  }

  async #find(serverId: string): Promise<number> {
    const known = this.#epochs.get(serverId);
    if (known !== undefined) return known;
    for (let epoch = this.#last + 1; epoch <= EPOCH_MAX; epoch++) {
      const server = (await this.#read(epoch)) ?? (await this.#enter(epoch, serverId));
      // The entry of another process may not be durable yet. A granted number must never come to mean another server.
      await syncFolder(this.#path);
      this.#epochs.set(server, epoch);
      this.#last = epoch;
      if (server === serverId) return epoch;
    }
    throw damaged(this.#path, "it is full");
  }

  async #read(epoch: number): Promise<string | undefined> {
    const file = this.#file(epoch);
    let text: string;
    try {
      text = await readFile(file, "utf8");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      throw error;
    }
    if (!SERVER.test(text)) throw damaged(file, `it holds "${text.slice(0, 80)}"`);
    return text.slice(0, -1);
  }

  /** Gives an epoch to a server. @returns whose it is now: another one's, when another process was faster. */
  async #enter(epoch: number, serverId: string): Promise<string> {
    const fresh = join(this.#path, `new-${process.getBuiltinModule("node:crypto").randomUUID()}`);
    try {
      await writeFile(fresh, `${serverId}\n`, { flag: "wx", flush: true });
      await link(fresh, this.#file(epoch));
      return serverId;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
      return (await this.#read(epoch)) as string;
    } finally {
      await rm(fresh, { force: true });
    }
  }

  #file(epoch: number): string {
    return join(this.#path, String(epoch));
  }
}

function damaged(file: string, why: string): FaultlineError {
  return new FaultlineError("EPOCH_FOLDER_DAMAGED", `"${file}" is damaged: ${why}. Expected the id of a lock server.`, {
    file,
  });
}
