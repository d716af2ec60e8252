/** `groups` are the consumer groups of a stream, whose changes `WATCH` does not see. */
export type ChangedPart = "value" | "groups";

/** Receives the undo function of each change, before the change. The default part is `value`. */
export type Track = (undo: () => unknown, part?: ChangedPart) => void;

export abstract class Collection {
  protected readonly track: Track;

  constructor(track: Track) {
    this.track = track;
  }

  abstract readonly size: number;
  /** True if the collection is empty and its key must be deleted. An empty stream remains. */
  get isOver(): boolean {
    return this.size === 0;
  }
  /** Copies the value for another key. */
  abstract copy(track: Track): Collection;
}

/** A Redis hash, in insertion order. */
export class HashValue extends Collection {
  readonly #fields: Map<string, string>;

  constructor(track: Track, fields?: ReadonlyMap<string, string>) {
    super(track);
    this.#fields = new Map(fields);
  }
  get size(): number {
    return this.#fields.size;
  }
  get fields(): ReadonlyMap<string, string> {
    return this.#fields;
  }
  get(field: string): string | undefined {
    return this.#fields.get(field);
  }
  /** @returns whether the field is new. */
  set(field: string, value: string): boolean {
    const old = this.#fields.get(field);
    this.track(() => {
      if (old === undefined) this.#fields.delete(field);
      else this.#fields.set(field, old);
    });
    this.#fields.set(field, value);
    return old === undefined;
  }
  delete(field: string): boolean {
    const old = this.#fields.get(field);
    if (old === undefined) return false;
    this.track(() => this.#fields.set(field, old));
    return this.#fields.delete(field);
  }
  copy(track: Track): HashValue {
    return new HashValue(track, this.#fields);
  }
}

/** A Redis list. */
export class ListValue extends Collection {
  #elements: string[];

  constructor(track: Track, elements: readonly string[] = []) {
    super(track);
    this.#elements = [...elements];
  }
  get size(): number {
    return this.#elements.length;
  }
  get elements(): readonly string[] {
    return this.#elements;
  }
  push(end: "left" | "right", element: string): void {
    const elements = this.#elements;
    if (end === "left") {
      this.track(() => this.#elements.shift());
      elements.unshift(element);
    } else {
      this.track(() => this.#elements.pop());
      elements.push(element);
    }
  }
  pop(end: "left" | "right"): string | undefined {
    const element = end === "left" ? this.#elements[0] : this.#elements.at(-1);
    if (element === undefined) return undefined;
    this.track(() => (end === "left" ? this.#elements.unshift(element) : this.#elements.push(element)));
    return end === "left" ? this.#elements.shift() : this.#elements.pop();
  }
  set(index: number, element: string): void {
    const old = this.#elements[index] as string;
    this.track(() => (this.#elements[index] = old));
    this.#elements[index] = element;
  }
  /** Replaces all elements, for changes in the middle of the list. */
  replace(elements: string[]): void {
    const old = this.#elements;
    this.track(() => (this.#elements = old));
    this.#elements = elements;
  }
  copy(track: Track): ListValue {
    return new ListValue(track, this.#elements);
  }
}

/** Size limit of an intset, which Redis keeps sorted. */
const INTEGERS_MAX = 512;
const INTEGER = /^(?:0|-?[1-9][0-9]{0,18})$/;

/** A Redis set. */
export class SetValue extends Collection {
  readonly #members: Set<string>;
  /** True while Redis would store it as integers, which ends with the first other value. */
  #isIntegers = true;

  constructor(track: Track, members: Iterable<string> = []) {
    super(track);
    this.#members = new Set();
    for (const member of members) this.#put(member);
  }
  get size(): number {
    return this.#members.size;
  }
  get isIntegers(): boolean {
    return this.#isIntegers;
  }
  has(member: string): boolean {
    return this.#members.has(member);
  }
  /** An intset in numeric order; otherwise in insertion order. */
  get members(): readonly string[] {
    const members = [...this.#members];
    return this.#isIntegers ? members.sort((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1)) : members;
  }
  add(member: string): boolean {
    if (this.#members.has(member)) return false;
    this.track(() => this.#members.delete(member));
    this.#put(member);
    return true;
  }
  delete(member: string): boolean {
    if (!this.#members.has(member)) return false;
    this.track(() => this.#members.add(member));
    return this.#members.delete(member);
  }
  copy(track: Track): SetValue {
    return new SetValue(track, this.#members);
  }
  #put(member: string): void {
    this.#members.add(member);
    this.#isIntegers &&= INTEGER.test(member) && this.#members.size <= INTEGERS_MAX;
  }
}
