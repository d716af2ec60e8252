import { expect, it } from "vitest";
import { drawClusterInText } from "../../src/report/picture/cluster-text.ts";

const at = (time: number) => ({ time, record: time });
const between = (from: number, to: number) => ({ from: at(from), to: at(to) });
const step = (text: string, from: number, to: number) => ({
  ...at(to),
  text,
  marks: [{ type: "operation", node: "n1", text, tone: "read", ...between(from, to) } as const],
});

const lines = drawClusterInText({
  steps: [step("read: has 1", 2, 3), step("add 1", 1, 4), step("read: lacks 1", 8, 9)],
  lanes: [
    { node: "n1", bands: [{ text: "no power", tone: "stopped", ...between(5, 6) }] },
    { node: "n2", bands: [{ text: "paused", tone: "stopped", ...between(5, 7) }] },
  ],
  omitted: { nodes: 0, faults: 0 },
});

it("keeps the labels of overlapping operations whole", () => {
  expect(lines[0]?.match(/\[.*?\]/g)).toEqual(["[2 add 1]", "[1 read: has 1]", "[3 read: lacks 1]"]);
});

it("names every meaning of a gap", () => {
  expect(lines.at(-1)).toContain("gap no power or paused");
});
