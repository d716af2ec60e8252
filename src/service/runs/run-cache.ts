// What further runs have shown, so that no distinct simulation is made twice.
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { Catalog } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";

/** Values that are kept for each subject. A search has a few variants of one scenario. */
const VALUES_MAX = 32;

/** By the catalog, which has the programs that are no files. */
const stores = new WeakMap<Catalog, Store>();

interface Store {
  readonly values: WeakMap<object, Map<string, unknown>>;
  /** Records are large, so only one run keeps them. */
  recorded?: { readonly key: string; readonly run: FinishedRun } | undefined;
}

export interface RunCacheOptions {
  readonly catalog: Catalog;
  /** The hashes of the programs' files are part of each key, since a file may change while the process lives. */
  readonly files: RunResult["files"];
  /** What a run gives after this has aborted is not kept. */
  readonly signal: AbortSignal | undefined;
}

/** All caches of one catalog share their content. One without files shares nothing, since no hash shows a change of its programs. */
export class RunCache {
  readonly #store: Store;
  readonly #files: string;
  readonly #signal: AbortSignal | undefined;

  constructor({ catalog, files, signal }: RunCacheOptions) {
    const isShared = files !== undefined;
    this.#store = (isShared ? stores.get(catalog) : undefined) ?? { values: new WeakMap() };
    if (isShared) stores.set(catalog, this.#store);
    this.#files = JSON.stringify(files);
    this.#signal = signal;
  }

  /** @param subject  What was taken from the run. It decides the type of the value. */
  async get<Value>(subject: object, name: string, create: () => Promise<Value>): Promise<Value> {
    const key = `${this.#files} ${name}`;
    const values = this.#store.values.get(subject);
    if (values?.has(key) === true) return values.get(key) as Value;
    const value = await create();
    this.set(subject, name, value);
    return value;
  }

  /** The value, if it is known. */
  peek(subject: object, name: string): unknown {
    return this.#store.values.get(subject)?.get(`${this.#files} ${name}`);
  }

  set(subject: object, name: string, value: unknown): void {
    if (this.#signal?.aborted === true) return;
    const values = this.#store.values.get(subject) ?? new Map<string, unknown>();
    this.#store.values.set(subject, values.set(`${this.#files} ${name}`, value));
    if (values.size > VALUES_MAX) values.delete(values.keys().next().value as string);
  }

  /** As {@link get}, for values that are so large that only the last is kept. */
  getLatest<Value>(subject: object, name: string, create: () => Promise<Value>): Promise<Value> {
    return this.get(subject, name, () => {
      this.#store.values.delete(subject);
      return create();
    });
  }

  /** Keeps a run with its records, in place of the one before. */
  keepRecorded(name: string, run: FinishedRun): void {
    if (this.#signal?.aborted !== true) this.#store.recorded = { key: `${this.#files} ${name}`, run };
  }

  /** The run with records of this name, if it is the one that is kept. No run is kept afterwards. */
  takeRecorded(name: string): FinishedRun | undefined {
    const { recorded } = this.#store;
    this.#store.recorded = undefined;
    return recorded?.key === `${this.#files} ${name}` ? recorded.run : undefined;
  }
}
