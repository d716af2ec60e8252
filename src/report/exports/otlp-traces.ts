// The requests of a run as OpenTelemetry traces: one `TracesData` in the JSON encoding of OTLP.
// That encoding has ids in hex, enums as numbers, and 64-bit integers as decimal strings.
import { createHash } from "node:crypto";
import type { Call } from "../../trace/calls/call.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Disclosure } from "../../text/secrets/masks.ts";
import type { Trace } from "../../trace/trace.ts";
import { buildRequestLog } from "../../explain/request-log.ts";
import { findSecrets } from "../../catalog/find-secrets.ts";
import type { Secrets } from "../../text/secrets/secrets.ts";
import { eachRootSpan, type Span } from "../requests/spans.ts";
import type { ExportFormat, ExportSlice } from "./export-format.ts";

const KIND = { internal: 1, server: 2, client: 3, consumer: 5 } as const;
const STATUS_ERROR = 2;
const HTTP_CLIENT_ERROR = 400;
/** The export of a run without requests. */
export const EMPTY_OTLP = '{"resourceSpans":[]}\n';
const BATCH_LENGTH = 256_000;
/** Wall time at the start of a scenario without a `date`. */
const DEFAULT_DATE = "2026-01-01T00:00:00Z";

type Attributes = Readonly<Record<string, string | number | undefined>>;

interface Part {
  readonly service: string;
  readonly kind: keyof typeof KIND;
  readonly start: Micros;
  readonly end: Micros;
  readonly attributes: Attributes;
  readonly hasFailed: boolean;
  /** Its printed lines and changes of files become events. */
  readonly steps: readonly Span[];
}

export const otlpTraces: ExportFormat = {
  name: "otlp",
  extension: "otlp.json",
  about: "the requests as OpenTelemetry traces, for Jaeger",
  pieces: (result, trace, slice, disclosure = { isBare: false }) => writeOtlp({ result, trace }, slice, disclosure),
};

/** Builds one trace at a time. Its spans wait, grouped by service, until their JSON has `batchLength` characters. */
export function* writeOtlp(
  run: { readonly result: RunResult; readonly trace: Trace },
  { from, to }: ExportSlice,
  { batchLength = BATCH_LENGTH, ...disclosure }: Disclosure & { readonly batchLength?: number },
): Iterable<string> {
  const writer = new SpanWriter(run.result, findSecrets(run));
  yield '{"resourceSpans":[';
  let number = 0;
  for (const root of eachRootSpan(run.result, buildRequestLog(run, Infinity), disclosure)) {
    if (root.start >= from && root.start <= to) writer.addTrace(root, number);
    number++;
    if (writer.pendingLength >= batchLength) yield* writer.flush();
  }
  yield* writer.flush();
  yield "]}\n";
}

class SpanWriter {
  readonly #result: RunResult;
  readonly #secrets: Secrets;
  readonly #epochUs: bigint;
  /** Pending spans as JSON. Each node is a service. */
  readonly #byService = new Map<string, string[]>();
  /** Their length, in characters. */
  pendingLength = 0;
  #separator = "";
  #traceId = "";
  #count = 0;

  constructor(result: RunResult, secrets: Secrets) {
    const { date = DEFAULT_DATE } = (result.scenario ?? {}) as { readonly date?: string };
    this.#result = result;
    this.#secrets = secrets;
    this.#epochUs = BigInt(Date.parse(date)) * 1_000n;
  }

  addTrace(root: Span, number: number): void {
    this.#traceId = createHash("sha256").update(`${this.#result.digest} ${number}`).digest("hex").slice(0, 32);
    this.#count = 0;
    this.#addTree(root, undefined);
  }

