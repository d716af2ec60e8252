// What the programs of one world have asserted. A broken or unreadable assertion becomes a record. All others are only noted, so that
// adding one to a program changes no digest.
//
// A *site* is one assertion: a line of code and a message, apart from the numbers in it. So two lines are two sites, and so are the
// messages that one line gets in a loop or a helper. A stack trace is costly, and is taken only for a new message or a failure.
import { inspect } from "node:util";
import {
  COMPONENT_KEY,
  findConditionProblem,
  OWN_NODE,
  readName,
  readReport,
  REPORT_KINDS,
} from "../../ports/assertion-values.ts";
import { shortenContent, type Content } from "../../ports/content.ts";
import type { AssertionCall, AssertionKind } from "../../ports/events.ts";
import { maskVariableWords } from "../../text/variable-words.ts";
import type { Micros } from "../../trace/record.ts";
import type { TraceWriter } from "../../trace/trace-writer.ts";
import { outsideNodes } from "../node/patches/sandbox.ts";
import type { BusyTime } from "./busy-time.ts";
import { Reports } from "./reports.ts";
import { SECOND } from "../../text/units.ts";

/** Messages may have words in them that are data. Beyond this number, those of one line are one site, until they break. */
const SITES_OF_LINE_MAX = 5_000;
const MESSAGES_MAX = 20_000;
/** More messages of one `sometimes` that differ in their numbers have ids in them, and are no list of cases. */
const CASES_MAX = 32;
const SHOWN = { breakLength: Infinity, compact: true, maxStringLength: 80, maxArrayLength: 8, depth: 2 } as const;

/** `assert` stands for a failure of `node:assert` or `console.assert`. */
export interface Assertion extends Omit<AssertionCall, "kind" | "callee"> {
  readonly kind: AssertionKind | "assert";
  readonly callee?: AssertionCall["callee"];
  /** True if Node.js has made its message of the values. */
  readonly isGenerated?: boolean;
  /** Present for a line of a command's file. */
  readonly written?: WrittenAssertion;
}

export interface WrittenAssertion {
  /** `file:line`, or empty. */
  readonly place: string;
  /** True for that of an SDK, which demands a constant message and takes it for the identity. */
  readonly isConstant?: boolean;
  /** True if the line only says that the assertion exists. */
  readonly isDeclaration?: boolean;
  /** True if it holds by not being reached. */
  readonly isOptional?: boolean;
  /** Its value or its details, if the program has read them itself. */
  readonly content?: Content | undefined;
}

/** One assertion in one run. */
export interface AssertionSite extends Pick<Assertion, "kind" | "isGenerated" | "written"> {
  /** Its first message, which may have a secret. */
  readonly name: string;
  /** At its first call. Empty for a command. */
  readonly stack: string;
  /** The nodes that have called it. */
  readonly nodes: Set<string>;
  /** When its condition first held. */
  trueAt: Micros | undefined;
  /** What its records have as `site`. Absent until it has one. */
  id?: string;
  isBroken?: true;
  isUnreadable?: true;
  /** True if its calls have had several messages. */
  isVarying?: true;
  /** For a `sometimes` whose messages all came at one moment, as in a loop: when each was first true. */
  cases?: Map<string, Micros | undefined> | undefined;
  readonly firstAt: Micros;
}

/** The process that makes a call. */
export interface Caller {
  readonly node: string;
  readonly busy: BusyTime;
  readonly isOpen: boolean;
  /** The time that its code has reached, which may be ahead of the world's. */
  readonly now: Micros;
}

type Fields = Readonly<Record<string, string | number | boolean>>;

export class AssertionLog {
  /** Called at each fault point, before its next statement. */
  onFaultPoint: ((caller: Caller, name: string) => void) | undefined;
  /** Called when a program publishes a state of its own, before its next statement. */
  readonly stateWatchers = new Set<(caller: Caller, key: string, value: string) => void>();
  /** Each says whether a call of `rarely` is true. */
  readonly rareChoices = new Set<(node: string, name: string) => boolean>();
  readonly #trace: TraceWriter;
  /** By line, and then by message without its numbers. */
  readonly #sites = new Map<string, Map<string, AssertionSite>>();
  readonly #byMessage = new Map<string, AssertionSite>();
  readonly #reports = new Reports();
  /** By site: the second of its latest record of each name and node. */
  readonly #recorded = new Map<AssertionSite, Map<string, number>>();

  constructor(trace: TraceWriter) {
    this.#trace = trace;
  }

