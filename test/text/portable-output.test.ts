import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { placeOf, programFrames } from "../../src/lab/run/stack-frames.ts";
import { shellWord } from "../../src/results/replay-line.ts";
import { hashSource, hasSourceHash } from "../../src/data/source-hash.ts";
import { join } from "../../src/text/paths.ts";
import { programFiles } from "../sim/node/loader/hosted-world.ts";
import { pathToFileURL } from "node:url";

describe("the hash of a source file", () => {
  const texts = { lf: "a\né\n", crlf: "a\r\né\r\n" };

  it("is the same with either line end", () => {
    expect(hashSource(texts.crlf)).toBe(hashSource(texts.lf));
  });

  it("matches what an earlier release has stored from either checkout, and no other text", () => {
    const folder = programFiles(texts);
    const stored = [texts.lf, texts.crlf, "a\nb\n"].map((text) => createHash("sha256").update(text).digest("hex"));
    for (const name of ["lf", "crlf"])
      expect(stored.map((hash) => hasSourceHash(join(folder, name), hash))).toEqual([true, true, false]);
    expect(hasSourceHash(join(folder, "absent"), stored[0])).toBe(false);
  });
});

it.each([
  ["reports/ids-2", "reports/ids-2"],
  ["1,2", '"1,2"'],
  ["@acme/a.yaml", '"@acme/a.yaml"'],
  ["a \\(b\\)", '"a \\(b\\)"'],
  ["$id.yaml", "'$id.yaml'"],
  ["a\\", "'a\\'"],
])("a printed command has the word %s as %s", (word, quoted) => {
  expect(shellWord(word)).toBe(quoted);
});

it.each(["at tick (URL:3:9)", "at URL:3:9", "at async URL:3:9"])(
  "the frame %s leads to a folder with parentheses",
  (frame) => {
    const url = pathToFileURL("shop (copy)/api (2).ts").href;
    const frames = programFrames(`Error\n    ${frame.replace("URL", () => url)}`);
    expect(placeOf(frames)).toBe("shop (copy)/api (2).ts:3:9");
  },
);
