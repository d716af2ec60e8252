// The secrets that the fields of records name: in messages, states, events and the values of operations.
import { Column, Kind, KIND_MASK } from "../../trace/column.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RecordId } from "../../trace/record.ts";
import { replaceJsonSecrets } from "../../text/secrets/fields.ts";
import type { Secrets } from "../../text/secrets/secrets.ts";
import { fieldsOf, type Trace } from "../../trace/trace.ts";

/** The states and events of a lock. Their `token` identifies the holder of one grant, and `fencing` is its fencing token. */
const LOCK_RECORD = /^lock[.:]/;
const STOMP_LOGIN = /^(?:CONNECT|STOMP)\r?\n/;

/** Keeps the tokens of locks readable wherever they appear. Call it before the secrets of the records are collected. */
export function allowLockTokens(trace: Trace, secrets: Secrets): void {
  const isOfLock = trace.strings.map((name) => LOCK_RECORD.test(name));
  if (!isOfLock.includes(true)) return;
  for (let id = 0; id < trace.count; id++) {
    if (isOfLock[trace.cell(id, Column.name)] !== true) continue;
    const kind = trace.cell(id, Column.head) & KIND_MASK;
    if (kind !== Kind.state && kind !== Kind.point) continue;
    allowTokensOf(fieldsOf(trace.body(id)), secrets);
  }
}

/** The same during a run. */
export function watchLockTokens(secrets: Secrets): TraceListener {
  return {
    triggers: ["state:lock>*"],
    on: (record) => record.kind === "state" && allowTokensOf(record.fields, secrets),
  };
}

function allowTokensOf({ token, fencing }: Readonly<Record<string, unknown>>, secrets: Secrets): void {
  if (typeof token === "string") secrets.allowToken(token);
  if (typeof fencing === "string" || typeof fencing === "number") secrets.allowToken(String(fencing));
}

/** True for a record of a message that carries bytes of a TCP stream. */
export function isSegment(trace: Trace, id: RecordId): boolean {
  const name = trace.strings[trace.cell(id, Column.name)];
  return name === "tcp.data" || name === "tcp.end";
}

export function learnRecordSecrets(trace: Trace, secrets: Secrets): void {
  const learnField = (name: string, value: string): string => {
    secrets.learnData(value, name);
    return value;
  };
  for (let id = 0; id < trace.count; id++) {
    const name = trace.cell(id, Column.name);
    if ((trace.cell(id, Column.head) & KIND_MASK) === Kind.state)
      secrets.learnData(trace.strings[trace.cell(id, Column.subject)], trace.strings[name]);
    const body = trace.body(id);
    if (body === undefined) continue;
    // The decoders read the protocols that they know. Patterns for text would find false secrets in binary data.
    if (isSegment(trace, id)) {
      const data = String(fieldsOf(body)["data"] ?? "");
      replaceJsonSecrets(data, learnField);
      if (STOMP_LOGIN.test(data)) secrets.learn(data);
    } else secrets.learnData(body);
  }
}
