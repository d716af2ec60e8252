// Story lines and figures of the MongoDB servers of a run.
import type { Chapter, Narrator } from "../../../lab/pack/pack.ts";
import type { StoryLog } from "../../../lab/pack/story-log.ts";
import { truncate } from "../../../trace/decoder.ts";
import type { PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import type { RunResult } from "../../../results/result.ts";

/** Errors whose message adds nothing to their name. */
const PLAIN_ERRORS = ["WriteConflict", "MaxTimeMSExpired", "NotWritablePrimary", "InterruptedDueToReplStateChange"];

interface Server {
  readonly software: string;
  /** The number of events of each kind. */
  readonly counts: Map<string, number>;
  role?: unknown;
}

export class MongodbStory implements Narrator {
  readonly triggers = ["state:role", "point:call.waits", "point:mongodb.*"];
  readonly #log: StoryLog;
  readonly #servers: ReadonlyMap<string, Server>;

  constructor(log: StoryLog, servers: RunResult["nodes"]) {
    this.#log = log;
    this.#servers = new Map(servers.map(({ id, software = "" }) => [id, { software, counts: new Map() }]));
  }

  on(record: TraceRecord): void {
    const server = this.#servers.get(record.node);
    if (server === undefined) return;
    if (record.kind === "state") this.#onRole(server, record);
    else if (record.kind === "point") this.#onPoint(server, record);
  }

  finish(): Chapter {
    const summary = [...this.#servers].map(([name, { software, counts }]) => {
      const events = [...counts].map(([kind, count]) => `${count} × ${kind}`).join(", ");
      return { name, value: `${software}; ${events || "no lock wait, no error"}`, isGood: true };
    });
    return { summary };
  }

  #onRole(server: Server, record: StateRecord): void {
    const { node, value, fields } = record;
    const earlier = server.role;
    server.role = value;
    if (earlier === undefined) return;
    if (value === "primary") this.#log.add(record, `${node} is elected primary in term ${String(fields["term"])}.`);
    else if (earlier === "primary" && value === "secondary")
      this.#log.add(record, `${node} steps down.`, { weight: 1 });
  }

  #onPoint({ counts }: Server, record: PointRecord): void {
    const { node, name } = record;
    const fields = record.fields as Readonly<Record<string, string>>;
    const { peer = "", holder = "", lock = "", to = "", error = "", message = "", statement = "" } = fields;
    const count = (kind: string, amount = 1): void => void counts.set(kind, (counts.get(kind) ?? 0) + amount);
    const addFew = (kind: string, text: string, weight: number): void => {
      count(kind);
      // Each fault has its own few lines.
      this.#log.addFew(`${node} ${kind} ${this.#log.faults.length}`, record, `${text}: ${truncate(statement)}`, {
        weight,
      });
    };
    if (name === "call.waits")
      addFew("lock wait", `${peer} waits in ${node} for a ${lock} that a transaction of ${holder} holds`, 3);
    else if (name === "mongodb.error")
      addFew(
        error,
        `${node} answers ${to} with ${error}${PLAIN_ERRORS.includes(error) ? "" : ` (${truncate(message, 100)})`}`,
        2,
      );
    else if (name === "mongodb.stays") this.#log.add(record, `${node} cannot step down (${error}).`);
    else if (name === "mongodb.rollback") {
      const writes = Number(fields["writes"]);
      count("write rolled back", writes);
      this.#log.add(
        record,
        `${node} rolls back ${writes} ${writes === 1 ? "write" : "writes"} that the new primary does not have.`,
      );
    }
  }
}
