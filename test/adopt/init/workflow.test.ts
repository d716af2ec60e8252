// What the workflow of `init` installs. test/docs/ci.real.test.ts checks it against GitHub's schema.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createInit, type Files } from "./run-init.ts";

const init = createInit();
const manifest = (keys: object = {}): string =>
  JSON.stringify({
    scripts: { start: "node server.js", test: "true" },
    devDependencies: { faultline: "file:f.tgz" },
    ...keys,
  });

async function initWorkflow(files: Files) {
  const { folder, stdout, gaps } = await init({ "package.json": manifest(), "server.js": "", ...files }, ["--no-boot"]);
  return { stdout, gaps, folder, workflow: readFileSync(join(folder, ".github/workflows/faultline.yml"), "utf8") };
}

it.each([
  [{}, "npx --no-install faultline", "npx faultline"],
  [{ "yarn.lock": "" }, "yarn faultline", "yarn faultline"],
  [{ "package.json": manifest({ packageManager: "pnpm@10.0.0" }) }, "pnpm exec faultline", "pnpm exec faultline"],
])("starts the Faultline of a project with %j, and never one from a registry", async (files, inCi, atHome) => {
  const { workflow, stdout } = await initWorkflow(files);
  expect(workflow.match(/(?<=run: ).*faultline(?= )/g)).toEqual([inCi, inCi, inCi]);
  expect(stdout).toContain(`\n  ${atHome} run scenarios/`);
});

it("adds no version of a registry to a package.json that lacks Faultline", async () => {
  const { workflow, stdout, folder } = await initWorkflow({ "package.json": manifest({ devDependencies: {} }) });
  expect(readFileSync(join(folder, "package.json"), "utf8")).not.toContain('"faultline":');
  expect(stdout).toContain("so add it with npm config set allow-git=root --location=project && npm install -D git+URL");
  expect(workflow).toContain("FILL IN: add Faultline to package.json");
});

it.each([
  [{}, "node-version: 26"],
  [{ Dockerfile: 'FROM node:28-alpine\nCOPY . .\nCMD ["node", "server.js"]', ".nvmrc": "26" }, 'node-version: "28"'],
  [{ ".nvmrc": "v26.12.0\n" }, 'node-version-file: ".nvmrc"'],
  [{ "package.json": manifest({ engines: { node: "^24.19 || ^28.12" } }) }, 'node-version: "28"'],
  [{ "package.json": manifest({ engines: { node: ">=18" } }) }, "node-version: 26"],
  [{ ".nvmrc": "26", "yarn.lock": "" }, "npm install --global --force corepack && corepack enable && yarn install"],
  [{ ".gitmodules": "" }, "submodules: recursive"],
  [
    { "compose.yaml": "services: { py: { build: py } }", "py/Dockerfile": 'FROM python:3.11-slim\nCMD ["sh"]' },
    'python-version: "3.11"',
  ],
  [{ "compose.yaml": "services: { db: { image: 'mongo:7' } }" }, 'conda-forge mongodb=7 && echo "FAULTLINE_MONGODB='],
  [{ "compose.yaml": "services: { db: { image: mysql } }" }, 'conda-forge mysql-server=8 && echo "FAULTLINE_MYSQL='],
  [{ "compose.yaml": "services: { db: { image: mariadb } }" }, "sudo apt-get install -y mariadb-server"],
])("sets up %j with %s", async (files, step) => {
  expect((await initWorkflow(files)).workflow).toContain(step);
});

it("says that it cannot take a Node.js that is too old", async () => {
  const { workflow, gaps } = await initWorkflow({ ".nvmrc": "18" });
  expect(workflow).toContain("node-version: 26");
  expect(gaps).toEqual(["The project uses Node.js 18, but Faultline needs 26 or later, so the workflow takes 26."]);
});
