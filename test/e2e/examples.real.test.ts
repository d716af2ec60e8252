import { existsSync, readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { commandsOf, snippetsOf } from "../docs/snippets.ts";
import { faultlineWarm } from "./in-process.ts";

// A block that first installs a real server searches it for minutes, which is the job of `npm run bench:bugs`.
const commands = snippetsOf("examples/README.md")
  .filter(({ text }) => !text.includes("install.mjs"))
  .flatMap(commandsOf);

describe("the examples", () => {
  for (const { line, args, exit } of commands)
    it(`end as their page says: ${line}`, async () => {
      const { code, stdout, stderr } = await faultlineWarm(".", [...args, "--no-report"]);
      expect(code, `${stdout}\n${stderr}`).toBe(exit);
    });

  it("need the packages that this repository has", () => {
    const own = JSON.parse(readFileSync("package.json", "utf8")) as { devDependencies: Record<string, string> };
    // The example for MQTT says that it needs `npm install`, and its test has these.
    const fixture = JSON.parse(readFileSync("test/fixtures/message-packages/package.json", "utf8")) as {
      dependencies: Record<string, string>;
    };
    const applications = readdirSync("examples").filter((name) => existsSync(`examples/${name}/package.json`));
    for (const name of applications) {
      const { dependencies = {} } = JSON.parse(readFileSync(`examples/${name}/package.json`, "utf8")) as typeof own & {
        dependencies?: Record<string, string>;
      };
      for (const [dependency, version] of Object.entries(dependencies))
        expect((name === "mqtt" ? fixture.dependencies : own.devDependencies)[dependency]?.replace("^", "")).toBe(
          version,
        );
    }
  });
});
