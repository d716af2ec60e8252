// Story lines and figures of the SQL servers of a run.
import type { Chapter, Narrator } from "../../../lab/pack/pack.ts";
import type { StoryLog } from "../../../lab/pack/story-log.ts";
import { truncate } from "../../../trace/decoder.ts";
import type { PointRecord, TraceRecord } from "../../../trace/record.ts";
import type { RunResult } from "../../../results/result.ts";
import { nameOwnStatement } from "./own-statements.ts";

/** The records of one kind of server. */
export interface StoryPoints {
  /** The points are `PREFIX.error` and `PREFIX.timeout`. */
  readonly prefix: string;
  /** The field of an error by which people know it. */
  readonly code: string;
  /** A few words for a code. The message of an error will not do, because it may quote data. */
  readonly nameCode: (code: string) => string | undefined;
}

export class SqlStory implements Narrator {
  readonly triggers: readonly string[];
  readonly #points: StoryPoints;
  readonly #log: StoryLog;
  /** For each server, its software and how often each kind of event occurred. */
  readonly #servers: ReadonlyMap<string, { readonly software: string; readonly counts: Map<string, number> }>;

  constructor(log: StoryLog, servers: RunResult["nodes"], points: StoryPoints) {
    this.triggers = ["point:call.waits", `point:${points.prefix}.error`, `point:${points.prefix}.timeout`];
    this.#points = points;
    this.#log = log;
    this.#servers = new Map(servers.map(({ id, software = "" }) => [id, { software, counts: new Map() }]));
  }

  on(record: TraceRecord): void {
    const counts = this.#servers.get(record.node)?.counts;
    if (record.kind !== "point" || counts === undefined) return;
    const isWait = record.name === "call.waits";
    const isTimeout = record.name === `${this.#points.prefix}.timeout`;
    const kind = isWait ? "lock wait" : isTimeout ? "TCP timeout" : String(record.fields[this.#points.code]);
    const describe = isWait ? describeWait : isTimeout ? describeTimeout : describeError;
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    // Each fault has its own few lines.
    const subject = `${record.node} ${kind} ${this.#log.faults.length}`;
    this.#log.addFew(subject, record, describe(record, kind), { weight: isWait ? 3 : 2 });
  }

  finish(): Chapter {
    const summary = [...this.#servers].map(([name, { software, counts }]) => {
      const events = [...counts]
        .map(([kind, count]) => {
          const words = this.#points.nameCode(kind);
          return `${count} × ${kind}${words === undefined ? "" : ` (${words})`}`;
        })
        .join(", ");
      return { name, value: `${software}; ${events || "no blocked statement, no error"}`, isGood: true };
    });
    return { summary };
  }
}

function describeWait({ node, fields }: PointRecord): string {
  const { peer, lock, holder, statement } = fields as Readonly<
    Record<"peer" | "lock" | "holder" | "statement", string>
  >;
  const who = holder === "" ? "the server" : holder === peer ? "another of its connections" : holder;
  return `${peer} waits in ${node} for ${/^[aeo]/.test(lock) ? "an" : "a"} ${lock} lock that ${who} holds: ${nameOwnStatement(statement) ?? truncate(statement)}`;
}

function describeTimeout({ node, fields }: PointRecord): string {
  return `${node} ends a session of ${String(fields["to"])}, whose connection timed out.`;
}

function describeError({ node, fields }: PointRecord, code: string): string {
  const { to, message, statement } = fields as Readonly<Record<"to" | "message" | "statement", string>>;
  const error = `${code} (${truncate(message, 100)})`;
  const where = statement === "" ? "." : `: ${nameOwnStatement(statement) ?? truncate(statement)}`;
  return to === "" ? `${node} logs ${error}${where}` : `${node} answers ${to} with ${error}${where}`;
}
