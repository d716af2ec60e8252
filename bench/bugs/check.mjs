// `node bench/bugs/check.mjs NAME [FLAG …]`: installs the system of a finding in reports/bugs, and runs that finding as a regression
// case. The flags go to `faultline corpus`, so `--update` renews a finding that is inconclusive.
import { fileOf, findSaved, runWithSystem } from "./saved-findings.mjs";

const [name = "", ...flags] = process.argv.slice(2);
const bug = findSaved(name);
process.exitCode = runWithSystem(bug, ["corpus", fileOf(bug), ...flags]);
