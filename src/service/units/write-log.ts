// The writes of clients and services that can belong to a unit of work. What they mean is known only after the run, from its baseline.
import type { Access } from "../../trace/calls/access.ts";
import type { Call, CallRequest } from "../../trace/calls/call.ts";
import { listAnswerFields } from "../../trace/calls/fields.ts";
import { listDistinctive } from "../../trace/calls/id-words.ts";
import { createCallMatcher, parseCallPattern, type CallPattern } from "../../trace/calls/pattern.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { PROBE_NODE } from "../../trace/script-records.ts";
import { attemptLog } from "../calls/attempts.ts";
import { callsView, findGroup } from "../../lab/checkers/views/calls-view.ts";
import type { Attempt, Effects } from "../calls/effects.ts";
import type { RunFacts } from "../../lab/checkers/facts.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { listRequestIds } from "./units.ts";

/** They take about 200 MB. A run with more is not counted. */
const WRITES_MAX = 100_000;
/** The search for ids waits until the log is read, which few short runs do, or until this many calls are held for it. */
const UNREAD_MAX = 10_000;
const STATE_COLUMN = /stat(e|us)$/i;

export interface Write extends Attempt {
  readonly isFromClient: boolean;
  /** See {@link WriteLog.nameSite}. */
  site?: string;
}

export class WriteLog implements TraceListener {
  readonly triggers = [];
  readonly run: RunFacts;
  readonly effects: Effects;
  /** All calls, as a measure of the work of simulating the run. */
  callCount = 0;
  /** Set by a rule whose ids may be small numbers. */
  keepsAll = false;
  readonly #clients: ReadonlySet<string>;
  readonly #services: ReadonlySet<string>;
  readonly #writes: Write[] = [];
  readonly #unread: { readonly call: Call; readonly phase: "sent" | "returned" }[] = [];
  /** Those whose answer may still have an id. */
  readonly #undecided = new WeakSet<Call>();
  readonly #exemptions;
  #seeksIds = true;

  constructor(views: Views) {
    const { run } = views;
    const { services = [], finals = [] } = run.stack ?? {};
    const clients = run.nodes.filter(({ id, role }) => role === "client" && id !== PROBE_NODE && !finals.includes(id));
    this.run = run;
    this.effects = views.of(attemptLog).effects;
    this.#clients = new Set(clients.map(({ id }) => id));
    this.#services = new Set(services);
    this.#exemptions = (run.protectedCalls ?? [])
      .filter(({ by }) => by === "none")
      .map(({ call }) => createCallMatcher(parseCallPattern(call) as CallPattern, run.names ?? ((node) => [node])));
    views.of(callsView).listen((call, phase) => {
      if (phase === "sent") this.#onSent(call);
      else if (phase === "returned") this.#searchLater(call, phase);
    });
  }

  /** Nearly in the order of the run. */
  get writes(): readonly Write[] {
    this.#searchUnread();
    return this.#writes;
  }

  get isFull(): boolean {
    if (this.#writes.length + this.#unread.length >= WRITES_MAX) this.#searchUnread();
    return this.#writes.length >= WRITES_MAX;
  }

  on(): void {
    // The view of calls delivers them.
  }

  /** For a service without units of work. Its calls are then garbage at once, and a long run does not search them. */
  stopSeekingIds(): void {
    this.#seeksIds = false;
    this.#unread.length = 0;
  }

  /** A *site* is a pattern for the calls that do the same, from any replica: `pay POST /charges`, `db INSERT INTO orders`. */
  nameSite(write: Write): string {
    return (write.site ??= `${findGroup(this.run, write.call.to)} ${nameOperation(write)}`);
  }

  listBySite(): Record<"ofClients" | "ofServices", Map<string, Write[]>> {
    const list = (isFromClient: boolean): Map<string, Write[]> =>
      Map.groupBy(
        this.writes.filter((write) => write.isFromClient === isFromClient),
        (write) => this.nameSite(write),
      );
    return { ofClients: list(true), ofServices: list(false) };
  }

  #onSent(call: Call): void {
    const { from, to, request } = call;
    this.callCount++;
    if (!this.#clients.has(from) && !this.#services.has(from)) return;
    if (this.isFull || request.isHandshake === true || request.isRead === true) return;
    if (this.#exemptions.some((matches) => matches(from, to, request.operation) || matches(from, to, request.kind)))
      return;
    if (this.keepsAll || request.isPartial === true) {
      this.#searchUnread();
      this.#keep(call);
    } else this.#searchLater(call, "sent");
  }

  #searchLater(call: Call, phase: "sent" | "returned"): void {
    if (this.#seeksIds && this.#unread.push({ call, phase }) >= UNREAD_MAX) this.#searchUnread();
  }

  #searchUnread(): void {
    const hasId = (part: CallRequest): boolean => listRequestIds(part).length > 0;
    for (const { call, phase } of this.#unread.splice(0)) {
      if (phase === "returned") {
        if (this.#undecided.has(call) && listAnswerIds(call).length > 0) this.#keep(call);
      } else if ((call.request.parts ?? [call.request]).some(hasId)) this.#keep(call);
      else this.#undecided.add(call);
    }
  }

  #keep(call: Call): void {
    const isFromClient = this.#clients.has(call.from);
    for (const request of call.request.parts ?? [call.request])
      if (request.control === undefined && request.isRead !== true) this.#writes.push({ call, request, isFromClient });
  }
}

export const writeLog = defineView((views) => new WriteLog(views));

export function listAnswerIds(call: Call): string[] {
  return listAnswerFields(call).flatMap(({ value }) => listDistinctive(value));
}

/** The access that says what a write does. A fence's update beside an insert only guards it. */
export function findChange({ append, accesses = [] }: CallRequest): Access | undefined {
  return append ?? accesses.find(({ mode }) => mode === "insert") ?? accesses.find(({ mode }) => mode !== "read");
}

/** An insert has one name for any number of rows. An update has one for each state that it sets, since `failed` is no `shipped`. */
function nameOperation({ call, request }: Attempt): string {
  const { kind, site } = request;
  if (call.decoder.isForServices === true) return kind.replace(/\/\*(?=\/|$)/g, "/:id");
  const change = findChange(request);
  const name = (change?.place ?? change?.name ?? "").toLowerCase();
  const at = kind.toLowerCase().search(new RegExp(`(?<![\\w$])${RegExp.escape(name)}(?![\\w$])`));
  if (site !== undefined || change === undefined || at < 0) return site ?? kind;
  const end = kind.indexOf(" ", at);
  const head = end < 0 ? kind : kind.slice(0, end);
  if (change.mode === "insert") return head;
  const [, state] = Object.entries(change.sets ?? {}).find(([column]) => STATE_COLUMN.test(column)) ?? [];
  return /^[a-z_-]{1,30}$/i.test(state ?? "") ? `${head} *${state ?? ""}*` : kind;
}
