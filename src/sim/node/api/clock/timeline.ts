/** A mark or a measure of one process. */
export interface Entry {
  readonly name: string;
  readonly entryType: "mark" | "measure";
  /** Ms since the process began. */
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

/** Marks and measures of one process, by time. */
export class Timeline {
  /** Called for each added entry. */
  onEntry: (entry: Entry) => void = () => undefined;
  #entries: readonly Entry[];

  constructor(entries: readonly Entry[] = []) {
    this.#entries = entries;
  }

  /** @param like  Node's class of such entries. */
  add(like: { readonly prototype: object }, entry: Entry): Entry {
    const added = createEntry(like, entry);
    const place = this.#entries.findLastIndex(({ startTime }) => startTime <= entry.startTime) + 1;
    this.#entries = this.#entries.toSpliced(place, 0, added);
    this.onEntry(added);
    return added;
  }

  /** Time of the latest mark of this name. */
  timeOf(name: string): number | undefined {
    return this.find({ name, type: "mark" }).at(-1)?.startTime;
  }

  find({ name, type }: { readonly name?: unknown; readonly type?: unknown }): Entry[] {
    return this.#entries.filter(
      (entry) => (name === undefined || entry.name === name) && (type === undefined || entry.entryType === type),
    );
  }

  /** Creates the `PerformanceObserverEntryList` for observers. */
  asList(): object {
    return {
      getEntries: () => this.find({}),
      getEntriesByName: (name: unknown, type?: unknown) => this.find({ name, type }),
      getEntriesByType: (type: unknown) => this.find({ type }),
    };
  }

  /** @param name  Default: all entries of the type. */
  clear(type: Entry["entryType"], name?: string): void {
    const isCleared = (entry: Entry): boolean =>
      entry.entryType === type && (name === undefined || entry.name === name);
    this.#entries = this.#entries.filter((entry) => !isCleared(entry));
  }
}

/** An object of Node's class, made without its constructor, which would add it to the real process's list. */
export function createEntry(like: { readonly prototype: object }, entry: Entry): Entry {
  const made = Object.create(like.prototype, {
    ...Object.fromEntries(
      Object.entries(entry).map(([key, value]) => [key, { value: value as unknown, enumerable: true }]),
    ),
    toJSON: { value: () => ({ ...entry }) },
  }) as Entry;
  return made;
}
