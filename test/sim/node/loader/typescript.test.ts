import { describe, expect, it } from "vitest";
import { output } from "./hosted-world.ts";

const CLASS = `interface Shape<T> {
  side: T;
}
export type Square = Shape<number>;
enum Colour { Red, Green = 5 }
export class Box<T extends object> {
  constructor(private readonly value: T, public colour = Colour.Green) {}
  fail(this: Box<T>): never { throw new Error(String(this.value as unknown) + (this.colour satisfies number)); }
}
`;
/** Where an error was made, without what is before the file's name. */
const PLACE = String.raw`(error: any) => /[\w.]+:\d+:\d+/.exec(error.stack)[0]`;

describe("TypeScript of a hosted program", () => {
  it("is an ES module in a package of modules, and errors name its own places", async () => {
    const lines = await output({
      "main.ts": `import type { Square } from "./box.js";
import { Box, type Square as Same } from "./box.js";
import data from "./data.json";
export { Square } from "./box";
const placeOf = ${PLACE};
const box: Box<Same[]> = new Box<Square[]>([]);
try { box.fail(); } catch (error) { console.log(placeOf(error), data.x as number, import.meta.url.slice(0, 5)); }
console.log(placeOf(new Error()), await Promise.resolve<string>("waits"), (await import("./box")).Box === Box);`,
      "box.ts": CLASS,
      "data.json": `{ "x": 1 }`,
      "package.json": `{ "type": "module" }`,
    });
    expect(lines).toEqual(["box.ts:8:37 1 file:", "main.ts:8:21 waits true"]);
  });

  it("can decorate fields, as the entities of an ORM do", async () => {
    const lines = await output({
      "main.ts": `const columns: string[] = [];
const Column = () => (_: object, name: string) => void columns.push(name);
class Model { get name() { return "inherited"; } }
class User extends Model {
  @Column() name!: string;
  @Column() declare id: number;
  @Column() age: number = 3;
  @Column() tags: string[] = [String(this.age)];
  @Column() static count = 2;
}
const user = new User();
console.log(columns.join(), user.name, JSON.stringify(user), User.count, user.tags === new User().tags);`,
    });
    expect(lines).toEqual(['name,id,age,tags,count inherited {"age":3,"tags":["3"]} 2 false']);
  });

  it("is CommonJS elsewhere, as compilers make it", async () => {
    const lines = await output({
      "main.ts": `import { Box } from "./box.js";
import compiled from "./compiled";
import plain, { x } from "./plain";
import path = require("node:path");
const placeOf = ${PLACE};
try { new Box([]).fail(); } catch (error) { console.log(placeOf(error), compiled as string, plain.x, x); }
console.log(path.basename(__filename), typeof require, require("./box").Box === Box, (module as { id: string }).id);
void import("./late.mjs").then(({ default: late }: { default: string }) => console.log(late));`,
      "box.ts": CLASS,
      "compiled.js": `exports.__esModule = true; exports.default = "its default";`,
      "plain.js": `exports.x = 1;`,
      "late.mjs": `export default "late";`,
    });
    expect(lines).toEqual(["box.ts:8:37 its default 1 1", "main.ts function true .", "late"]);
  });

  it("imports JavaScript without an extension, also from a package, as tsx allows", async () => {
    const lines = await output({
      "main.ts": `import adapter from "board/adapter";\nimport folder from "./lib";\nconsole.log(adapter, folder);`,
      "lib/index.js": `export default "folder";`,
      "node_modules/board/package.json": "{}",
      "node_modules/board/adapter.js": `module.exports = "adapter";`,
      "package.json": `{ "type": "module" }`,
    });
    expect(lines).toEqual(["adapter folder"]);
  });

  it("may omit its semicolons", async () => {
    const lines = await output({
      "main.ts": `import { log } from "./log"\nconst one = String(1)\nlog(one)\nswitch (one) {\n  default:\n    String(2)\n    log("2")\n}\n{\n  log("3")\n  log("4")\n}`,
      "log.ts": `export const log = (text: string) => console.log(text)`,
      "package.json": "{}",
    });
    expect(lines).toEqual(["1", "2", "3", "4"]);
  });

  it("is an ES module wherever only that can be", async () => {
    const lines = await output({
      "main.ts": `const x: number = await Promise.resolve(1);\nconsole.log(x, typeof require);`,
    });
    expect(lines).toEqual(["1 undefined"]);
  });

  it("says where it cannot be read", async () => {
    await expect(output({ "main.ts": `const x: number = 1;\nconst = 2;` })).rejects.toThrow(/main\.ts:2:7: /);
  });
});
