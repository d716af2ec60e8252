// A script for action.yml, whose defaults must not override the project's config. It takes the path of a config file, or an empty
// argument. It prints the folder for reports, and then `configured` if the project has chosen its reporters.
import { DEFAULTS } from "./config/defaults.ts";
import { settingsOf } from "./config/settings.ts";
import { onceWritten, stdout } from "../output/console/output.ts";

const { reports, reporters } = await settingsOf({
  cwd: process.cwd(),
  env: process.env,
  flags: {},
  config: process.argv[2] === "" ? undefined : process.argv[2],
  warn: () => undefined,
});
stdout.write(`${reports}\n${reporters === DEFAULTS.reporters ? "" : "configured"}\n`);
// A config file may have started a timer.
onceWritten(() => process.exit());
