import { join } from "node:path";
import { expect, it } from "vitest";
import { HostedWorld, programFiles } from "../../loader/hosted-world.ts";

it("sends requests through the dispatcher that the program sets, as undici does, and shows it none of others", async () => {
  const text = `
    const keys = ["1", "2"].map((version) => Symbol.for("undici.globalDispatcher." + version));
    const found = keys.map((key) => globalThis[key]);
    const given = { dispatch: () => { throw new Error("mine"); } };
    const ask = () => fetch("http://n9/").catch((error) => error.cause.message);
    ask().then(async (before) => {
      for (const value of keys) Object.defineProperty(globalThis, value, { value: given, writable: true, configurable: false });
      console.log(found, before, await ask());
    });
  `;
  const file = join(programFiles({ "main.js": text }), "main.js");
  const run = async (): Promise<readonly string[]> => (await new HostedWorld(file).run(100)).printed;
  const first = await run();
  expect(first).toEqual(["0 n1 [ undefined, undefined ] getaddrinfo ENOTFOUND n9 mine"]);
  expect(await run()).toEqual(first);
});
