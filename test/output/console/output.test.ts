import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { inert } from "../../../src/output/console/output.ts";
import { escapeXml } from "../../../src/output/junit.ts";
import { escapeHtml } from "../../../src/report/page/escape.ts";

describe("text of users in the output", () => {
  it.each([
    ["an escape sequence", "\u001b[31mred\u001b]0;title\u0007", "\\u001b[31mred\\u001b]0;title\\u0007"],
    ["an order of characters", "a\u202eb", "a\\u202eb"],
    ["a command of GitHub Actions", "about\n  ::error file=x::y\n::1", "about\n  \\u003a:error file=x::y\n\\u003a:1"],
    [
      "a command of an older kind",
      "a ##[error]b ##vso[task.complete]",
      "a #\\u0023[error]b #\\u0023vso[task.complete]",
    ],
    ["plain text", "n1::n2\tx # ## [a]\r".trimEnd(), "n1::n2\tx # ## [a]"],
  ])("shows %s and lets nobody obey it", (_, text, expected) => {
    expect(inert(text)).toBe(expected);
  });

  it("leaves what JSON means as it is", () => {
    const value = { text: "::x \u001b[0m \u202e\u009b ##[error]\n::y" };
    expect(JSON.parse(inert(JSON.stringify(value)))).toEqual(value);
  });

  it("is shown in pages and in XML, where nobody would see it", () => {
    const hidden = "a\u001b[31m\u202e\u0000\ud800\r\nb";
    expect(escapeHtml(hidden)).toBe("a\\u001b[31m\\u202e\\u0000\\ud800\r\nb");
    expect(escapeXml(hidden)).toBe("a\\u001b[31m\\u202e\\u0000\\ud800&#13;\nb");
  });

  it("keeps our own colours, whose codes tools can take away", () => {
    expect(inert("\u009b[31mred\u009b[39m")).toBe("\u001b[31mred\u001b[39m");
    expect(stripVTControlCharacters("\u009b[31mred\u009b[39m")).toBe("red");
  });

  it("has no other way to the terminal", () => {
    const files = readdirSync("src", { recursive: true, encoding: "utf8" })
      .map((name) => name.replaceAll("\\", "/"))
      .filter((name) => /^(cli|output)\/.*\.ts$/.test(name));
    const others = files.filter((name) => {
      const text = readFileSync(join("src", name), "utf8");
      return /process\.(stdout|stderr)\.write|console\.|styleText/.test(text);
    });
    expect(others.toSorted()).toEqual(["cli/start.ts", "output/console/output.ts"]);
  });
});
