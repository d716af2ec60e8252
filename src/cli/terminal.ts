import type { Terminal } from "../adopt/terminal.ts";
import { onSignals } from "./ending.ts";
import { pc, stdout } from "../output/console/output.ts";
import { StatusLine } from "../output/console/progress.ts";
import { writing } from "../output/reports-folder.ts";

/** The terminal of this process, for `init` and `record`. */
export const TERMINAL: Terminal = {
  colors: pc,
  print: (text) => stdout.write(text),
  writing,
  async withStatus(work) {
    const interruption = onSignals();
    const line = new StatusLine();
    try {
      return await work({ signal: interruption.signal, show: (text) => line.update(text) });
    } finally {
      line.clear();
      interruption.release();
    }
  },
};
