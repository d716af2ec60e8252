import { expect, it } from "vitest";
import { output } from "../../loader/hosted-world.ts";

it("reads large parts of a real file at an offset, at the position, and up to its end", async () => {
  const main = `
    const fs = require("fs");
    const fd = fs.openSync(__dirname + "/data");
    const target = Buffer.alloc(2 ** 20 + 1, "-");
    for (const position of [null, 3, null, null])
      console.log(fs.readSync(fd, target.fill("-"), 1, 2 ** 20, position), target.toString("latin1", 0, 5));`;
  const lines = await output({ "main.cjs": main, data: `${"abcd".repeat(2 ** 18)}end` });
  expect(lines.map((line) => line.split(" ").slice(-2).join(" "))).toEqual([
    "1048576 -abcd",
    "1048576 -dabc",
    "3 -end-",
    "0 -----",
  ]);
});
