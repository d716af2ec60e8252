import { Column } from "../../trace/column.ts";
import type { SegmentMessages } from "../../trace/decoder.ts";
import type { VariableLog } from "../../trace/variables.ts";
import type { Origins } from "../../trace/origins.ts";
import type { Message, Plain } from "../../data/plain.ts";
import { replaceJsonSecrets } from "../../text/secrets/fields.ts";
import { maskSource } from "../../text/secrets/masks.ts";
import { maskTexts, type Secrets } from "../../text/secrets/secrets.ts";
import { Trace } from "../../trace/trace.ts";
import { isSegment } from "./record-secrets.ts";

/** A stream is masked in parts of this many bytes, because it may be longer than the longest string. */
const PART_BYTES = 4 << 20;
/** Bytes of its neighbours that a part is read with, for a secret that crosses its edge. */
const OVERLAP_BYTES = 64 << 10;

/** Returns a copy of the records for a page or an export. Its digest is not that of the run. */
export function maskTrace(trace: Trace, secrets: Secrets): Trace {
  const masked = new Trace();
  masked.count = trace.count;
  for (const chunk of trace.chunks) masked.chunks.push(chunk);
  for (const [i, text] of trace.strings.entries()) masked.strings[i] = secrets.maskValues(text);
  const segments = maskSegments(trace, secrets);
  for (const [i, body] of trace.bodies.entries()) masked.bodies[i] = segments.get(i) ?? secrets.maskData(body);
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
    const record = isSegment(trace, id) ? trace.record(id) : undefined;
    if (record?.kind !== "sent" || typeof record.message["data"] !== "string") continue;
    const key = JSON.stringify([record.node, record.to, record.message["sport"], record.message["dport"]]);
    streams.set(key, (streams.get(key) ?? new Map<number, Message>()).set(trace.cell(id, Column.body), record.message));
  }
  const masked = new Map<number, Message>();
  const locate = ({ seq, data }: Message): string => `${Number(seq)} ${data as string}`;
  for (const stream of streams.values()) {
    // A retransmission takes the place of the first segment with its bytes.
    const pieces = new Map([...stream.values()].map((segment) => [locate(segment), segment["data"] as string]));
    const shown = maskStream([...pieces.values()], secrets);
    for (const [i, place] of [...pieces.keys()].entries()) pieces.set(place, shown[i] as string);
    for (const [index, segment] of stream)
      masked.set(index, maskMessages({ ...segment, data: pieces.get(locate(segment)) ?? "" }, secrets));
  }
  return masked;
}

/**
 * A secret cannot be found in compressed or scrambled bytes, such as a client's WebSocket frames. So in a run with secrets, only the
 * decoded messages of such a segment are shown.
 */
function maskMessages(segment: Message, secrets: Secrets): Message {
  const { messages, upgradeAt = 0 } = segment as SegmentMessages;
  if (messages === undefined) return segment;
  const data = segment["data"] as string;
  const masked = secrets.maskData(messages);
  if (masked === messages && secrets.isEmpty) return segment;
  return { ...segment, data: data.slice(0, upgradeAt).padEnd(data.length, "*"), messages: masked as unknown as Plain };
}

/** @returns The pieces of a stream, with an asterisk for each byte of a secret. */
function maskStream(pieces: readonly string[], secrets: Secrets): readonly string[] {
  if (secrets.isEmpty) return pieces;
  const hide = (secret: string): string => "*".repeat(secret.length);
  const findEnd = (from: number, bytes: number): number => {
    let end = from;
    for (let length = 0; end < pieces.length && length < bytes; end++) length += (pieces[end] as string).length;
    return end;
  };
  const shown: string[] = [];
  let before = "";
  while (shown.length < pieces.length) {
    const end = findEnd(shown.length, PART_BYTES);
    const part = pieces.slice(shown.length, end);
    const text = before + part.join("");
    const after = pieces.slice(end, findEnd(end, OVERLAP_BYTES)).join("");
    const masked = replaceJsonSecrets(secrets.replace(text + after, hide), (_, value) =>
      secrets.isAllowed(value) ? value : hide(value),
    );
    let at = before.length;
    for (const piece of part) {
      const own = masked.slice(at, (at += piece.length));
      // A slice keeps its whole part in memory.
      shown.push(own === piece ? piece : own);
    }
    before = text.slice(-OVERLAP_BYTES);
  }
  return shown;
}

/** A value that a client has sent is readable, and may be a password. */
export function maskVariables(log: VariableLog, { maskValues }: Secrets): VariableLog {
  const paths = Object.entries(log.paths).map(([path, changes]) => {
    const masked = changes.map((change) => {
      const text = maskValues(String(change.value));
      return text === String(change.value) ? change : { ...change, value: text };
    });
    return [maskValues(path), masked] as const;
  });
  const lines = log.lines.map((line) => ({ ...line, code: maskSource(maskValues(line.code)) }));
  return { ...log, paths: Object.fromEntries(paths), lines };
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
    ...(origins.unsent && {
      unsent: origins.unsent.map((call) => ({ ...call, kind: secrets.maskValues(call.kind) })),
    }),
    ...(origins.variables && { variables: maskVariables(origins.variables, secrets) }),
    ...(origins.facts && { facts: maskTexts(origins.facts, secrets.maskValues) }),
    faults: origins.faults.map((one) => ({
      ...one,
      text: secrets.maskValues(one.text),
      kind: secrets.maskValues(one.kind),
    })),
    sources: Object.fromEntries(Object.entries(origins.sources).map(([file, text]) => [file, maskFile(text)])),
  };
}