  /** A call is a span of its caller. If the server's work is known, that is a span inside it. */
  #addTree(span: Span, parent: string | undefined): void {
    const { call, request, start, end, hasFailed, place, children: steps } = span;
    let inner = parent;
    if (call !== undefined) {
      // A caller that gave up never saw the answer. For a client, the conventions of HTTP also count a 4xx as an error.
      const seen = describeCall(span, span.isAnswered === true ? call : { ...call, answered: undefined });
      const isRefused = Number(seen["http.response.status_code"]) >= HTTP_CLIENT_ERROR;
      const attributes = { ...seen, "server.address": call.to, ...describePlace(place) };
      inner = this.#add(span, inner, {
        service: call.from,
        kind: "client",
        start,
        end,
        attributes,
        hasFailed: hasFailed || isRefused,
        steps: [],
      });
    }
    if (request === undefined) return;
    const isCaused = request.kind === "job" || request.kind === "message";
    inner = this.#add(span, inner, {
      service: request.node,
      kind: request.kind === "request" ? "server" : isCaused ? "consumer" : "internal",
      start: request.time,
      end: Math.max(request.time, call?.answered?.time ?? end),
      attributes: call === undefined ? {} : describeCall(span, call),
      hasFailed: call?.answered?.outcome === "failed",
      steps,
    });
    for (const step of steps) this.#addTree(step, inner);
  }

  /** @returns the id of the span. */
  #add({ call, text, answer }: Span, parentSpanId: string | undefined, part: Part): string {
    const { mask } = this.#secrets;
    const spanId = (++this.#count).toString(16).padStart(16, "0");
    const events = part.steps
      .filter(({ type }) => type !== "call")
      .map(({ start, text: line, place }) => ({
        timeUnixNano: this.#formatTime(start),
        name: mask(line) || "(empty line)",
        attributes: this.#encode(describePlace(place)),
      }));
    const json = JSON.stringify({
      traceId: this.#traceId,
      spanId,
      parentSpanId,
      name: mask(call?.request.kind ?? text),
      kind: KIND[part.kind],
      startTimeUnixNano: this.#formatTime(part.start),
      endTimeUnixNano: this.#formatTime(part.end),
      attributes: this.#encode(part.attributes),
      events,
      status: part.hasFailed ? { code: STATUS_ERROR, message: mask(answer) } : {},
    });
    const spans = this.#byService.get(part.service) ?? [];
    if (spans.push(json) === 1) this.#byService.set(part.service, spans);
    this.pendingLength += json.length;
    return spanId;
  }

  #formatTime(time: Micros): string {
    return String((this.#epochUs + BigInt(time)) * 1_000n);
  }

  #encode(attributes: Attributes): object[] {
    return Object.entries(attributes).flatMap(([key, value]) => {
      if (value === undefined) return [];
      return {
        key,
        value: typeof value === "number" ? { intValue: `${value}` } : { stringValue: this.#secrets.mask(value) },
      };
    });
  }

  /** Yields the pending spans as entries of `resourceSpans`, and forgets them. OTLP allows several entries for one service. */
  *flush(): Iterable<string> {
    const { tool, scenarioName, seed } = this.#result;
    for (const [service, spans] of this.#byService) {
      const names = { "service.name": service, "faultline.scenario": scenarioName, "faultline.seed": seed };
      const resource = JSON.stringify({ attributes: this.#encode(names) });
      yield `${this.#separator}{"resource":${resource},"scopeSpans":[{"scope":${JSON.stringify(tool)},"spans":[`;
      for (const [i, span] of spans.entries()) yield i === 0 ? span : `,${span}`;
      yield "]}]}";
      this.#separator = ",";
    }
    this.#byService.clear();
    this.pendingLength = 0;
  }
}

/** In the names of OpenTelemetry's semantic conventions, where they have one. */
function describeCall(
  { text, answer }: Span,
  {
    protocol,
    decoder,
    answered,
    waited,
  }: Pick<Call, "protocol" | "decoder" | "waited"> & { readonly answered?: Call["answered"] | undefined },
): Attributes {
  const own = { "faultline.answer": answer, "faultline.waited_for": waited?.lock };
  const named = decoder.describeSpan?.(text, answered?.text) ?? {
    "network.protocol.name": protocol,
    "db.query.text": text,
  };
  return { ...named, ...own };
}

function describePlace(place: Span["place"]): Attributes {
  return { "code.file.path": place?.file, "code.line.number": place?.line };
}
