import type { Log } from "../ports/log.ts";

/** A {@link Log} that writes each message unchanged to the standard error output of this process. */
export const stderrLog: Log = (_level, message) => void process.stderr.write(`${message}\n`);
