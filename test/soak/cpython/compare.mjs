// Runs CPython's tests of the operating system on Linux and as a command, and prints each test whose outcome differs and that the manual
// does not list. It needs Debian's libpython3.11-testsuite, and root, because Linux's side runs in namespaces of its own.
//
//   node test/soak/cpython/compare.mjs [--keep FOLDER] [--linux-only] [MODULE…]
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { runScenario } from "../../../dist/examine/examine.js";

const MODULES =
  `select epoll mmap selectors os shutil socket time signal resource subprocess fcntl posix threading`.split(" ");
const PYTHON = "/usr/bin/python3";
const SCRIPT = join(import.meta.dirname, "run-module.py");
const MANUAL = join(import.meta.dirname, "../../../dist/reference/kernel.md");
/** New namespaces for the network, processes and mounts, and then a user without privileges, as in a command. */
const ISOLATION = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c"];
const AS_NOBODY = `ip link set lo up; sysctl -qw net.ipv6.conf.all.disable_ipv6=1; script=$(cat "$1"); mount -t tmpfs tmp /tmp; cd /tmp
  setpriv --reuid 65534 --regid 65534 --clear-groups ${PYTHON} -c "$script" "$2"`;

const { values, positionals } = parseArgs({
  options: { keep: { type: "string" }, "linux-only": { type: "boolean" } },
  allowPositionals: true,
});

/** Adds the outcomes in some lines to a map. */
function readOutcomes(lines, into) {
  for (const line of lines) {
    const [, outcome, test, reason] = /^@ (begins|passes|fails|skips) (\S+) ?(.*)$/.exec(line) ?? [];
    if (test !== undefined) into.set(test, { outcome, reason });
  }
  return into;
}

/** Linux's side takes minutes of real time, so `--keep` stores its output for the next comparison. */
function runOnLinux(module) {
  const kept = values.keep && join(values.keep, `${module}.txt`);
  if (kept && existsSync(kept)) return readOutcomes(readFileSync(kept, "utf8").split("\n"), new Map());
  const options = { encoding: "utf8", env: { PATH: "/usr/sbin:/usr/bin", LANG: "C.UTF-8" }, timeout: 900_000 };
  const { stdout, stderr } = spawnSync("unshare", [...ISOLATION, AS_NOBODY, "sh", SCRIPT, module], options);
  if (!stdout.includes("@ done")) throw new Error(`${module} did not finish on Linux: ${stderr}`);
  if (kept) {
    mkdirSync(values.keep, { recursive: true });
    writeFileSync(kept, stdout);
  }
  return readOutcomes(stdout.split("\n"), new Map());
}

/** A test that ends the run counts as refused, and another run goes on after it. */
async function runAsCommand(module) {
  const outcomes = new Map();
  for (let after = []; ;) {
    const command = [PYTHON, "./run-module.py", module, ...after];
    const nodes = [{ name: "python", command, config: { folder: import.meta.dirname } }];
    const input = { name: "cpython", nodes, duration: "900s" };
    const { result, trace } = await runScenario(input, { seed: "1", keepTrace: true });
    const lines = [...trace].flatMap(({ name, fields }) => (name === "stdout" ? fields.text : []));
    readOutcomes(lines, outcomes);
    if (lines.includes("@ done")) return outcomes;
    const last = lines.findLast((line) => line.startsWith("@ "))?.split(" ")[2];
    if (last === undefined)
      throw new Error(`${module} did not begin: ${JSON.stringify(result.error ?? result.verdicts)}`);
    outcomes.set(last, { outcome: "is refused", reason: result.error?.message ?? "It did not end." });
    after = [last];
  }
}

/** The first column of the manual's table has the names, in which `*` stands for any text. */
function readListedDifferences() {
  const table = existsSync(MANUAL) ? (readFileSync(MANUAL, "utf8").split("## Differences from Linux")[1] ?? "") : "";
  const cells = table.match(/^\|[^|]*/gm) ?? [];
  const names = cells.flatMap((cell) => cell.match(/(?<=`)[\w.*]+(?=`)/g) ?? []);
  return names.map((name) => new RegExp(`\\.${name.replaceAll(".", "\\.").replaceAll("*", ".*")}$`));
}

const listed = readListedDifferences();
for (const module of positionals.length > 0 ? positionals : MODULES.map((name) => `test_${name}`)) {
  const real = runOnLinux(module);
  if (values["linux-only"]) continue;
  const simulated = await runAsCommand(module);
  const differing = [...real].filter(([test, { outcome }]) => simulated.get(test)?.outcome !== outcome);
  const unlisted = differing.filter(([test]) => !listed.some((pattern) => pattern.test(test)));
  console.log(
    `${module}: ${real.size} tests, ${differing.length} differ, ${unlisted.length} of them not in the manual`,
  );
  for (const [test, { outcome }] of unlisted) {
    const here = simulated.get(test) ?? { outcome: "is missing", reason: "" };
    console.log(`  ${test} ${outcome} on Linux, and ${here.outcome} here. ${here.reason}`);
  }
  if (unlisted.length > 0) process.exitCode = 1;
}
