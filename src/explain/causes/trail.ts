// The trail of a value: where the acknowledged write ended on the nodes that the wrong answer asked. A write *removed* it, a *restart*
// lost it, the node had it and *refused* it, or it *never arrived*.
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import { Holds, type Life, type Step } from "../../trace/steps.ts";
import { findLostMessages } from "./lost-messages.ts";
import type { StepReader } from "./step-reader.ts";
import type { Operation, Subject } from "./subject.ts";

const FILE_WRITE = /(^|\.)(append|write)(File|v)?(Sync)?$/;

export interface TrailFacts {
  /** The value was on a node that the answer asked. */
  readonly ends: CodeFact[];
  /** It was on its way there. */
  readonly ways: CodeFact[];
}

export class Trail {
  readonly #reader: StepReader;
  readonly #subject: Subject;
  /** The steps of the wrong answer, and those before it that held the value. */
  readonly #asking: readonly Step[];
  readonly #seen: readonly Step[];
  /** A deletion and an addition have no value of their own, so their trail is that of their key. */
  readonly #bit: number;
  readonly #value: string;

  constructor(reader: StepReader, subject: Subject, wrong: Operation) {
    this.#reader = reader;
    this.#subject = subject;
    this.#bit = subject.lost === undefined ? Holds.key : Holds.lost;
    this.#value = subject.lost ?? `the change of ${subject.key ?? "the entry"}`;
    this.#asking = reader.listOperation(wrong);
    const bits = this.#bit | Holds.shown;
    this.#seen = reader.log.steps.filter(
      ({ record, holds, held = 0 }) => record < wrong.since && (holds | held) & bits,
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
      return {
        ends: ends.length > 0 ? ends : holders.slice(-1).flatMap((read) => this.#findLastChange(read)),
        ways: [],
      };
    }
    const stories = [...asked].map((life) => this.#findEnd(life)).filter(({ length }) => length > 0);
    const ends = stories.sort(([a], [b]) => (a?.time ?? 0) - (b?.time ?? 0)).flat();
    const unreached = [...asked]
      .map(({ node }) => node)
      .filter((node) => !this.#seen.some((step) => this.#has(step, node)));
    const [send = [], ...others] = findLostMessages(this.#reader, this.#subject, unreached);
    const alone = findLoneAcknowledgement(this.#reader, this.#subject, ends[0]?.time ?? 0);
    if (ends.length > 0) return { ends: [...ends.slice(0, 1), ...alone.slice(0, 1), ...ends.slice(1)], ways: [] };
    return { ends, ways: [send, ...alone, ...others].flat() };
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
    return own.length > 0 ? this.#findRefusal(own, stores) : this.#findRestart(life);
  }

  /** True if the wrong answer has read the variable that a step has changed. */
  #isRead({ place, life }: Step): boolean {
    const name = nameRoot(place.name);
    return this.#asking.some(
      (step) => step.life === life && step.kind === "read" && nameRoot(step.place.name) === name,
    );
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
    const removal =
      lasting.findLast((step) => this.#isRead(step)) ??
      (stores.some((one) => this.#isRead(one)) ? undefined : lasting.at(-1));
    if (removal === undefined) return [];
    if (shown !== undefined && !(removal.holds & Holds.shown)) {
      const returned = this.#findReturn(life, removal.index);
      if (returned.length > 0) return returned;
    }
    const action =
      removal.holds & Holds.shown ? `replaces ${this.#value} by ${shown} in` : `removes ${this.#value} from`;
    return [this.#reader.tell(removal, `${action} ${removal.place.name}{}`), ...this.#tellReasons(removal)];
  }

  /** The write that has stored the shown value again, or a second time. */
  #findReturn(life: Life, after = -1): CodeFact[] {
    const stores = this.#seen.filter(
      (step) => step.life === life && step.index > after && isStored(step) && step.holds & Holds.shown,
    );
    const store = stores.findLast((step) => this.#isRead(step)) ?? stores.at(-1);
    if (store === undefined) return [];
    const isAgain = stores.some(({ place, index }) => index < store.index && place === store.place);
    const words = `puts ${this.#subject.shown}${isAgain ? " again" : ""} into ${store.place.name}{}`;
    return [this.#reader.tell(store, words), ...this.#tellReasons(store)];
  }

  #findLastChange({ set }: Step): CodeFact[] {
    return set === undefined || set.record < this.#subject.since
      ? []
      : [this.#reader.tell(set, `last changes ${this.#subject.key} in ${set.place.name}{}`)];
  }

  /** The call that led to a write, and the conditions on its way there. A function that has returned before is not on that way. */
  #tellReasons(write: Step): CodeFact[] {
    const callers = this.#reader.listCallers(write);
    const way = new Set([write, ...callers].map(({ call }) => call));
    const before = this.#reader.listEvent(write).filter(({ index, call }) => index < write.index && way.has(call));
    const caller = callers.find(({ place }) => place.file !== write.place.file) ?? callers[0];
    return [
      ...(caller ? [this.#reader.tell(caller, `calls ${caller.place.name}() for that{}`)] : []),
      ...this.#listReasons(before).map((test) =>
        this.#reader.tell(test, `finds on its way there: ${this.#reader.describeTest(test)}{}`),
      ),
    ];
  }

  /** The last condition that looked at the value or its key, and the last one with an outcome that was new since the fault. */
  #listReasons(steps: readonly Step[]): Step[] {
    const bits = Holds.lost | Holds.shown | Holds.key;
    const tests = steps.filter(({ kind }) => kind === "test");
    const isAbout = (test: Step): boolean =>
      ((test.call.entry?.holds ?? 0) & bits) !== 0 || this.#reader.listInside(test).some(({ holds }) => holds & bits);
    const about = tests.filter(isAbout);
    const found = [about.findLast(({ isNew }) => isNew), about.at(-1), tests.findLast(({ isNew }) => isNew)];
    return [...new Set(found)].filter((test) => test !== undefined);
  }

  #findRefusal(own: readonly Step[], stores: readonly Step[]): CodeFact[] {
    const last = own.at(-1) as Step;
    const events = new Map(own.map((step) => [step.cause, step]));
    const steps = [...events.values()].flatMap((step) => this.#reader.listEvent(step));
    const store = stores.at(-1);
    const state = store === undefined ? `has ${this.#value} in hand` : `has ${this.#value} in ${store.place.name}`;
    const [reason, ...others] = this.#listReasons(steps.filter(({ index }) => index > (own[0]?.index ?? 0)));
    if (store !== undefined) return [this.#reader.tell(store, `${state}{}, which the answer does not read`)];
    if (reason === undefined) return [this.#reader.tell(last, `${state}{}, and keeps it in no variable`)];
    return [
      this.#reader.tell(reason, `${state}, and keeps it in no variable: ${this.#reader.describeTest(reason)}{}`),
      ...others.map((test) => this.#reader.tell(test, `finds that ${this.#reader.describeTest(test)}{}`)),
    ];
  }

  #findRestart(life: Life): CodeFact[] {
    const earlier = this.#seen.filter((step) => this.#has(step, life.node) && step.time < life.startedAt);
    const { points = [] } = this.#subject.trace.origins ?? {};
    const isOnDisk = ({ kind, place }: Step): boolean =>
      kind === "pass" &&
      FILE_WRITE.test(place.name) &&
      points.some(({ stack, record }) => {
        const own = this.#subject.trace.record(record);
        const isHere = stack.some(
          ({ file, line }) => file === place.file && line >= place.line && line <= place.lastLine,
        );
        return isHere && own.kind === "point" && own.name === "disk.write";
      });
    const saved = earlier.findLast(isOnDisk);
    const store = earlier.findLast(isStored);
    const end = "After its restart, its code does not see it again";
    if (saved !== undefined) return [this.#reader.tell(saved, `writes ${this.#value} to a file{}. ${end}`)];
    return store === undefined
      ? []
      : [this.#reader.tell(store, `keeps ${this.#value} in ${store.place.name}{}. ${end}`)];
  }
}

/** The function that had the value stored, if the write was acknowledged although no other node had seen it until some time. */
function findLoneAcknowledgement(reader: StepReader, { write, lost }: Subject, until: Micros): CodeFact[] {
  if (write === undefined) return [];
  const { node, id, time } = write.answer;
  const own = reader.log.steps.filter((step) => step.time <= Math.max(time, until) && step.holds & Holds.lost);
  const store = own.find(isStored);
  if (store === undefined || store.record >= id || own.some(({ life }) => life.node !== node)) return [];
  const callers = reader.listCallers(store);
  // The file of the store is mostly that of a log or a table, which knows nothing of other nodes.
  const caller = callers.find(({ place }) => place.file !== store.place.file) ?? callers[0];
  const end = "and acknowledges it before the code of any other node has seen it";
  const stored = `puts ${lost} into ${store.place.name}{}`;
  if (caller === undefined) return [reader.tell(store, `${stored}, ${end}`)];
  return [reader.tell(caller, `passes ${lost} to ${caller.place.name}(){}, ${end}`), reader.tell(store, stored)];
}

function isStored({ kind, path }: Step): boolean {
  return kind === "write" && path !== undefined;
}

/** `this.#items` for `this.#items[key].value`. */
function nameRoot(name: string): string {
  return /^(this\.)?[#\w$]+/.exec(name)?.[0] ?? name;
}