  get sites(): readonly AssertionSite[] {
    return [...this.#sites.values()]
      .flatMap((ofLine) => [...ofLine.values()])
      .flatMap((site): AssertionSite | AssertionSite[] => {
        const { isVarying, cases, ...own } = site;
        return isVarying && cases ? [...cases].map(([name, trueAt]) => ({ ...own, name, trueAt, cases })) : site;
      });
  }

  /** The rest of an event still runs after a fault has ended its process. Its calls then never happened. */
  note(caller: Caller, call: Assertion): void {
    if (!caller.isOpen) return;
    const { kind, written } = call;
    const name = readName(call.name);
    if (written?.isDeclaration === true) return void this.#locate(call, name, written.place);
    if (REPORT_KINDS.includes(kind)) return this.#noteReport(caller, call, name);
    if (kind === "rarely") call.isTrue = [...this.rareChoices].some((choose) => choose(caller.node, name));
    const content = written?.content;
    const problem = content !== undefined && "problem" in content ? content.problem : findConditionProblem(call);
    const isBroken = !call.isTrue && problem === undefined && kind !== "sometimes" && kind !== "rarely";
    const site = isBroken ? this.#locate(call, name, findLine(call), true) : this.#findSite(call, name);
    this.#count(site, caller, { name, isTrue: call.isTrue && problem === undefined });
    if (kind === "faultPoint") this.onFaultPoint?.(caller, name);
    else if (problem !== undefined) caller.busy.inTurn(() => this.#record(site, caller, { name, problem }));
    else if (isBroken) {
      const values = content !== undefined && "text" in content ? content.text : showDetails(call.value);
      caller.busy.inTurn(() => this.#record(site, caller, { name, ...(values !== "" && { values }) }));
    }
  }

  /** The line is taken at once, since the stack is gone by the time at which the world compares the report. */
  #noteReport(caller: Caller, call: Assertion, name: string): void {
    const content = call.written?.content ?? readReport(call);
    const site = this.#findSite(call, name);
    const { node, now: time } = caller;
    const key = name.replaceAll(OWN_NODE, node);
    this.#count(site, caller, { name, isTrue: true });
    caller.busy.inTurn(() => {
      if ("problem" in content) return this.#record(site, caller, { name, ...content });
      const first = this.#reports.add(call.kind, shortenContent(key), { node, time, text: content.text });
      if (first === undefined) return;
      const earlier = { firstNode: first.node, firstTime: first.time, firstValue: first.text };
      this.#record(site, caller, {
        name: key,
        values: content.text,
        ...earlier,
        ...(key.startsWith(COMPONENT_KEY) && { isOfComponent: true }),
      });
    });
  }

  #count(site: AssertionSite, { node }: Caller, { name, isTrue }: { name: string; isTrue: boolean }): void {
    const { time } = this.#trace;
    site.nodes.add(node);
    if (isTrue) site.trueAt ??= time;
    if (name !== site.name) site.isVarying = true;
    const { cases } = site;
    if (cases === undefined) return;
    if (!cases.has(name) && (time !== site.firstAt || cases.size === CASES_MAX)) site.cases = undefined;
    else cases.set(name, cases.get(name) ?? (isTrue ? time : undefined));
  }

  /** A message that has been seen stands for its line. So does the shape of a key, since keys are as many as the data. */
  #findSite(call: Assertion, name: string): AssertionSite {
    const known = this.#byMessage.get(name);
    if (known?.kind === call.kind) return known;
    const isFull = this.#byMessage.size >= MESSAGES_MAX;
    const key = isFull || REPORT_KINDS.includes(call.kind) ? `${call.kind} ${maskVariableWords(name)}` : undefined;
    const site = this.#byMessage.get(key ?? `${call.kind} ${name}`) ?? this.#locate(call, name, findLine(call));
    if (this.#byMessage.size < 2 * MESSAGES_MAX)
      this.#byMessage.set(key ?? (known === undefined ? name : `${call.kind} ${name}`), site);
    return site;
  }

  /** @param isBroken  A failure gets a site of its own for longer. */
  #locate(
    { kind, isGenerated = false, written }: Assertion,
    name: string,
    line: string,
    isBroken = false,
  ): AssertionSite {
    const isConstant = written?.isConstant === true;
    const sites = this.#sites.getOrInsertComputed(
      isConstant ? kind : `${kind} ${line}`,
      () => new Map<string, AssertionSite>(),
    );
    // Faults name the last two, and so need their names whole.
    const shape = isGenerated
      ? ""
      : isConstant || kind === "faultPoint" || kind === "rarely"
        ? name
        : maskVariableWords(name);
    const isListed = sites.has(shape) || sites.size < SITES_OF_LINE_MAX * (isBroken ? 2 : 1);
    return sites.getOrInsertComputed(isListed ? shape : "…", () => ({
      kind,
      name: isListed ? name : "…",
      stack: written === undefined ? line : "",
      isGenerated,
      ...(written && { written }),
      nodes: new Set(),
      trueAt: undefined,
      firstAt: this.#trace.time,
      cases: kind === "sometimes" && isListed && written === undefined ? new Map() : undefined,
    }));
  }

  /** A broken invariant tends to stay broken, so each site and node gets one record a second. */
  #record(site: AssertionSite, { node }: Caller, fields: Fields): void {
    const isUnreadable = "problem" in fields;
    const name = isUnreadable ? "assertion.unreadable" : "assertion.broken";
    const second = isUnreadable ? 0 : Math.floor(this.#trace.time / SECOND);
    const seconds = this.#recorded.getOrInsertComputed(site, () => new Map<string, number>());
    if (seconds.get(`${name} ${node}`) === second) return;
    seconds.set(`${name} ${node}`, second);
    site[isUnreadable ? "isUnreadable" : "isBroken"] = true;
    site.id ??= String(this.#recorded.size);
    this.#trace.pointAt(0, this.#trace.name(node), name, { kind: site.kind, site: site.id, ...fields });
  }
}

function showDetails(details: unknown): string {
  try {
    return details === undefined ? "" : outsideNodes(() => inspect(details, SHOWN));
  } catch {
    return "details that throw when they are printed";
  }
}

/** The caller's frame. Outside the node, the stack has the paths of the host and has passed the source maps. */
function findLine({ callee, written }: Assertion): string {
  if (written !== undefined) return written.place;
  return outsideNodes(() => {
    const holder = new Error();
    Error.captureStackTrace(holder, callee);
    const frames = (holder.stack ?? "").split("\n").slice(1);
    // The name of a function depends on who has called it.
    const frame = frames.find((own) => /:\d+:\d+\)?$/.test(own) && !/\bnode:/.test(own)) ?? "";
    return frame.replace(/^\s*at .*? \((.*)\)$/, "    at $1");
  });
}
