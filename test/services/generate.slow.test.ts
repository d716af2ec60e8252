// The generator of services. `verdicts.real.test.ts` runs a sample of them.
import { parse } from "acorn";
import { describe, expect, it } from "vitest";
import { select } from "./filter.mjs";
import { createFiles } from "./folder.mjs";
import { CHOICES, EXTRAS, generate, INVALID_PAIRS, plant } from "./generate.mjs";
import { MISTAKES } from "./mistakes.mjs";

const first = generate("1");
const second = generate("2");

const describeSeed = ({ services, planted }: typeof first) => ({
  services: services.map(({ values, seriesNames }) => [...values, seriesNames]),
  planted: planted.map(({ name }) => name),
});

it("generates the same services for a seed, and others for another", () => {
  expect(describeSeed(generate("1"))).toEqual(describeSeed(first));
  expect(describeSeed(second).services).not.toEqual(describeSeed(first).services);
});

describe.each([
  { seed: 1, ...first },
  { seed: 2, ...second },
])("seed $seed", ({ services, planted }) => {
  it("has at least 40 services and 60 mistakes, of every kind", () => {
    expect(services.length).toBeGreaterThanOrEqual(40);
    expect(planted.length).toBeGreaterThanOrEqual(60);
    expect(new Set(planted.map(({ mistake }) => mistake))).toEqual(new Set(MISTAKES));
  });

  it("covers every pair of values of two choices, except the invalid ones", () => {
    const choices = Object.values(CHOICES);
    const pairs = choices.flatMap((values, index) => {
      const later = choices.slice(index + 1).flat();
      return values.flatMap((value) => later.map((other) => [value, other]));
    });
    const missing = pairs.filter(
      (pair) => !services.some(({ values }) => pair.every((value) => values.includes(value))),
    );
    expect(new Set(missing)).toEqual(new Set(INVALID_PAIRS));
  });

  it.each(Object.keys(EXTRAS))("gives the extra %s to several correct services, and to no mistake", (extra) => {
    expect(services.filter(({ has }) => has(extra)).length).toBeGreaterThan(4);
    expect(planted.filter(({ service }) => service.has(extra))).toEqual([]);
  });

  it("can write every mistake into each service that it fits", () => {
    for (const service of services) {
      const correct = createFiles(service);
      for (const mistake of MISTAKES.filter(({ fits }) => fits(service))) {
        const edited = Object.entries(createFiles(service, mistake)).filter(([name, text]) => text !== correct[name]);
        expect(edited, plant(service, mistake.name).name).not.toEqual([]);
        for (const [, text] of edited) parse(text, { ecmaVersion: "latest", sourceType: "module" });
      }
    }
  });

  it("writes each file that a service imports, and leaves no marker in it", () => {
    for (const service of services) {
      const files = createFiles(service);
      const text = Object.values(files).join("\n");
      expect(text).not.toMatch(/#if|#end/);
      expect(Object.keys(files)).toEqual(expect.arrayContaining(text.match(/(?<=\.\/)[\w-]+\.(mjs|sql)/g) ?? ["none"]));
    }
  });
});

describe("the filter", () => {
  it("keeps what meets every term", () => {
    const { services } = select(first, "leader,sql|redis,!second");
    const expected = first.services.filter(({ has }) => has("leader") && has("sql", "redis") && !has("second"));
    expect(services).toEqual(expected);
    expect(services.length).toBeGreaterThan(0);
  });

  it("takes only mistakes with our own components for misuses", () => {
    const { services, planted } = select(first, "misuse");
    expect(services).toEqual([]);
    expect(planted.length).toBeGreaterThan(20);
    expect(planted.filter(({ service }) => !service.has("components", "http-breaker"))).toEqual([]);
  });

  it("refuses an unknown word", () => {
    expect(() => select(first, "leader,!sqll")).toThrow('--filter has the unknown word "!sqll".');
  });
});
