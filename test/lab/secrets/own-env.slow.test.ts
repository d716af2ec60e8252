// Secrets that the scenario does not name, because the program loads them by itself.
import { mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { findSecrets } from "../../../src/catalog/find-secrets.ts";
import { readStored } from "../../../src/cli/stored-run.ts";
import { findScenarioSecrets } from "../../../src/lab/secrets/scenario-secrets.ts";
import { writeRun } from "../../../src/report/write-run.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { runFile } from "../../packs/http/stack.ts";

const folder = testFolder();
function write(name: string, text: string): string {
  mkdirSync(dirname(join(folder.path, name)), { recursive: true });
  return folder.write(name, text);
}

const VALUES = { MAIL_PASSWORD: "Nw4kT8pZr1", SIGNING: "correct horse battery staple", UNSEAL: "tangerine" };
const ENV = `LOG_LEVEL=verbose\n${Object.entries(VALUES)
  .map(([name, value]) => `${name}="${value}"\n`)
  .join("")}`;
const PARSE =
  'Object.assign(process.env, require("node:util").parseEnv(require("node:fs").readFileSync(FILE, "utf8")))';

it.each([
  { way: "a parser", file: "conf/prod.env", text: `no assignment\n${ENV}`, load: PARSE, hidden: Object.values(VALUES) },
  {
    way: "loadEnvFile",
    file: "vault.txt",
    text: ENV,
    load: "process.loadEnvFile(FILE)",
    hidden: [VALUES.MAIL_PASSWORD, VALUES.SIGNING],
  },
  {
    way: "process.env",
    file: "vault.json",
    text: JSON.stringify({ ...VALUES, LOG_LEVEL: "verbose" }),
    load: "Object.assign(process.env, require(`./${FILE}`))",
    hidden: [VALUES.MAIL_PASSWORD],
  },
])("masks what a program loads by $way, also in the stored run", async ({ way, file, text, load, hidden }) => {
  const name = way.replace(/\W/g, "-").toLowerCase();
  write(`${name}/${file}`, text);
  const line = "const { LOG_LEVEL: a, MAIL_PASSWORD: b, SIGNING: c, UNSEAL: d } = process.env;";
  write(`${name}/app.cjs`, `const FILE = "${file}";\n${load};\n${line}\nthrow new Error([a, b, c, d].join(" / "));`);
  const scenario = write(`${name}/app.yaml`, "nodes: [{ run: app.cjs, cwd: . }]\nduration: 1s");
  const { result, trace } = await runFile(join(folder.path, scenario));
  const { directory } = await writeRun(join(folder.path, name), result, trace);
  const printed = ["verbose", ...Object.values(VALUES)].join(" / ");
  const shown = [
    JSON.stringify(result),
    readFileSync(join(directory, "result.json"), "utf8"),
    findSecrets(readStored(directory)).maskValues(printed),
  ];
  for (const output of shown) {
    expect(output).toContain("verbose / •••");
    expect(hidden.filter((value) => output.includes(value))).toEqual([]);
  }
});

it("knows the named secrets in a working directory before any run", () => {
  write("idle/.env.local", ENV);
  const { maskValues } = findScenarioSecrets({ nodes: [{ run: "app.js", cwd: join(folder.path, "idle") }] });
  expect(maskValues("Nw4kT8pZr1 tangerine")).toBe("••• tangerine");
});
