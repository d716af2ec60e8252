import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Answer } from "../../src/model/answers.ts";
import { inferUsualAnswers } from "../../src/model/calm-load.ts";
import { inferWriters, withAcceptedLeader, withDeclaredWriters } from "../../src/model/writers.ts";

const SECOND = 1_000_000;

/**
 * One text for each node, with one letter for each second. `+` is acknowledged alone, `-` is refused, `x` gets a conflict, `t` times out, a digit is
 * acknowledged after a call to that node, `q` after calls to all others, and a blank is no request.
 */
function answer(...texts: string[]): Answer[] {
  const nodes = texts.map((_, i) => `n${i + 1}`);
  const all = texts.flatMap((text, i) =>
    text.split("").flatMap((letter, second) => {
      const node = nodes[i]!;
      const isServed = !"-xt".includes(letter);
      const called = letter === "q" ? nodes.filter((own) => own !== node) : /\d/.test(letter) ? [`n${letter}`] : [];
      const time = second * SECOND + i * 1_000;
      const write = { step: "POST /", isWrite: true, isProbe: false, record: 1, asked: node, server: node };
      const outcome = {
        isServed,
        isAcknowledged: isServed,
        text: letter === "t" ? "timeout after 2s" : letter,
        called,
        consulted: called.slice(0, 1),
      };
      return letter === " " ? [] : { ...write, ...outcome, begunAt: time, time };
    }),
  );
  return all.sort((a, b) => a.time - b.time);
}

const infer = (texts: string[], signs = {}) => inferWriters(answer(...texts), signs).writers.value ?? "unknown";

describe("the writers of a group", () => {
  it.each([
    ["standbys that refuse", ["++++++++", "--------", "--------"], "one"],
    ["standbys that forward", ["++++++++", "11111111", "11111111"], "one"],
    ["standbys that forward to a leader with a quorum", ["qqqqqqqq", "11111111", "11111111"], "one"],
    ["a leadership that rotates", ["++----++----", "--++----++--", "----++----++"], "one"],
    ["two leaders at the start", ["++++++++", "++------", "--------"], "one"],
    ["two leaders beside a standby", ["++++++++", "++++++++", "--------"], "one"],
    ["owners that refuse other keys", ["+-++-+-++-++", "-+--+-++-++-", "++-+--++-+-+"], "per-key"],
    ["owners that forward other keys", ["+23+23+23+23", "1+31+31+31+3", "12+12+12+12+"], "per-key"],
    ["equals", ["++++++++", "++++++++", "++++++++"], "all"],
    ["equals whose gossip meets a write", ["+++++2++", "++++++1+", "+++++++1"], "all"],
    ["equals with a quorum", ["qqqqqqqq", "qqqqqqqq", "qqqqqqqq"], "all"],
    ["two equals that wait for each other", ["22222222", "11111111"], "all"],
    ["equals that start late", ["++++++++", "--++++++", "---+++++"], "all"],
    ["one node that clients ask", ["++++++++", "        "], "unknown"],
    ["equals that are overloaded", ["+ttttttttttt+", "ttttttttttttt"], "unknown"],
    ["overloaded equals with a lucky write each", ["+tttttttt+ttt", "tttttttttttt+"], "unknown"],
    ["standbys that hang", ["++++++++", "tttttttt"], "one"],
    ["a leader with many conflicts", ["+xxx+xxx+xxx+", "-------------"], "one"],
    ["no acknowledgement", ["--------", "--------"], "unknown"],
  ])("are known for %s", (_, texts, writers) => {
    expect(infer(texts)).toBe(writers);
  });

  it("are unknown if all acknowledge alone, although one node seems to lead", () => {
    const equals = ["++++++++", "++++++++", "++++++++"];
    expect(infer(equals, { hub: "n1" })).toBe("unknown");
    expect(infer(equals, { claimant: "n1" })).toBe("unknown");
  });

  it("follow the role of a leader where the answers allow it", () => {
    expect(infer(["22222222", "11111111"], { claimant: "n2" })).toBe("one");
    expect(infer(["++++++++", "        "], { claimant: "n1" })).toBe("one");
  });

  it("stay one if a second bug gives further nodes a term without faults", async () => {
    const term = fc
      .tuple(fc.nat(9), fc.integer({ min: 1, max: 10 }))
      .map(([from, length]) => ("-".repeat(from) + "+".repeat(length)).padEnd(10, "-").slice(0, 10));
    await fc.assert(
      fc.property(term, fc.array(term, { minLength: 1, maxLength: 3 }), (first, rivals) => {
        expect(infer([first, ...rivals, "-".repeat(10)])).toBe("one");
      }),
    );
  });

  it("are what is declared, or else accepted, or else measured", () => {
    const measured = inferWriters(answer("++++", "++++"), {});
    const accepted = withAcceptedLeader(measured);
    expect(accepted.writers).toMatchObject({ source: "accepted", value: "one" });
    expect(withDeclaredWriters(accepted, "per-key").writers).toMatchObject({ source: "declared", value: "per-key" });
    expect(withDeclaredWriters(measured, undefined).writers).toMatchObject({ source: "measured", value: "all" });
  });
});

it("takes an error that recurs for usual, but not one of the first election", () => {
  expect(inferUsualAnswers(answer("+x+x++")).errors).toEqual(["x"]);
  expect(inferUsualAnswers(answer("+--+++")).errors).toEqual([]);
});
