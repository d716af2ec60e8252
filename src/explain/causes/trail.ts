// The trail of a value: where the acknowledged write ended on the nodes that the wrong answer asked. A write *removed* it, a *restart*
// lost it, the node had it and *refused* it, or its code *ignored* the message.
import { PROMISE_WORDS } from "../../results/promises.ts";
import { createMarkPattern } from "../../text/marks.ts";
import { preferProject, type CodeFact } from "../../trace/origins.ts";
import { isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { TraceRecord } from "../../trace/record.ts";
import { Holds, type Life, type Step } from "../../trace/steps.ts";
import { hasToken, readText } from "../cluster/value-search.ts";
import type { StepReader } from "./step-reader.ts";
import type { Operation, ReadSubject } from "./subject.ts";
import { isOfLeadership } from "./takeovers.ts";

export interface TrailFacts {
  /** The value was on a node that the answer asked. */
  readonly ends: CodeFact[];
  /** It reached no other node. */
  readonly ways: CodeFact[];
  /** The number of nodes that had it at its acknowledgement, if most of those with the same code had not. */
  readonly minority?: number | undefined;
}

export class Trail {
  readonly #reader: StepReader;
  readonly #subject: ReadSubject;
  /** The steps of the wrong answer, and those before it that held the value. */
  readonly #asking: readonly Step[];
  readonly #seen: readonly Step[];
  /** A deletion and an addition have no value of their own, so their trail is that of their key. */
  readonly #bit: number;
  readonly #value: string;

  constructor(reader: StepReader, subject: ReadSubject, wrong: Operation) {
    this.#reader = reader;
    this.#subject = subject;
    this.#bit = subject.lost === undefined ? Holds.key : Holds.lost;
    this.#value = subject.lost ?? `the change of ${subject.key ?? "the entry"}`;
    this.#asking = reader.listOperation(wrong);
    const bits = this.#bit | Holds.shown;
    // A client that asks for the value has it in its request, and brings it nowhere. Neither does the node that has passed the write on.
    this.#seen = reader.log.steps.filter(
      (step) =>
        step.record < wrong.since &&
        (step.holds | (step.held ?? 0)) & bits &&
        (isStored(step) || (step.record >= (subject.write?.since ?? 0) && !this.#isOfClient(step))),
    );
  }

  follow(): TrailFacts {
    const { lost, shown, wrong } = this.#subject;
    // The node that has read the entry, which need not be the one that has answered.
    const readers = this.#asking.filter(({ kind, holds }) => kind === "read" && holds & (Holds.key | Holds.shown));
    const answering = this.#asking.filter(({ life }) => life.node === wrong[0]?.answer.node);
    const holders = readers.filter(({ set }) => set?.path !== undefined);
    const keepers = new Set(this.#seen.filter(isStored).map(({ life }) => life.node));
    const keeping = this.#asking.filter(({ life }) => keepers.has(life.node));
    const first = [holders, readers, keeping, answering].find(({ length }) => length > 0) ?? [];
    const asked = new Set(first.map(({ life }) => life));
    if (lost === undefined) {
      const ends = [...asked].flatMap((life) => (shown === undefined ? [] : this.#findReturn(life)));
      return { ends, ways: [] };
    }
    const stories = [...asked].map((life) => this.#findEnd(life)).filter(({ length }) => length > 0);
    const [earliest = []] = stories.sort(([a], [b]) => (a?.time ?? 0) - (b?.time ?? 0));
    // An older value does no damage on a node that has never seen the newer one.
    const knowing = [...asked].filter(({ node }) => this.#seen.some((step) => this.#has(step, node)));
    const ends = earliest.length > 0 ? earliest : knowing.flatMap((life) => this.#findReturn(life));
    const minority = this.#countMinority();
    const { checker, violation } = this.#subject;
    const hasFailed = violation.anomaly?.operations.some(
      ({ outcome, value }) => outcome !== "ok" && (value === lost || value === Number(lost)),
    );
    const isAlone = minority === 1 && checker !== PROMISE_WORDS.agree.rule && hasFailed !== true;
    const alone = isAlone ? findLoneAcknowledgement(this.#reader, this.#subject, ends[0]?.time ?? 0) : [];
    const isUnsent = checker === PROMISE_WORDS.agree.rule && ends.length === 0;
    return { ends, ways: isUnsent ? [...asked].flatMap((life) => this.#findAttempt(life)) : alone, minority };
  }

  #countMinority(): number | undefined {
    const { write, wrong, programs } = this.#subject;
    const { node = "", id = Infinity } = write?.answer ?? {};
    const alike = [...programs.keys()].filter((other) => programs.get(other) === programs.get(node));
    const { length } = alike.filter((other) => this.#seen.some((step) => step.record < id && this.#has(step, other)));
    const isKnown = id < (wrong[0]?.since ?? 0);
    return isKnown && 2 * length < alike.length ? length : undefined;
  }

  /** True for a step in the handling of a client's request, other than the write itself. */
  #isOfClient({ cause }: Step): boolean {
    const { write, trace, members } = this.#subject;
    const request = cause > (write?.answer.id ?? Infinity) ? trace.record(cause) : undefined;
    return request?.kind === "delivered" && !members.has(request.from);
  }

  #has({ life, holds }: Step, node: string): boolean {
    return life.node === node && (holds & this.#bit) !== 0;
  }

  #findEnd(life: Life): CodeFact[] {
    const own = this.#seen.filter((step) => step.life === life && step.holds & Holds.lost);
    const stores = own.filter(isStored);
    const removal = this.#findRemoval(life, stores);
    if (removal.length > 0) return removal;
    if (stores.some((store) => this.#isRead(store))) return [];
    if (own.length > 0) return this.#findRefusal(own);
    return this.#seen.some((step) => this.#has(step, life.node)) ? this.#findRestart(life) : this.#findIgnored(life);
  }

  /** For a node that has stopped taking in its messages, as when it has removed a listener. */
  #findIgnored({ node, startedAt }: Life): CodeFact[] {
    const isOfMember = (one: TraceRecord): boolean => one.kind === "delivered" && this.#subject.members.has(one.from);
    const own = this.#findMessage((one) => one.node === node && one.time >= startedAt && isOfMember(one));
    if (own?.kind !== "delivered") return [];
    const text = `receives ${this.#value} from ${own.from}, but its code never sees it`;
    return [{ time: own.time, record: own.id, node, text }];
  }

  /** The first such message with the value before the wrong answer. */
  #findMessage(isWanted: (record: TraceRecord) => boolean): TraceRecord | undefined {
    const { trace, since, wrong, field } = this.#subject;
    const pattern = createMarkPattern(this.#value, field);
    for (let id = since; id < (wrong[0]?.since ?? 0); id++) {
      const own = trace.record(id);
      if ("message" in own && isWanted(own) && pattern.test(readText(own))) return own;
    }
    return undefined;
  }

  /** A call with the value whose connection never opened, so that no message to that node has it. */
  #findAttempt({ node }: Life): CodeFact[] {
    if (this.#findMessage((one) => one.kind === "sent" && one.to === node)) return [];
    const { calls = [], unsent = [] } = this.#subject.trace.origins ?? {};
    const lines = [...calls, ...unsent].flatMap(({ to, stack }) => (to === node && preferProject(stack)[0]) || []);
    const isCall = ({ kind, holds, place }: Step): boolean =>
      kind === "pass" &&
      (holds & Holds.lost) !== 0 &&
      lines.some(({ file, line }) => file === place.file && place.line <= line && line <= place.lastLine);
    const call = this.#seen.find((step) => step.life.node !== node && isCall(step));
    const fact = call && this.#reader.tell(call, `tries to send ${this.#value} to ${node}{}. It never gets there`);
    return fact ? [{ ...fact, isAside: true, isAttempt: true }] : [];
  }

  /** True if the wrong answer has read the variable that a step has changed. @param bits  What that read must have held. */
  #isRead({ place, life }: Step, bits = 0): boolean {
    const name = nameRoot(place.name);
    const reads = this.#asking.filter((step) => step.life === life && step.kind === "read");
    return reads.some((step) => nameRoot(step.place.name) === name && (bits === 0 || (step.holds & bits) !== 0));
  }

  #findRemoval(life: Life, stores: readonly Step[]): CodeFact[] {
    const { shown } = this.#subject;
    const removals = this.#seen.filter(
      (step) =>
        step.life === life &&
        isStored(step) &&
        (step.held ?? 0) & Holds.lost &&
        !(step.holds & (Holds.lost | Holds.unknown)),
    );
    const lasting = removals.filter(
      ({ index, place }) =>
        !stores.some((one) => one.index > index && nameRoot(one.place.name) === nameRoot(place.name)),
    );
    // An entry may leave a queue for the place from which answers come.
    const removal = lasting.findLast((step) => this.#isRead(step));
    if (removal === undefined) return [];
    if (shown !== undefined && !(removal.holds & Holds.shown)) {
      const returned = this.#findReturn(life, removal.index);
      if (returned.length > 0) return returned;
    }
    const action =
      removal.holds & Holds.shown ? `replaces ${this.#value} by ${shown} in` : `removes ${this.#value} from`;
    return this.#tellChange(removal, `${action} ${removal.place.name}{}`);
  }

  /** The write that has stored the shown value again, or a second time. */
  #findReturn(life: Life, after = -1): CodeFact[] {
    const stores = this.#seen.filter(
      (step) => step.life === life && step.index > after && isStored(step) && step.holds & Holds.shown,
    );
    const store =
      this.#subject.lost === undefined
        ? (stores.findLast((step) => this.#isRead(step)) ?? stores.at(-1))
        : stores.findLast((step) => this.#isRead(step, Holds.key | Holds.shown) && this.#isOnOldMessage(step));
    if (store === undefined) return [];
    const isAgain = stores.some(({ place, index }) => index < store.index && place === store.place);
    const words = `puts ${this.#subject.shown}${isAgain ? " again" : ""} into ${store.place.name}{}`;
    return this.#tellChange(store, words);
  }

  /** True for a step on a member's message that has the shown value, and that changes an entry of the failed key to it. */
  #isOnOldMessage({ cause, holds, held = 0 }: Step): boolean {
    const { trace, members, shown = "" } = this.#subject;
    const message = cause < 0 ? undefined : trace.record(cause);
    const isChange = (holds & Holds.key) !== 0 && (held & Holds.shown) === 0;
    return isChange && message?.kind === "delivered" && members.has(message.from) && hasToken(message, shown);
  }

  /** With the call that led to it, since the function that changes a table seldom decides to. */
  #tellChange(write: Step, words: string): CodeFact[] {
    const caller = this.#reader.findCaller(write);
    const call = caller && this.#reader.tell(caller, `calls ${caller.place.name}() for that`);
    const change: CodeFact = { ...this.#reader.tell(write, words), isDecision: true };
    return call ? [change, { ...call, isAside: true }] : [change];
  }

  /** The last comparison that looked at the value or its key, on a node that never stored it. */
  #findRefusal(own: readonly Step[]): CodeFact[] {
    if (own.some(isStored)) return [];
    const events = new Map(own.map((step) => [step.cause, step]));
    const bits = Holds.lost | Holds.shown | Holds.key;
    const isAbout = (test: Step): boolean => {
      if (test.kind !== "test" || test.index < (own[0]?.index ?? 0)) return false;
      const inside = this.#reader.listInside(test);
      // To refuse the message of an old leader is right.
      if (inside.some(({ place }) => isOfLeadership(place.text))) return false;
      const isOrder = ((test.call.entry?.holds ?? 0) & bits) !== 0 && / [<>]=? /.test(test.place.text);
      return isOrder || inside.some(({ holds }) => holds & bits);
    };
    const reason = [...events.values()].flatMap((step) => this.#reader.listEvent(step)).findLast(isAbout);
    if (reason === undefined) return [];
    const words = `does not store ${this.#value}: ${this.#reader.describeTest(reason)}{}`;
    return [{ ...this.#reader.tell(reason, words), isDecision: true }];
  }

  /** No line has lost the value, so the fact has none. */
  #findRestart({ node, startedAt }: Life): CodeFact[] {
    const store = this.#seen.findLast((step) => this.#has(step, node) && step.time < startedAt && isStored(step));
    if (store === undefined) return [];
    const { trace } = this.#subject;
    const isRestart = (own: TraceRecord): boolean => own.node === node && isProcessRecord(own) && isStart(own);
    let start = trace.record(store.record + 1);
    while (start.time <= startedAt && !isRestart(start)) start = trace.record(start.id + 1);
    const text = `restarts without ${this.#value}, which it had in ${store.place.name}`;
    return [{ time: start.time, record: start.id, node, text }];
  }
}

/** The function that had the value stored, for a write that no other node had seen until it was lost, although a copy was due. */
function findLoneAcknowledgement(reader: StepReader, subject: ReadSubject, until: number): CodeFact[] {
  const { write, lost } = subject;
  const own = reader.log.steps.filter(({ holds }) => holds & Holds.lost);
  const store = own.find(isStored);
  if (store === undefined || own.some((step) => step.life.node !== write?.answer.node && step.time < until)) return [];
  if (!own.some((step) => isStored(step) && isReplicated(reader.log.showPath(step) ?? "", step.time, subject)))
    return [];
  const words = `acknowledges ${lost} before any other node has seen it`;
  return [{ ...reader.tell(reader.findCaller(store) ?? store, words), isAside: true }];
}

/** True if most of the earlier values in that variable's collection were on several nodes. A migration copies only the last ones. */
function isReplicated(path: string, until: number, { variables }: ReadSubject): boolean {
  const entries = Object.entries(variables.paths)
    .filter(([other]) => nameRoot(other) === nameRoot(path))
    .flatMap(([other, changes]) => changes.map((change) => ({ ...change, entry: `${other} ${change.value}` })))
    .filter(({ time, isInitial, value }) => time < until && isInitial !== true && value !== null);
  const holders = [...Map.groupBy(entries, ({ entry }) => entry).values()];
  return 2 * holders.filter((same) => same.some(({ node }) => node !== same[0]?.node)).length > holders.length;
}

function isStored({ kind, path }: Step): boolean {
  return kind === "write" && path !== undefined;
}

/** `this.#items` for `this.#items[key].value`. */
function nameRoot(name: string): string {
  return /^(this\.)?[#\w$]+/.exec(name)?.[0] ?? name;
}
