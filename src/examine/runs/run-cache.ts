// What further runs have shown, so that a process makes none of them twice for the same answer.
import { isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import type { FinishedRun } from "../../lab/run/run-once.ts";
import type { Catalog } from "../../lab/scenario/model.ts";
import type { RunResult } from "../../results/result.ts";

/** Values that are kept for each subject. A search has a few variants of one scenario. */
const VALUES_MAX = 32;

/** By the catalog, which has the programs that are no files. */
const stores = new WeakMap<Catalog, Store>();

type Values = Map<string, unknown>;

/** What was taken from a run. It decides the type of the value. With `sharedAs`, other processes can receive that. */
type Subject = object & { readonly sharedAs?: string };

interface Store {
  readonly values: WeakMap<object, Values>;
  /** By `sharedAs`. */
  readonly shared: Map<string, Values>;
  /** By the hashes of the files. Each receives the shared values of those files whenever one is added. */
  readonly keepers: Map<string, (sharedRuns: string) => void>;
  /** Records are large, so only one run keeps them. */
  recorded?: { readonly key: string; readonly run: FinishedRun } | undefined;
}

export interface RunCacheOptions {
  readonly catalog: Catalog;
  /** The hashes of the programs' files are part of each key, since a file may change while the process lives. */
  readonly files: RunResult["files"];
  /** What a run gives after this has aborted is not kept. */
  readonly signal: AbortSignal | undefined;
  /** Called before a shared run is made for files that nobody watches yet. It may import that run's value. */
  readonly onFirstMiss?: (() => Promise<void>) | undefined;
}

/** All caches of one catalog share their content. One without files shares nothing, since no hash shows a change of its programs. */
export class RunCache {
  readonly #store: Store;
  readonly #files: string;
  readonly #signal: AbortSignal | undefined;
  readonly #onFirstMiss: RunCacheOptions["onFirstMiss"];

  constructor({ catalog, files, signal, onFirstMiss }: RunCacheOptions) {
    const isShared = files !== undefined;
    this.#store = (isShared ? stores.get(catalog) : undefined) ?? createStore();
    if (isShared) stores.set(catalog, this.#store);
    this.#files = JSON.stringify(files);
    this.#signal = signal;
    this.#onFirstMiss = onFirstMiss;
  }

  async get<Value>(subject: Subject, name: string, create: () => Promise<Value>): Promise<Value> {
    const key = `${this.#files} ${name}`;
    const values = this.#findValues(subject);
    const isUnwatched = subject.sharedAs !== undefined && !this.#store.keepers.has(this.#files);
    if (isUnwatched && !values.has(key)) await this.#onFirstMiss?.();
    if (values.has(key)) return values.get(key) as Value;
    const value = await create();
    this.set(subject, name, value);
    return value;
  }

  /** The value, if it is known. */
  peek(subject: Subject, name: string): unknown {
    return this.#findValues(subject).get(`${this.#files} ${name}`);
  }

  set(subject: Subject, name: string, value: unknown): void {
    if (this.#signal?.aborted === true) return;
    keep(this.#findValues(subject), `${this.#files} ${name}`, value);
    if (subject.sharedAs === undefined) return;
    // A run that could not be made may succeed on a less busy machine.
    const isLasting = ([, key, own]: SharedEntry): boolean =>
      key.startsWith(`${this.#files} `) && (Object(own) as { problem?: string }).problem === undefined;
    this.#store.keepers.get(this.#files)?.(encode(listShared(this.#store).filter(isLasting)));
  }

  #findValues(subject: Subject): Values {
    const { values, shared } = this.#store;
    if (subject.sharedAs !== undefined) return shared.getOrInsertComputed(subject.sharedAs, (): Values => new Map());
    const own = values.get(subject) ?? new Map<string, unknown>();
    values.set(subject, own);
    return own;
  }

  /** As {@link get}, for values that are so large that only the last is kept. */
  getLatest<Value>(subject: Subject, name: string, create: () => Promise<Value>): Promise<Value> {
    return this.get(subject, name, () => {
      this.#findValues(subject).clear();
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

function createStore(): Store {
  return { values: new WeakMap(), shared: new Map(), keepers: new Map() };
}

function keep(values: Values, key: string, value: unknown): void {
  values.set(key, value);
  if (values.size > VALUES_MAX) values.delete(values.keys().next().value as string);
}

type SharedEntry = readonly [subject: string, key: string, value: unknown];

/** What the runs without faults have shown to this process, as a text for the other processes of the same command. */
export function exportSharedRuns(catalog: Catalog): string {
  return encode(listShared(stores.get(catalog)));
}

/** @param write  Receives what the runs of these files have shown, whenever that grows. {@link importSharedRuns} takes its text. */
export function watchSharedRuns(catalog: Catalog, files: RunResult["files"], write: (text: string) => void): void {
  stores.getOrInsertComputed(catalog, createStore).keepers.set(JSON.stringify(files), write);
}

function listShared(store: Store | undefined): SharedEntry[] {
  return [...(store?.shared ?? [])].flatMap(([subject, values]) =>
    [...values].map(([key, value]): SharedEntry => [subject, key, value]),
  );
}

function encode(entries: readonly SharedEntry[]): string {
  return serialize(entries.filter(survivesCopy)).toString("base64");
}

/** @param text  From {@link exportSharedRuns}. Its keys have the scenarios and the hashes of their files. */
export function importSharedRuns(catalog: Catalog, text: string): void {
  const store = stores.getOrInsertComputed(catalog, createStore);
  for (const [subject, key, value] of deserialize(Buffer.from(text, "base64")) as SharedEntry[]) {
    const values = store.shared.getOrInsertComputed(subject, (): Values => new Map());
    if (!values.has(key)) keep(values, key, value);
  }
}

export function forgetRuns(catalog: Catalog): void {
  stores.delete(catalog);
}

/** An instance of a class would arrive without its methods. The receiver then makes the run itself. */
function survivesCopy(entry: SharedEntry): boolean {
  try {
    return isDeepStrictEqual(deserialize(serialize(entry)), entry);
  } catch {
    return false;
  }
}
