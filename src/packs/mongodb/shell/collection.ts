// The methods of a collection and of a cursor in mongosh.
import { asDocument, asList, listBatch, parseDocument, toBytes, type Document } from "../protocol/bson.ts";

/** Runs a command in one database. @throws for an error of the server. */
export type Run = (command: Document) => Document;

type Methods = Readonly<Record<string, (...args: never[]) => unknown>>;

/** A query that runs when its first document is needed. */
export class Cursor {
  readonly #run: Run;
  #command: Document;
  #documents: Document[] | undefined;

  constructor(run: Run, command: Document) {
    this.#run = run;
    this.#command = command;
  }

  readonly sort = (sort: Document): this => this.#set({ sort });
  readonly limit = (limit: number): this => this.#set({ limit });
  readonly skip = (skip: number): this => this.#set({ skip });
  readonly projection = (projection: Document): this => this.#set({ projection });
  readonly pretty = (): this => this;
  readonly hasNext = (): boolean => this.#load().length > 0;
  readonly next = (): Document | null => this.#load().shift() ?? null;
  readonly count = (): number => this.#load().length;
  readonly toArray = (): Document[] => this.#load().splice(0);
  readonly forEach = (visit: (document: Document) => void): void => this.toArray().forEach(visit);
  readonly [Symbol.iterator] = (): Iterator<Document> => this.toArray().values();

  /** Scripts use the result as a list, or call its `toArray`. */
  readonly map = (change: (document: Document) => unknown): unknown[] => {
    const results = this.toArray().map(change);
    return Object.defineProperty(results, "toArray", { value: () => results });
  };

  #set(options: Document): this {
    this.#command = { ...this.#command, ...options };
    return this;
  }

  #load(): Document[] {
    return (this.#documents ??= readCursor(this.#run, this.#command).map((bytes) => parseDocument(bytes)));
  }
}

/** Runs a command that opens a cursor. @returns all its documents, still encoded. */
export function readCursor(run: Run, command: Document): string[] {
  const batches: Uint8Array[][] = [];
  for (let reply = run(command); ;) {
    batches.push(listBatch(reply));
    const { id, ns } = asDocument(reply["cursor"]);
    if (id === 0 || id === undefined) return batches.flat().map(toBytes);
    reply = run({ getMore: typeof id === "number" ? BigInt(id) : id, collection: String(ns).replace(/^[^.]*\./, "") });
  }
}

export function createCollection(run: Run, name: string, createId: () => unknown): Methods {
  const find = (filter: Document = {}, projection: Document = {}): Cursor =>
    new Cursor(run, { find: name, filter, projection });
  const count = (query: Document = {}): unknown => run({ count: name, query })["n"];
  const createIndexes = (keys: readonly Document[], options: Document = {}): string[] => {
    const indexes = keys.map((key) => ({ key, name: Object.entries(key).flat().join("_"), ...options }));
    run({ createIndexes: name, indexes });
    return indexes.map((index) => index.name);
  };
  const createIndex = (key: Document, options?: Document): unknown => createIndexes([key], options)[0];
  return {
    ...createWrites(run, name, createId),
    find,
    findOne: (filter?: Document, projection?: Document) => find(filter, projection).limit(1).next(),
    aggregate: (pipeline: unknown = []) =>
      new Cursor(run, { aggregate: name, pipeline: [pipeline].flat(), cursor: {} }),
    distinct: (key: string, query: Document = {}) => run({ distinct: name, key, query })["values"],
    count,
    countDocuments: count,
    estimatedDocumentCount: () => count(),
    createIndex,
    ensureIndex: createIndex,
    createIndexes,
    getIndexes: () => new Cursor(run, { listIndexes: name }).toArray(),
    dropIndex: (index: unknown) => run({ dropIndexes: name, index }),
    drop: () => run({ drop: name })["ok"] === 1,
    getName: () => name,
  };
}

function createWrites(run: Run, name: string, createId: () => unknown): Methods {
  const insert = (given: readonly Document[], options: Document = {}): unknown[] => {
    const documents = given.map((document) => ({ ...document, _id: document["_id"] ?? createId() }));
    // One command may have 16 MB.
    for (let at = 0; at < documents.length; at += 1_000)
      run({ insert: name, documents: documents.slice(at, at + 1_000), ...options });
    return documents.map(({ _id }) => _id);
  };
  const insertMany = (documents: readonly Document[] | Document, options?: Document): Document => ({
    acknowledged: true,
    insertedIds: Object.fromEntries(insert([documents].flat(), options).entries()),
  });
  const update =
    (multi: boolean) =>
    (q: Document, u: unknown, { writeConcern: _, ...options }: Document = {}): Document => {
      const { n, nModified, upserted } = run({ update: name, updates: [{ q, u, multi, ...options }] });
      const upsertedCount = asList(upserted).length;
      return { acknowledged: true, matchedCount: Number(n) - upsertedCount, modifiedCount: nModified, upsertedCount };
    };
  const remove =
    (limit: number) =>
    (q: Document): Document => ({
      acknowledged: true,
      deletedCount: run({ delete: name, deletes: [{ q, limit }] })["n"],
    });
  return {
    insertOne: (one: Document, options?: Document) => ({ acknowledged: true, insertedId: insert([one], options)[0] }),
    insertMany,
    insert: insertMany,
    update: update(false),
    updateOne: update(false),
    replaceOne: update(false),
    updateMany: update(true),
    deleteOne: remove(1),
    deleteMany: remove(0),
    remove: remove(0),
  };
}
