// Keeps those steps of the project's code that bear on a failure. Of all others it keeps a summary: the last write of each variable,
// and the rhythm of its writes.
import { relative, resolve } from "node:path";
import { isObject, readField } from "../../../data/read-safely.ts";
import {
  ANY_KEY,
  type Access,
  type Call,
  type PathStep,
  type StepListener,
  type StepSite,
  type Write,
} from "../../../sim/node/api/variable-watcher.ts";
import type { SimWorld } from "../../../sim/world.ts";
import { maskSource } from "../../../text/secrets/masks.ts";
import type { Micros } from "../../../trace/record.ts";
import {
  addBeat,
  Holds,
  type Inquiry,
  type Life,
  type Rhythm,
  type Step,
  type StepCall,
  type StepLog,
  type StepPlace,
} from "../../../trace/steps.ts";
import { formatValue } from "../../../trace/variables.ts";
import type { Disclosure } from "./disclosure.ts";
import { ValueScanner } from "./value-scanner.ts";

/** About 60 MB. */
export const STEPS_MAX = 200_000;
/** Of one event, so that a long loop leaves room for others. */
const EVENT_STEPS_MAX = 20_000;
const ARGUMENTS_MAX = 8;
/** What a process does in this time after its start has no rhythm. */
const START_UP: Micros = 50_000;

export class StepRecorder {
  readonly #inquiry: Inquiry;
  readonly #cluster: SimWorld;
  readonly #scanner: ValueScanner;
  /** The bits for which an event is kept. */
  readonly #wanted: number;
  readonly #places = new Map<StepSite, StepPlace>();
  readonly #calls = new WeakMap<Call, StepCall>();
  readonly #cells = new WeakMap<object, Map<unknown, Rhythm>>();
  readonly #kept: Step[] = [];
  /** Inside a node, the working directory is that of the node. */
  readonly #folder = resolve(".");
  #count = 0;
  #fullAt: Micros | undefined;

  constructor(inquiry: Inquiry, cluster: SimWorld) {
    this.#inquiry = inquiry;
    this.#cluster = cluster;
    this.#scanner = new ValueScanner(inquiry);
    this.#wanted = Holds.lost | Holds.shown | (inquiry.lost === undefined ? Holds.key : 0);
  }

  createListener(node: string): StepListener {
    const { kernel } = this.#cluster;
    const life: Life = { node, startedAt: kernel.now };
    let event: Step[] = [];
    /** The arguments of the call that is about to begin. */
    let passed: Step[] = [];
    let writes: (readonly [Write, Step])[] = [];
    const isOn = (): boolean => kernel.now <= this.#inquiry.until;
    const add = (step: Step): void => {
      if (event.length < EVENT_STEPS_MAX) event.push(step);
    };
    const readCount = (): number => this.#count;
    return {
      get count() {
        return readCount();
      },
      onValue: (kind, site, call, value) => {
        if (!isOn()) return;
        const step = this.#onValue(kind, { site, call, value }, life);
        if (step === undefined) return;
        if (kind === "enter") link(step, passed);
        passed =
          kind === "pass"
            ? [...passed.filter(({ place }) => place.text === step.place.text), step].slice(-ARGUMENTS_MAX)
            : [];
        if (kind !== "pass" || (step.holds & ~Holds.unknown) !== 0) add(step);
      },
      onTest: (site, call, from, value) => {
        if (!isOn()) return;
        const step = this.#create("test", { site, call, value }, life, 0);
        step.from = from;
        step.call.test = step;
        add(step);
      },
      onRead: (read) => {
        const step = isOn() ? this.#onRead(read, life) : undefined;
        if (step !== undefined) add(step);
      },
      onWrite: (write) => {
        if (!isOn()) return;
        const step = this.#onWrite(write, life);
        if (writes.length < EVENT_STEPS_MAX) writes.push([write, step]);
        add(step);
      },
      onEventEnd: (findPath) => {
        for (const [write, step] of writes) step.path = findPath(write);
        this.#keep(event);
        event = [];
        writes = [];
        passed = [];
      },
    };
  }

