// The cursors of mongosh.
import { asDocument, listBatch, parseDocument, toBytes, type Document } from "../protocol/bson.ts";
import { refuseExtras } from "./arguments.ts";

/** Runs a command in one database. @throws for an error of the server. */
export type Run = (command: Document) => Document;

/** A query that runs when its first document is needed. */
export class Cursor {
  readonly #run: Run;
  #command: Document;
  #documents: Document[] | undefined;

  constructor(run: Run, command: Document) {
    this.#run = run;
    this.#command = command;
  }

  readonly sort = refuseExtras("sort", (sort: Document) => this.#set({ sort }));
  readonly limit = refuseExtras("limit", (limit: number) => this.#set({ limit }));
  readonly skip = refuseExtras("skip", (skip: number) => this.#set({ skip }));
  readonly projection = refuseExtras("projection", (projection: Document) => this.#set({ projection }));
  readonly pretty = refuseExtras("pretty", () => this);
  readonly hasNext = refuseExtras("hasNext", () => this.#load().length > 0);
  readonly next = refuseExtras("next", () => this.#load().shift() ?? null);
  readonly count = refuseExtras("count", () => readCursor(this.#run, this.#command).length);
  readonly toArray = refuseExtras("toArray", () => this.#load().splice(0));
  readonly [Symbol.iterator] = (): Iterator<Document> => this.toArray().values();

  /** It ends at the first document for which the function returns `false`. */
  readonly forEach = refuseExtras("forEach", (visit: (document: Document) => unknown): void => {
    const documents = this.#load();
    const last = documents.findIndex((document) => visit(document) === false);
    documents.splice(0, last < 0 ? documents.length : last + 1);
  });

  /** Scripts use the result as a list, or call its `toArray`. */
  readonly map = refuseExtras("map", (change: (document: Document) => unknown): unknown[] => {
    const results = this.toArray().map((document) => change(document));
    return Object.defineProperty(results, "toArray", { value: () => results });
  });

  #set(options: Document): this {
    if (this.#documents !== undefined)
      throw new Error(`${Object.keys(options).join()}() cannot be called after the cursor has been read`);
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
