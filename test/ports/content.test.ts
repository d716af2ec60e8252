import { describe, expect, it } from "vitest";
import { readContent } from "../../src/ports/content.ts";

class Entry {
  readonly term = 1;
  readonly command = "set x 1";
  #describe() {
    return this.command;
  }
  toString() {
    return this.#describe();
  }
}
class Hidden {
  readonly shown = 1;
  readonly #value: number;
  constructor(value: number) {
    this.#value = value;
  }
  get value() {
    return this.#value;
  }
}
class Serialized extends Hidden {
  toJSON() {
    return { value: this.value };
  }
}
const { Instant } = Reflect.get(globalThis, "Temporal") as { Instant: new (nanoseconds: bigint) => object };
const LONG = "x".repeat(5_000);
const withGetter = (value: number) => ({
  get value() {
    return value;
  },
});
const withCycle = (value: number) => {
  const own: Record<string, unknown> = { value };
  return Object.assign(own, { own });
};
const textOf = (value: unknown) => (readContent(value) as { text: string }).text;

describe("the content of a value", () => {
  it.each([
    ["an instance and its copy", new Entry(), { command: "set x 1", term: 1 }],
    ["a Buffer and a Uint8Array", Buffer.from([0, 255]), new Uint8Array([0, 255])],
    ["a null prototype", Object.assign(Object.create(null) as object, { a: 1 }), { a: 1 }],
    ["a field that is undefined", { a: 1, b: undefined }, { a: 1 }],
    ["both zeros", [-0], [0]],
    ["errors of different lines", new Error("lost"), (() => new Error("lost"))()],
    ["sets in another order", new Set([1, 2]), new Set([2, 1])],
    ["a proxy and its target", new Proxy({ a: 1 }, {}), { a: 1 }],
    ["cycles", withCycle(1), withCycle(1)],
  ])("is equal for %s", (_, first, second) => {
    expect(textOf(first)).toBeTypeOf("string");
    expect(textOf(first)).toBe(textOf(second));
  });

  it.each([
    ["the last bytes of Buffers", Buffer.from(`${LONG}1`), Buffer.from(`${LONG}2`)],
    ["a text and its number", "1", 1],
    ["a text and its bytes", "ab", Buffer.from("ab")],
    ["getters", withGetter(1), withGetter(2)],
    ["instants", new Instant(1n), new Instant(2n)],
    ["proxies", new Proxy({ a: 1 }, { get: () => 2 }), new Proxy({ a: 1 }, { get: () => 3 })],
    ["private fields that toJSON shows", new Serialized(1), new Serialized(2)],
    ["the values of maps", new Map([["a", 1]]), new Map([["a", 2]])],
    ["a key with a comma", { "a: 1, b": 2 }, { a: 1, b: 2 }],
    ["the messages of errors", new Error("lost"), new Error("found")],
    ["cycles", withCycle(1), withCycle(2)],
  ])("differs for %s", (_, first, second) => {
    expect(textOf(first)).toBeTypeOf("string");
    expect(textOf(first)).not.toBe(textOf(second));
  });

  it.each([
    ["a private field", { entry: new Hidden(1) }, "instance of Hidden"],
    ["a Blob", new Blob(["a"]), "instance of Blob"],
    ["a promise", Promise.resolve(1), "instance of Promise"],
    ["a function", [() => 1], "a function"],
    ["a getter that throws", new Proxy({}, { ownKeys: () => expect.unreachable() }), "throws"],
  ])("cannot be read with %s", (_, value, words) => {
    expect(readContent(value)).toEqual({ problem: expect.stringContaining(words) as string });
  });

  it("has a bounded length", () => {
    expect(textOf({ document: LONG.repeat(100) }).length).toBeLessThan(300);
  });
});
