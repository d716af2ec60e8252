import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createJiti } from "jiti";
import { describe, expect, it } from "vitest";
import { hosted, type HostedProgram } from "../../../../src/sim/node/loader/hosted.ts";
import { programFiles } from "./hosted-world.ts";

const file = join(import.meta.dirname, "programs/who-am-i.js");

describe("hosted", () => {
  it.each([
    ["a path relative to the file that calls it", "./programs/who-am-i.js"],
    ["an absolute path", file],
    ["a URL", new URL("./programs/who-am-i.js", import.meta.url)],
    ["a URL as text", pathToFileURL(file).href],
  ])("takes %s", (_what, run) => {
    expect(hosted({ run })).toMatchObject({ file, name: "who-am-i.js" });
  });

  it("finds a file beside the one that calls it where that was loaded by jiti", async () => {
    const folder = programFiles({
      "scenario.ts": `import { hosted } from "faultline"; export const made = [1].map(() => hosted({ run: "./app.js" }));`,
      "app.js": "",
    });
    const jiti = createJiti(import.meta.url, { virtualModules: { faultline: { hosted } }, fsCache: false });
    const { made } = await jiti.import<{ made: HostedProgram[] }>(join(folder, "scenario.ts"));
    expect(made[0]?.file).toBe(join(folder, "app.js"));
  });

  it("carries what is to be observed", () => {
    const observe = { "lock=held": "^holds" };
    expect(hosted({ run: file, name: "worker", observe })).toMatchObject({ name: "worker", observe });
  });

  it("refuses a file that is not there, with its whole path", () => {
    expect(() => hosted({ run: "./programs/nobody.js" })).toThrow(join(import.meta.dirname, "programs/nobody.js"));
  });

  it("leaves the way stacks are written as it was", () => {
    const before = Object.getOwnPropertyDescriptor(Error, "prepareStackTrace");
    hosted({ run: file });
    expect(Object.getOwnPropertyDescriptor(Error, "prepareStackTrace")).toEqual(before);
  });
});
