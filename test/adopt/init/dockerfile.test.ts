// The expected values follow the Dockerfile reference.
import { describe, expect, it } from "vitest";
import { readImage } from "../../../src/adopt/init/compose/dockerfile.ts";
import { createInit } from "./run-init.ts";

const read = (text: string, args = {}) =>
  readImage({ build: { context: ".", dockerfile_inline: text, args }, folder: "." });

describe("a Dockerfile", () => {
  it.each([
    ["ARG A=global\nFROM x\nENV V=${A:-none}", "none"],
    ["ARG A=global\nFROM x\nARG A\nENV V=$A", "global"],
    ["FROM x AS other\nARG A=other\nFROM x\nENV V=${A:-none}", "none"],
    ["FROM x AS parent\nARG A=parent\nFROM parent\nENV V=$A", "parent"],
    ["FROM x\nARG A=1\nARG B=shop-${A}\nENV V=$B", "shop-1"],
    ["FROM x\nENV A=env\nARG A=arg\nENV V=$A", "env"],
    ["FROM x\nARG GIVEN=default\nENV V=$GIVEN", "given"],
    ["FROM x\nENV A=old\nENV A=new V=$A", "old"],
    ["FROM x\nENV V='$time $message'", "$time $message"],
    ["FROM x\nENV V=\\$HOME", "$HOME"],
    ['FROM x\nENV A=1\nENV V="say \\"$A\\" \\n"', 'say "1" \\n'],
    ["FROM x\nENV V two  words", "two  words"],
    ["FROM x\nENV A=1 \\\n  # a comment\n  V=2", "2"],
    ["# escape=`\nFROM x\nENV A=1 `\n  V=2", "2"],
    ["FROM x\nENV A=\nENV V=${A-unset},${A:-empty},${A+set},${B:-${C:-inner}}", ",empty,set,inner"],
    [
      "FROM x\nENV A=foobarbaz\nENV V=${A#f*b},${A##f*b},${A%b*},${A%%b*},${A/ba/fo},${A//ba/fo}",
      "arbaz,az,foobar,foo,fooforbaz,fooforfoz",
    ],
  ])("%j gives V the value %j", (text, value) => {
    expect(read(text, { GIVEN: "given" }).env["V"]).toBe(value);
  });

  it("has the files of its here-documents", () => {
    const { texts } = read("FROM x\nARG A=1\nCOPY <<EOF /a\n'$A' \\$A\nEOF\nCOPY <<-'B' /etc/\n\t$A\nB\n");
    expect(texts).toEqual({ "/a": "'1' $A\n", "/etc/B": "$A\n" });
  });
});

describe("the Dockerfile of a Node.js service", () => {
  const init = createInit();
  const FILES = { "package.json": '{ "scripts": { "start": "node dev.js" } }', "dev.js": "", "main.js": "" };
  const initNode = (lines: string, files = {}) =>
    init({ ...FILES, Dockerfile: `FROM node:26\nWORKDIR /app\nCOPY . .\n${lines}`, ...files }, ["--no-boot"]);

  it("decides its command and its variables, also without a Compose file", async () => {
    const { nodes, gaps } = await initNode('RUN npm ci\nENV MODE=prod\nUSER node\nCMD ["node", "main.js"]');
    expect(nodes["app"]).toMatchObject({ run: "../main.js", env: { MODE: "prod" } });
    expect(gaps).toEqual([]);
  });

  it.each([
    ['STOPSIGNAL SIGINT\nCMD ["node", "main.js"]', "", [expect.stringContaining("is stopped with SIGINT")]],
    ['CMD ["sh", "start.sh"]', "node main.js", [expect.stringContaining("a shell starts main.js without exec")]],
    ['CMD ["sh", "start.sh"]', "exec node main.js", []],
  ])("gets a line if %j with the script %j is stopped otherwise", async (lines, script, expected) => {
    expect((await initNode(lines, { "start.sh": script })).gaps).toEqual(expected);
  });
});
