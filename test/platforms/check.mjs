// Usage: node test/platforms/check.mjs wine|arm64
//
// Runs one project on Linux, and on another host from another checkout: deeper, with CRLF, and with a space and parentheses in its path.
// The digests must be equal. In Wine, the commands that either host prints must also repeat its failures.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { HOSTS } from "./hosts.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const CLI = "node_modules/faultline/dist/cli/start.js";
const [name] = process.argv.slice(2);
if (!["wine", "arm64"].includes(name)) throw new Error(`Invalid host "${name}"; expected wine or arm64.`);

/** Copies a package with its dependencies. Wine shows a Unix link as a folder, so links would not be what they are on Linux. */
function install(packageName, modules) {
  const from = join(root, "node_modules", packageName);
  cpSync(from, join(modules, packageName), { recursive: true, force: false });
  return readDependencies(from);
}

function readDependencies(folder) {
  return Object.keys(JSON.parse(readFileSync(join(folder, "package.json"), "utf8")).dependencies ?? {});
}

function checkOut(folder, lineEnd) {
  cpSync(join(root, "test/platforms/project"), folder, { recursive: true });
  cpSync(join(root, "examples/billing"), join(folder, "billing"), { recursive: true });
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name);
    if (entry.isFile()) writeFileSync(file, readFileSync(file, "utf8").replace(/\r?\n/g, lineEnd));
  }
  const modules = join(folder, "node_modules");
  mkdirSync(join(modules, "faultline"), { recursive: true });
  for (const part of ["package.json", "dist", "vendor"])
    cpSync(join(root, part), join(modules, "faultline", part), { recursive: true });
  const packages = new Set(["ioredis", ...readDependencies(root)]);
  for (const packageName of packages) for (const next of install(packageName, modules)) packages.add(next);
  return folder;
}

const top = mkdtempSync(join(tmpdir(), "faultline-platforms-"));
const linux = { host: HOSTS.linux, folder: checkOut(join(top, "ci"), "\n") };
const other = { host: HOSTS[name], folder: checkOut(join(top, "Users/Ada Lovelace/shop (copy)"), "\r\n") };

const faultline = ({ host, folder }, ...args) => host.node(folder, [CLI, ...args]);
const paste = ({ host, folder }, line) => host.paste(folder, line);

function find({ text }, pattern) {
  const found = pattern.exec(text)?.[1];
  assert.ok(found !== undefined, `no ${pattern} in:\n${text}`);
  return found;
}
const findDigest = (ended) => find(ended, /digest ([0-9a-f]{16})/);

function expectEnd(ended, code, pattern = /^/) {
  assert.equal(ended.code, code, ended.text);
  assert.match(ended.text, pattern);
  return ended;
}

let failures = 0;
function check(title, work) {
  try {
    console.log(`✓ ${title}  ${work() ?? ""}`);
  } catch (error) {
    failures++;
    console.log(`✗ ${title}\n${error.message}`);
  }
}

for (const scenario of ["machine.yaml", "billing/billing.yaml"])
  check(`${scenario} has the digest of Linux`, () => {
    const [own, its] = [linux, other].map((side) =>
      faultline(side, "run", scenario, "--seed", "7", "--logs", "--no-report"),
    );
    const listLogs = ({ text }) => text.match(/^ +\d+\.\d+ s .*/gm);
    assert.deepEqual(listLogs(expectEnd(its, 0)), listLogs(expectEnd(own, 0)));
    assert.equal(findDigest(its), findDigest(own));
    return findDigest(own);
  });

let scriptRuns = [];
check("a script has the digest of Linux", () => {
  // QEMU starts no further programs, so the runner gets the file itself.
  const args = [...(name === "wine" ? ["--test"] : []), "failover.test.mjs"];
  scriptRuns = [linux, other].map(({ host, folder }) => host.node(folder, args, { SEEDS: "3" }));
  for (const ended of scriptRuns) expectEnd(ended, 1, /all steps held/);
  const [own, its] = [linux, other].map(({ folder }) => {
    const report = readdirSync(join(folder, "script-reports")).find((name) => name !== ".gitignore");
    return `${report} ${JSON.parse(readFileSync(join(folder, "script-reports", report, "result.json"), "utf8")).digest}`;
  });
  assert.equal(its, own);
  return own;
});

if (name === "wine") {
  check("the components keep their files, and a live node starts and stops", () => {
    const printed = /3 stamps, epochs 1,2,3 and 1, fence 2, bytes 1\b/;
    expectEnd(other.host.node(other.folder, ["components.mjs"]), 0, printed);
  });

  check("a test's replay command from Linux runs in cmd, and Windows prints the same", () => {
    const [own, its] = scriptRuns.map((ended) => find(ended, /replay {2}(npx .*)/));
    assert.equal(its, own);
    const { text } = expectEnd(paste(other, own), 1, /FAULTLINE_SEED=3 /);
    assert.doesNotMatch(text, /another test ran/);
    return own;
  });

  let stored;
  check("a failure is printed as on Linux, with its lines of code", () => {
    const ends = [linux, other].map((side) => expectEnd(faultline(side, "run", "ids/ids.yaml", "--seed", "2"), 1));
    const [own, its] = ends.map(({ text }) => text.replace(/(digest \w+).*/, "$1"));
    stored = ends[0];
    assert.match(own, /ids\/client\.ts:7/);
    assert.equal(its, own);
  });

  check("a run that Linux has stored replays from a CRLF checkout, by its printed commands", () => {
    rmSync(join(other.folder, "reports"), { recursive: true });
    cpSync(join(linux.folder, "reports"), join(other.folder, "reports"), { recursive: true });
    expectEnd(paste(other, "faultline replay reports/ids-2"), 1, /the same run/);
    const shell = `${find(stored, /shell {2}(.*)/)} -c "process.platform"`;
    expectEnd(paste(other, shell), 0, /the same as in the run[^]*linux/);
    assert.equal(
      findDigest(expectEnd(paste(other, find(stored, /replay (.*faultline run.*)/)), 1)),
      findDigest(stored),
    );
  });

  check("a sweep names its failure and its files as on Linux", () => {
    const ends = [linux, other].map((side) =>
      faultline(side, "sweep", "ids/ids.yaml", "--seeds", "1..2", "--workers", "1"),
    );
    const [own, its] = ends.map((ended) => expectEnd(ended, 1).text.match(/\S*(?:reports|ids)[\\/]\S+/g));
    assert.match(own.join(), /ids\/client\.ts:7/);
    assert.deepEqual(its, own);
  });
}

rmSync(top, { recursive: true });
process.exitCode = failures === 0 ? 0 : 1;
