import { isErrorAnswer, type CallEvent } from "../../trace/calls/call.ts";
import { createCallMatcher, parseCallPattern } from "../../trace/calls/pattern.ts";
import type { RhythmRule } from "../../trace/calls/rhythm-rule.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { isProcessRecord } from "../../trace/process-ends.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { Views } from "../../lab/checkers/views/views.ts";
import { matchLine } from "./at-most-once.ts";
import { callsView } from "../../lab/checkers/views/calls-view.ts";

export interface Occurrence extends CallEvent {
  readonly node: string;
}

/** A time without the line or the call. */
export interface Gap {
  readonly after: Occurrence;
  /** `Infinity` if it never came again. */
  readonly until: Micros;
}

/** Follows the line or the call of one `keeps-coming` rule. It keeps only the gaps that are longer than the rule allows. */
export class Occurrences implements TraceListener {
  readonly triggers = ["state:process", "state:workload"];
  readonly gaps: Gap[] = [];
  /** The nodes that printed the line, or made the call. */
  readonly nodes = new Set<string>();
  count = 0;
  first: Occurrence | undefined;
  last: Occurrence | undefined;
  /** The kind of the last such call. */
  operation: string | undefined;
  /** The last error answer to such a call. */
  error: (CallEvent & { readonly text: string }) | undefined;
  readonly #every: Micros;
  readonly #line: RegExp | undefined;
  readonly #printers: ReadonlySet<string>;
  readonly #scripts: readonly string[];
  readonly #clientEnds = new Map<string, Micros>();

  constructor(views: Views, { call: written, line, node, every }: RhythmRule) {
    const { names = (id: string) => [id], nodes, stack } = views.run;
    this.#every = every;
    this.#scripts = stack?.scripts ?? [];
    this.#printers = new Set(nodes.flatMap(({ id }) => (node === undefined || names(id).includes(node) ? id : [])));
    this.#line = line === undefined ? undefined : new RegExp(line);
    const pattern = parseCallPattern(written ?? "");
    if (pattern === undefined) {
      this.triggers.push("point:stdout", "point:stderr");
      return;
    }
    const matches = createCallMatcher(pattern, names);
    views.of(callsView).listen(({ from, to, request, answered, returned }, phase) => {
      if (phase !== "returned" || answered === undefined || returned === undefined) return;
      const parts = [request, ...(request.parts ?? [])];
      if (!parts.some(({ operation, kind }) => matches(from, to, operation) || matches(from, to, kind))) return;
      this.operation = request.kind;
      if (isErrorAnswer(answered)) this.error = answered;
      else this.#add({ ...returned, node: from });
    });
  }

  /** The time at which the clients had ended; `Infinity` without clients, or while a script runs. */
  get loadEnd(): Micros {
    return this.#clientEnds.size === 0 ? Infinity : Math.max(...this.#clientEnds.values());
  }

  on(record: TraceRecord): void {
    const { node, time, id } = record;
    if (record.kind === "point") {
      if (this.#line !== undefined && this.#printers.has(node) && matchLine(this.#line, record) !== null)
        this.#add({ node, time, record: id });
    } else if (isProcessRecord(record)) {
      if (this.#scripts.includes(node)) this.#clientEnds.set(node, record.value === "down" ? time : Infinity);
    } else if (record.kind === "state" && record.value === "done" && !this.#clientEnds.has(node))
      this.#clientEnds.set(node, time);
  }

  #add(occurrence: Occurrence): void {
    const { last } = this;
    if (last !== undefined && occurrence.time - last.time > this.#every)
      this.gaps.push({ after: last, until: occurrence.time });
    this.first ??= occurrence;
    this.last = occurrence;
    this.nodes.add(occurrence.node);
    this.count++;
  }
}
