import { Column } from "../../trace/column.ts";
import type { Origins } from "../../trace/origins.ts";
import type { Message } from "../../trace/plain.ts";
import { maskSource } from "../../trace/secrets/masks.ts";
import { maskTexts, type Secrets } from "../../trace/secrets/secrets.ts";
import { Trace } from "../../trace/trace.ts";

/** Returns a copy of the records for an export. Its digest is not that of the run. */
export function maskTrace(trace: Trace, secrets: Secrets): Trace {
  if (secrets.isEmpty) return trace;
  const masked = new Trace();
  masked.count = trace.count;
  for (const chunk of trace.chunks) masked.chunks.push(chunk);
  for (const [i, text] of trace.strings.entries()) masked.strings[i] = secrets.maskValues(text);
  const segments = maskSegments(trace, secrets);
  for (const [i, body] of trace.bodies.entries())
    masked.bodies[i] = segments.get(i) ?? maskTexts(body, secrets.maskValues);
  return masked;
}

/**
 * A secret can span segments, so each direction of a connection is masked as a whole. The lengths stay, since protocols count
 * bytes.
 *
 * @returns The segments, by the indexes of their bodies.
 */
function maskSegments(trace: Trace, secrets: Secrets): Map<number, Message> {
  const streams = new Map<string, Map<number, Message>>();
  for (let id = 0; id < trace.count; id++) {
    const record = trace.strings[trace.cell(id, Column.name)] === "tcp.data" ? trace.record(id) : undefined;
    if (record?.kind !== "sent" || typeof record.message["data"] !== "string") continue;
    const key = JSON.stringify([record.node, record.to, record.message["sport"], record.message["dport"]]);
    streams.set(key, (streams.get(key) ?? new Map<number, Message>()).set(trace.cell(id, Column.body), record.message));
  }
  const masked = new Map<number, Message>();
  const locate = ({ seq, data }: Message): string => `${Number(seq)} ${data as string}`;
  for (const stream of streams.values()) {
    // A retransmission takes the place of the first segment with its bytes.
    const pieces = new Map([...stream.values()].map((segment) => [locate(segment), segment["data"] as string]));
    const whole = secrets.replace([...pieces.values()].join(""), (secret) => "*".repeat(secret.length));
    let at = 0;
    for (const [place, data] of pieces) pieces.set(place, whole.slice(at, (at += data.length)));
    for (const [index, segment] of stream) masked.set(index, { ...segment, data: pieces.get(locate(segment)) ?? "" });
  }
  return masked;
}

/** Source files keep their numbers of lines. */
export function maskOrigins(origins: Origins, secrets: Secrets): Origins {
  const maskFile = (text: string): string =>
    text
      .split("\n")
      .map((line) => maskSource(secrets.maskValues(line)))
      .join("\n");
  return {
    ...origins,
    tasks: origins.tasks.map((task) => ({ ...task, name: secrets.maskValues(task.name) })),
    faults: origins.faults.map((one) => ({
      ...one,
      text: secrets.maskValues(one.text),
      kind: secrets.maskValues(one.kind),
    })),
    sources: Object.fromEntries(Object.entries(origins.sources).map(([file, text]) => [file, maskFile(text)])),
  };
}
