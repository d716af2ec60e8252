// Runs the commands of the page "Choose your timeouts", and takes the picture of each sweep's plots.
// Usage: npm run build && node scripts/build-plots.mjs [NAME..]. It needs a Chromium; CHROMIUM says where it is.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { photographPlots } from "./photograph.mjs";

const PAGE = "docs/guides/timeouts.md";
const wanted = process.argv.slice(2);

for (const [, command, name] of readFileSync(PAGE, "utf8").matchAll(/^npx faultline (sweep \S+\/(\w+)\.yaml.*)$/gm)) {
  if (wanted.length > 0 && !wanted.includes(name)) continue;
  const { status } = spawnSync(process.execPath, ["dist/cli/start.js", ...command.split(" "), "--workers", "1"], {
    stdio: "inherit",
  });
  if (status !== 0) throw new Error(`faultline ${command} exited with ${status}.`);
  await photographPlots(`reports/sweep-${name}/index.html`, `docs/guides/timeouts-${name}.png`);
}