  finish(disclosure: Disclosure): StepLog {
    return {
      steps: this.#kept.sort((a, b) => a.index - b.index),
      fullAt: this.#fullAt,
      show({ kind, value, place, path, set }) {
        if (value === undefined || kind === "catch") return value?.toString();
        // The name in the code and that of the variable may each be that of a secret.
        const parent = (path ?? set?.path) as PathStep | undefined;
        const own: PathStep = { parent, type: "field", name: place.name.replace(/[^\w#]+/g, ".") };
        return formatValue(disclosure.showValue(own, value, undefined));
      },
      showPath: ({ path }) => path && disclosure.showPath(path as PathStep),
    };
  }

  #onValue(kind: Step["kind"], seen: Pick<Access, "site" | "call" | "value">, life: Life): Step | undefined {
    const { site, call, value } = seen;
    if (kind === "catch") return this.#create(kind, { site, call, value: nameError(value) }, life, 0);
    const holds = this.#scan(value);
    if (kind === "enter") {
      const own: StepCall = {
        outer: call.outer && this.#findCall(call.outer),
        entry: undefined,
        test: undefined,
      };
      this.#calls.set(call, own);
      own.entry = this.#create(kind, seen, life, holds);
      return own.entry;
    }
    // A number may be the limit of a condition.
    const isIdle = (holds & ~Holds.unknown) === 0 && typeof value !== "number";
    return kind === "return" && isIdle ? undefined : this.#create(kind, seen, life, holds);
  }

  #onRead(read: Access, life: Life): Step | undefined {
    const { site, owner, key, value } = read;
    if (typeof value === "function") return undefined;
    const cells = this.#cells.get(owner);
    const isWhole = key === "length" || key === "size" || (Array.isArray(owner) && cells?.has(key) !== true);
    const { last: set, count = 0, longestGap = 0 } = cells?.get(isWhole ? ANY_KEY : key) ?? {};
    if (set === undefined && site.hasKey !== true && isObject(value)) return undefined;
    const step = this.#create("read", read, life, this.#scan(isObject(value) ? undefined : value, key));
    if (set === undefined) return step;
    return Object.assign(step, { set, rhythm: { count, longestGap } });
  }

  #onWrite(write: Write, life: Life): Step {
    const { site, owner, key, before, value } = write;
    const step = this.#create("write", write, life, this.#scan(value, key));
    step.held = before === value || before === undefined ? 0 : this.#scan(before, key);
    // A key stays in the step that removes its entry, but a value that was the key is gone.
    if (write.growth < 0) Object.assign(step, { holds: step.holds & Holds.key, held: step.held | step.holds });
    step.guard = step.call.test;
    const cells = this.#cells.getOrInsertComputed(owner, () => new Map<unknown, Rhythm>());
    this.#beat(cells, key, step);
    if (key !== ANY_KEY && (write.growth !== 0 || site.method !== undefined)) this.#beat(cells, ANY_KEY, step);
    // The last write of an entry that is gone is kept only for the key of the failure.
    if (write.growth < 0 && (step.holds & Holds.key) === 0) cells.delete(key);
    return step;
  }

  #scan(value: unknown, key?: unknown): number {
    return this.#cluster.trace.count >= this.#inquiry.since ? this.#scanner.scan(value, key) : 0;
  }

  #create(
    kind: Step["kind"],
    { site, call, value }: Pick<Access, "site" | "call" | "value">,
    life: Life,
    holds: number,
  ): Step {
    const { kernel, trace } = this.#cluster;
    const isPlain = value === null || /^(string|number|boolean)$/.test(typeof value);
    return {
      kind,
      place: this.#findPlace(site),
      life,
      call: this.#findCall(call),
      index: this.#count++,
      time: kernel.now,
      record: trace.count - 1,
      cause: trace.cause,
      holds,
      value: isPlain ? (value as Step["value"]) : undefined,
    };
  }

  #beat(rhythms: Map<unknown, Rhythm>, key: unknown, step: Step): void {
    const rhythm = rhythms.getOrInsertComputed(key, () => ({ count: 0, longestGap: 0, last: step }));
    if (rhythm.last.time > step.life.startedAt + START_UP) addBeat(rhythm, step, this.#inquiry.faultAt);
    else rhythm.last = step;
  }

  #keep(event: readonly Step[]): void {
    const [first] = event;
    const last = event.at(-1);
    if (first === undefined || last === undefined) return;
    const isInWindow = this.#inquiry.windows.some(([from, to]) => last.record >= from && first.record <= to);
    if (!isInWindow && !event.some(({ holds, held = 0 }) => (holds | held) & this.#wanted)) return;
    if (this.#kept.length + event.length > STEPS_MAX) this.#fullAt ??= first.time;
    if (this.#fullAt === undefined) for (const step of event) this.#kept.push(step);
  }

  #findCall(call: Call): StepCall {
    return this.#calls.getOrInsertComputed(call, () => ({ outer: undefined, entry: undefined, test: undefined }));
  }

  #findPlace(site: StepSite): StepPlace {
    return this.#places.getOrInsertComputed(site, ({ file, line, lastLine, owner, code, text, name }) => ({
      file: relative(this.#folder, file).replaceAll("\\", "/"),
      line,
      lastLine,
      owner,
      code: maskSource(code),
      text: maskSource(text),
      name: maskSource(name),
    }));
  }
}

/** Joins a call with its arguments, if they were passed to a function of its name. A package may have called it instead. */
function link(entry: Step, passed: readonly Step[]): void {
  const caller = passed.at(-1);
  if (caller?.place.name.split(".").at(-1) !== entry.place.owner) return;
  entry.caller = caller;
  for (const step of passed) step.isOwn = true;
}

/** The message of an error may hold anything. */
function nameError(error: unknown): string | undefined {
  if (!isObject(error)) return undefined;
  const code = readField(error, "code");
  return typeof code === "string" && /^[A-Z][A-Z_]{2,40}$/.test(code) ? code : nameError(readField(error, "cause"));
}
