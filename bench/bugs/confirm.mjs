// `node bench/bugs/confirm.mjs NAME [--control] [FLAG …]`: installs the system of a finding in reports/bugs, and tries that finding on
// real processes. With --control, its faults hit the safe setting or the fixed version. The flags go to `faultline confirm`.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parse, stringify } from "yaml";
import { LIBRARY_BUGS } from "./known-bugs.mjs";
import { fileOf, findSaved, ROOT, runWithSystem } from "./saved-findings.mjs";
import { SYSTEMS } from "./systems.mjs";

const [name = "", ...given] = process.argv.slice(2);
const flags = given.filter((flag) => flag !== "--control");
const bug = findSaved(name);
if (LIBRARY_BUGS.includes(bug)) {
  console.error(`The finding "${name}" needs the simulator. examples/systems/libraries/live has scenarios for --live.`);
  process.exitCode = 6;
} else if (!given.includes("--control")) process.exitCode = runWithSystem(bug, ["confirm", fileOf(bug), ...flags]);
else if (bug.control !== undefined)
  process.exitCode = runWithSystem(bug.control, ["confirm", writeControl(), ...flags]);
else {
  console.error(`The finding "${name}" has no control.`);
  process.exitCode = 2;
}

/** The finding, with the nodes of the control and the variables of its clients. @returns its path. */
function writeControl() {
  const read = (path) => parse(readFileSync(path, "utf8"));
  const finding = read(join(ROOT, fileOf(bug)));
  const control = read(join(SYSTEMS, bug.control.scenario));
  const folder = dirname(join(SYSTEMS, bug.control.scenario));
  const nodes = control.nodes.map((node) => ({ ...node, config: { ...node.config, folder } }));
  const workload = finding.workload.map((entry, i) => {
    const { client, env } = control.workload[i];
    return { ...entry, client: join(folder, client), env };
  });
  const path = join(ROOT, ".soak", `${name}-control.yaml`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, stringify({ ...finding, name: `${name}-control`, nodes, workload }));
  return path;
}
