import { gunzipSync, gzipSync } from "node:zlib";
import { Column, RECORD_WIDTH } from "./column.ts";
import { Trace, type Body, type Withheld } from "./trace.ts";
import type { Annotations } from "./annotations.ts";

const MAGIC = "FAULTLINE-TRACE";
/** Version of the stored format; readers reject unknown versions. */
export const TRACE_VERSION = 1;

/** A header may be longer than any string, as when nodes copy a database. So its list of bodies has lines of about this length. */
const LINE_LENGTH = 16_000_000;
const LINE_BREAK = ",\n";

interface Header {
  readonly magic: string;
  readonly version: number;
  readonly count: number;
  readonly strings: readonly string[];
  readonly bodies: readonly Body[];
  readonly withheld?: Withheld | undefined;
  readonly annotations?: Annotations;
}

/** Error for bytes that are not a valid trace. */
export class TraceFormatError extends Error {
  override name = "TraceFormatError";
}

/**
 * Encodes a trace: gzip of a 4-byte length, a JSON header (strings, distinct bodies), then one little-endian int32 column after
 * another. Equal traces give equal decoded bytes everywhere; the gzip bytes themselves may differ between zlib builds.
 */
export function encodeTrace(trace: Trace, withheld = trace.withheld): Uint8Array {
  const { count, strings, annotations } = trace;
  const { texts, indexes } = distinctBodies(trace.bodies);
  // The bodies are JSON already.
  const start = JSON.stringify({
    magic: MAGIC,
    version: TRACE_VERSION,
    count,
    strings,
    withheld,
    annotations,
  } satisfies Omit<Header, "bodies">);
  const head = [`${start.slice(0, -1)},"bodies":[`, ...separateBodies(texts), "]}"];
  const headBytes = head.reduce((sum, text) => sum + Buffer.byteLength(text), 0);
  const out = Buffer.alloc(4 + headBytes + count * RECORD_WIDTH * 4);
  let at = out.writeUInt32LE(headBytes, 0);
  for (const text of head) at += out.write(text, at);
  const cells = new DataView(out.buffer, out.byteOffset + at);
  for (let id = 0; id < count; id++) {
    for (let column = 0; column < RECORD_WIDTH; column++) {
      const cell = trace.cell(id, column);
      cells.setInt32(
        (column * count + id) * 4,
        column === Column.body && cell >= 0 ? (indexes[cell] as number) : cell,
        true,
      );
    }
  }
  // Level 6 takes half as long again, for 5 % of the size.
  return gzipSync(out, { level: 5 });
}

function* separateBodies(texts: readonly string[]): Generator<string> {
  let length = 0;
  for (const text of texts) {
    if (length > LINE_LENGTH) {
      yield LINE_BREAK;
      length = 0;
    } else if (length > 0) yield ",";
    yield text;
    length += text.length;
  }
}

/** @returns the JSON of each distinct body, and for each body its index among those. */
function distinctBodies(bodies: readonly Body[]): { texts: string[]; indexes: Int32Array } {
  const known = new Map<string, number>();
  const indexes = new Int32Array(bodies.length);
  let distinct = -1;
  bodies.forEach((body, index) => {
    // A broadcast is one object.
    if (body !== bodies[index - 1]) {
      // A program can record a function, which has no JSON; in a list it is null.
      const text = (JSON.stringify(body) as string | undefined) ?? "null";
      distinct = known.get(text) ?? known.size;
      if (distinct === known.size) known.set(text, distinct);
    }
    indexes[index] = distinct;
  });
  return { texts: [...known.keys()], indexes };
}

/** @throws {TraceFormatError} when the bytes are not a trace, are cut short, or come from another version. */
export function decodeTrace(bytes: Uint8Array): Trace {
  let data: Buffer;
  try {
    data = gunzipSync(bytes);
  } catch (error) {
    throw new TraceFormatError("The file is not a gzip file or is cut short.", { cause: error });
  }
  const header = readHeader(data);
  const start = 4 + data.readUInt32LE(0);
  if (data.length !== start + header.count * RECORD_WIDTH * 4) {
    throw new TraceFormatError(`The trace says it holds ${header.count} records, but its length is another.`);
  }
  const trace = new Trace();
  if (header.withheld !== undefined) trace.withheld = header.withheld;
  if (header.annotations !== undefined) trace.annotations = header.annotations;
  // No spread: a call takes only about 120,000 arguments.
  trace.strings.length = 0;
  for (const text of header.strings) trace.strings.push(text);
  for (const body of header.bodies) trace.bodies.push(body);
  for (let id = 0; id < header.count; id++) {
    const chunk = trace.grow();
    const offset = (id % 4096) * RECORD_WIDTH;
    for (let column = 0; column < RECORD_WIDTH; column++) {
      chunk[offset + column] = data.readInt32LE(start + (column * header.count + id) * 4);
    }
  }
  return trace;
}

function parseHeader(bytes: Buffer): Header {
  let end = bytes.indexOf(LINE_BREAK);
  if (end < 0) return JSON.parse(bytes.toString()) as Header;
  const header = JSON.parse(`${bytes.toString("utf8", 0, end)}]}`) as Header;
  const lines = [header.bodies];
  while (end >= 0) {
    const start = end + LINE_BREAK.length;
    end = bytes.indexOf(LINE_BREAK, start);
    lines.push(JSON.parse(`[${bytes.toString("utf8", start, end < 0 ? bytes.length - "]}".length : end)}]`) as Body[]);
  }
  return { ...header, bodies: lines.flat() };
}

function readHeader(data: Buffer): Header {
  try {
    const header = parseHeader(data.subarray(4, 4 + data.readUInt32LE(0)));
    if (header.magic !== MAGIC) throw new TraceFormatError("The file is not a Faultline trace.");
    if (header.version !== TRACE_VERSION) {
      throw new TraceFormatError(`The trace has format ${header.version}; this version reads ${TRACE_VERSION}.`);
    }
    return header;
  } catch (error) {
    if (error instanceof TraceFormatError) throw error;
    throw new TraceFormatError("The trace's header cannot be read.", { cause: error });
  }
}
