import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ChangeCounter } from "../../../src/sim/disk/power-loss/change-counter.ts";
import { chooseFailedPages } from "../../../src/sim/disk/power-loss/failed-sync.ts";
import { SimFile, type Mutation } from "../../../src/sim/disk/sim-file.ts";
import { Rng, type RngStream } from "../../../src/sim/kernel/rng.ts";

/** Each byte of the model stands for so many equal ones, so that four make a page. */
const CELL = 1_024;
const pageOf = (cell: number): number => Math.floor(cell / 4);
const expand = (cells: Uint8Array): Uint8Array => Buffer.concat([...cells].map((cell) => Buffer.alloc(CELL, cell)));
const sample = (bytes: Uint8Array): number[] =>
  Array.from({ length: bytes.length / CELL }, (_, cell) => bytes[cell * CELL] as number);

/** The same file as two lists of bytes and every change between them, kept one by one. */
class Model {
  durable: number[] = [];
  cache: number[] = [];
  #unsynced: Mutation[] = [];
  /** By offset, the bytes that a failed sync has left in the cache. */
  readonly #abandoned = new Map<number, number>();
  #synced = 0;

  get version(): number {
    return this.#synced + this.#unsynced.length;
  }
  change(mutation: Mutation): void {
    this.cache = changed(this.cache, mutation);
    this.#unsynced.push(mutation);
  }
  sync(version: number): void {
    for (const mutation of this.#take(version)) this.#reach(mutation);
  }
  failSync(version: number, random: RngStream): void {
    const covered = this.#take(version);
    const placed = covered.map((mutation) => ({ offset: 0, bytes: new Uint8Array(), ...mutation }));
    const failed = chooseFailedPages(
      placed.map(({ offset, bytes }) => [offset * CELL, (offset + bytes.length) * CELL]),
      random,
    );
    for (const mutation of placed) {
      if (mutation.kind !== "append") this.#reach(mutation);
      for (const [index, byte] of mutation.bytes.entries()) {
        const offset = mutation.offset + index;
        if (!failed.has(pageOf(offset))) this.#reach({ kind: "append", offset, bytes: Uint8Array.of(byte) });
        else {
          this.#abandoned.set(offset, byte);
          while (this.durable.length <= offset) this.durable.push(0);
        }
      }
    }
  }
  flip(byte: number, bit: number): void {
    for (const bytes of [this.durable, this.cache])
      if (byte < bytes.length) bytes[byte] = (bytes[byte] as number) ^ (1 << bit);
  }
  powerLoss(random: RngStream): void {
    if (this.#unsynced.length + this.#abandoned.size === 0) return;
    const survivors = this.#unsynced.slice(0, random.integer(0, this.#unsynced.length));
    for (const mutation of survivors) this.#reach(mutation);
    this.#synced += this.#unsynced.length;
    this.#unsynced = [];
    this.#abandoned.clear();
    this.cache = [...this.durable];
  }

  #take(version: number): Mutation[] {
    const covered = this.#unsynced.splice(0, Math.max(0, version - this.#synced));
    this.#synced += covered.length;
    return covered;
  }
  #reach(mutation: Mutation): void {
    const first = mutation.kind === "append" ? mutation.offset : mutation.length;
    const last = mutation.kind === "append" ? first + mutation.bytes.length - 1 : Infinity;
    for (const [offset, byte] of this.#abandoned) {
      if (pageOf(offset) < pageOf(first) || pageOf(offset) > pageOf(last)) continue;
      this.durable[offset] = byte;
      this.#abandoned.delete(offset);
    }
    this.durable = changed(this.durable, mutation);
  }
}

function changed(bytes: readonly number[], mutation: Mutation): number[] {
  if (mutation.kind === "truncate") return bytes.slice(0, mutation.length);
  const zeros = new Array<number>(Math.max(0, mutation.offset - bytes.length)).fill(0);
  const before = [...bytes.slice(0, mutation.offset), ...zeros];
  return [...before, ...mutation.bytes, ...bytes.slice(before.length + mutation.bytes.length)];
}

const content = fc.uint8Array({ minLength: 1, maxLength: 3 });
const step = fc.oneof(
  { weight: 6, arbitrary: fc.record({ does: fc.constant("append" as const), content }) },
  { weight: 1, arbitrary: fc.record({ does: fc.constant("write" as const), content }) },
  {
    weight: 1,
    arbitrary: fc.record({ does: fc.constant("truncate" as const), share: fc.double({ min: 0, max: 1, noNaN: true }) }),
  },
  { weight: 4, arbitrary: fc.record({ does: fc.constant("sync" as const), late: fc.nat(2) }) },
  { weight: 1, arbitrary: fc.record({ does: fc.constant("fail" as const), late: fc.nat(2) }) },
  { weight: 1, arbitrary: fc.record({ does: fc.constant("flip" as const), byte: fc.nat(8), bit: fc.nat(7) }) },
  { weight: 1, arbitrary: fc.record({ does: fc.constant("power loss" as const) }) },
);

describe("a simulated file", () => {
  it("shows and keeps what one does that remembers every change by itself, whatever is done", async () => {
    const ways = new Set<string>();
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const file = new SimFile(new ChangeCounter(() => 0));
        const model = new Model();
        const random = new Rng("file").stream("a");
        const twin = new Rng("file").stream("a");
        for (const one of steps) {
          ways.add(one.does);
          if (one.does === "append") {
            model.change({ kind: "append", offset: file.size / CELL, bytes: one.content });
            file.append(expand(one.content));
          } else if (one.does === "write") {
            if (file.size > 0) model.change({ kind: "truncate", length: 0 });
            model.change({ kind: "append", offset: 0, bytes: one.content });
            file.write(expand(one.content));
          } else if (one.does === "truncate") {
            const length = Math.floor((one.share * file.size) / CELL);
            model.change({ kind: "truncate", length });
            file.truncate(length * CELL);
          } else if (one.does === "sync") {
            // A sync covers what was there when it was issued.
            const version = file.version - one.late;
            model.sync(version);
            file.makeDurable(version);
          } else if (one.does === "fail") {
            const version = file.version - one.late;
            model.failSync(version, twin);
            file.failSync(version, "somebody", random);
          } else if (one.does === "flip") {
            model.flip(one.byte, one.bit);
            file.flip(one.byte * CELL, one.bit);
          } else {
            model.powerLoss(twin);
            file.powerLoss((unsynced) => unsynced.slice(0, random.integer(0, unsynced.length)));
          }
          expect([sample(file.read()), sample(file.readDurable()), file.version]).toEqual([
            model.cache,
            model.durable,
            model.version,
          ]);
        }
      }),
      { seed: 1, numRuns: 2_000 },
    );
    expect(ways.size).toBe(7);
  });

  it("owns its bytes: who appended them may use the memory again", () => {
    const file = new SimFile(new ChangeCounter(() => 0));
    const mine = Uint8Array.of(1, 2);
    file.append(mine);
    file.write(mine);
    file.append(mine);
    mine.fill(9);
    file.makeDurable(file.version);
    expect([...file.readDurable()]).toEqual([1, 2, 1, 2]);
  });
});
