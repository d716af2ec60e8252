import { lookup } from "node:dns";
import type { LookupFunction } from "node:net";

/**
 * Lookups under way at once. Where no name server answers, each holds one of Node.js's four threads for many seconds, and files are
 * written and synced on the same threads.
 */
const LOOKUPS_MAX = 2;
/** Time after which a name's last known addresses are tried while its lookup goes on. */
const PATIENCE_MS = 500;

type Answer = Parameters<Parameters<LookupFunction>[2]>;

interface HostName {
  readonly options: Parameters<LookupFunction>[1];
  waiting: Parameters<LookupFunction>[2][];
  isUnderWay: boolean;
  /** The last answer that had addresses. */
  known?: Answer;
}

/** Finds the addresses of hosts for each new connection, also while no name server answers. */
export class TcpNames {
  readonly #find: LookupFunction;
  readonly #names = new Map<string, HostName>();
  #underWay = 0;

  constructor(find: LookupFunction = lookup) {
    this.#find = find;
  }

  /** For the option `lookup` of `net.connect`. */
  readonly lookup: LookupFunction = (hostname, options, callback) => {
    const name = this.#names.get(hostname) ?? { options, waiting: [], isUnderWay: false };
    this.#names.set(hostname, name);
    name.waiting.push(callback);
    this.#next();
    if (name.known === undefined) return;
    setTimeout(() => {
      if (name.waiting.includes(callback) && name.known !== undefined) answer(name, name.known);
    }, PATIENCE_MS).unref();
  };

  /** Begins what may begin. */
  #next(): void {
    for (const [hostname, name] of this.#names) {
      if (this.#underWay >= LOOKUPS_MAX) return;
      if (name.isUnderWay || name.waiting.length === 0) continue;
      name.isUnderWay = true;
      this.#underWay++;
      // A name moves to the end when its lookup begins, so that others get their turn.
      this.#names.delete(hostname);
      this.#names.set(hostname, name);
      this.#find(hostname, name.options, (...found) => {
        name.isUnderWay = false;
        this.#underWay--;
        if (found[0] === null) name.known = found;
        answer(name, name.known ?? found);
        this.#next();
      });
    }
  }
}

function answer(name: HostName, found: Answer): void {
  const { waiting } = name;
  name.waiting = [];
  for (const callback of waiting) callback(...found);
}
