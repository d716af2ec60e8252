// The libraries of the generated services, beside the Faultline of any checkout. `linkPackages` does the like, but only within vitest.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const FIXTURE = join(import.meta.dirname, "../fixtures/service-packages");
const FILES = ["package.json", "package-lock.json"];

/** Installs the fixture from its lock file, once. It lies outside this repository, so that it finds none of our packages. */
function installFixture() {
  const hash = createHash("sha256");
  for (const file of FILES) hash.update(fs.readFileSync(join(FIXTURE, file)));
  const folder = join(tmpdir(), `faultline-fixture-${hash.digest("hex").slice(0, 12)}`);
  if (fs.existsSync(folder)) return folder;
  const draft = fs.mkdtempSync(`${folder}-`);
  try {
    for (const file of FILES) fs.copyFileSync(join(FIXTURE, file), join(draft, file));
    const flags = ["--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline"];
    execFileSync("npm", ["ci", ...flags], { cwd: draft, stdio: "pipe" });
    if (!fs.existsSync(folder)) fs.renameSync(draft, folder);
  } finally {
    fs.rmSync(draft, { recursive: true, force: true });
  }
  return folder;
}

/** Gives a folder, and those below it, the libraries and `faultline`. */
export function linkServicePackages(folder, checkout) {
  const installed = join(installFixture(), "node_modules");
  const modules = join(folder, "node_modules");
  const { dependencies } = JSON.parse(fs.readFileSync(join(FIXTURE, "package.json"), "utf8"));
  fs.mkdirSync(modules, { recursive: true });
  for (const name of Object.keys(dependencies)) fs.symlinkSync(join(installed, name), join(modules, name));
  fs.symlinkSync(checkout, join(modules, "faultline"));
}
