// `node bench/bugs/replay.mjs NAME [FLAG …]`: installs the system of a finding in reports/bugs, and replays that finding.
// The flags go to `faultline replay`, whose exit code is 1 if the finding recurs.
import { fileOf, findSaved, runWithSystem } from "./saved-findings.mjs";

const [name = "", ...flags] = process.argv.slice(2);
const bug = findSaved(name);
process.exitCode = runWithSystem(bug, ["replay", fileOf(bug), ...flags]);
