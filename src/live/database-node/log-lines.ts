import type { Log } from "../../ports/log.ts";
import type { Observer } from "../../ports/observer.ts";
import { KEEP_BOTH } from "../../programs/sql-node/refusals.ts";

/** A {@link Log} that writes a line each: `warning node-0: Split-brain state: resolved`. An error's own text stands behind it. */
export function logLines(id: string, write: (line: string) => void): Log {
  return (level, message, facts = {}) => {
    const why = facts["error"] instanceof Error ? ` ${facts["error"].message}` : "";
    write(`${level} ${id}: ${message}${why}\n`);
  };
}

/**
 * Passes everything on, and logs an error when another cluster's primary refuses this node's data: nothing here can fix
 * that.
 */
export function withStrangerLog(observer: Observer, log: Log): Observer {
  let isTold = false;
  return {
    state: (key, value, fields) => observer.state(key, value, fields),
    point: (name, fields) => {
      if (name === "repl.refused" && !isTold) {
        isTold = true;
        const by = String(fields?.["by"]);
        log("error", `The data of this node and of the primary ${by} belong to different clusters. ${KEEP_BOTH}`);
      }
      observer.point(name, fields);
    },
    invoke: (call) => observer.invoke(call),
    complete: (operation, outcome, value) => observer.complete(operation, outcome, value),
  };
}
