// Turns the entries of `observe` with `variable` or `expression` into states.
import { findKind, forEachEntry, isObject } from "../../../../data/read-safely.ts";
import { DataEncoder, NO_VALUE, SHAPE_FIELD, UNREAD, type EncodedData } from "../../../../data/state-data.ts";
import type { MachineService, ServiceDefinition } from "../../../../ports/machine.ts";
import type { ProcessTimer } from "../../../../ports/scheduler.ts";
import type { Timers } from "../../../../ports/timers.ts";
import type { NodeProcess } from "../../api/node-process.ts";
import { PLACEHOLDERS, type NamedVariable } from "../observe.ts";
import { evaluate, parseExpression, type Evaluation } from "./expression.ts";
import type { Roots } from "./roots.ts";

/** A process reads its files first, and until then its variables have only their defaults. No state waits longer than this for that. */
const LOADING_MS_MAX = 1_000;
/** A crossing that lies further ahead is checked again then. */
const WAIT_MS_MAX = 86_400_000;

/** The timers of the machine, which go on while the process is paused, and do not keep it alive. */
const MACHINE_TIMERS: ServiceDefinition<MachineService & { readonly timers: Timers }> = {
  protocol: "observe",
  start: ({ timers }) => ({ timers, receive: () => undefined, onProcessEnd: () => undefined }),
};

interface Entry {
  /** As in `observe`: `leads`, or `job>{id}` for each entry of a collection. */
  readonly name: string;
  readonly read: () => Evaluation;
  /** Its states, with their last texts. */
  values: Map<string, EncodedData> | undefined;
}

export class NamedStates {
  /** By name, of the entries that have given no state: the path that led nowhere. */
  readonly missing = new Map<string, string>();
  readonly #process: NodeProcess;
  readonly #roots: Roots;
  readonly #entries: readonly Entry[];
  readonly #encoder: DataEncoder;
  #isLoading = true;
  #timer: ProcessTimer | undefined;

  constructor(process: NodeProcess, roots: Roots, named: readonly (readonly [string, NamedVariable])[]) {
    this.#process = process;
    this.#roots = roots;
    this.#encoder = new DataEncoder(roots.readInstance);
    this.#entries = named.map(([name, source]) => ({ name, read: this.#createReader(source), values: undefined }));
    process.onEnd.push(() => this.#timer?.cancel());
  }

  /** Call it after each event. */
  update(): void {
    const { pool, time, scheduler } = this.#process;
    this.#isLoading &&= !pool.isIdle && time.peek() < LOADING_MS_MAX;
    if (!this.#isLoading) this.#record((write) => scheduler.inTurn(write));
  }

  #record(perform: (write: () => void) => void): void {
    const { observer, machine } = this.#process.ports;
    let nextMs = Infinity;
    for (const entry of this.#entries) {
      const found = entry.read();
      if (found.type === "value") nextMs = Math.min(nextMs, found.changesInMs);
      else if (entry.values === undefined) {
        this.missing.set(entry.name, found.path);
        continue;
      }
      const before = entry.values ?? new Map<string, EncodedData>();
      const values = this.#listStates(entry.name, found.type === "value" ? found.value : undefined);
      entry.values = values;
      this.missing.delete(entry.name);
      const gone = [...before.keys()].filter((key) => !values.has(key));
      for (const [key, { text, shape }] of [...values, ...gone.map((key) => [key, this.#format(undefined)] as const)]) {
        const last = before.get(key);
        if (last?.text === text && last.shape === shape) continue;
        perform(() => observer.state(key, text, shape === "" ? undefined : { [SHAPE_FIELD]: shape }));
      }
    }
    if (nextMs === Infinity) return this.#timer?.cancel();
    this.#timer ??= machine
      ?.service(MACHINE_TIMERS)
      .timers.create("observe", () => this.#record((write) => write())) as ProcessTimer | undefined;
    // A comparison changes just after its sides have met.
    this.#timer?.armMicros(Math.round(Math.min(nextMs, WAIT_MS_MAX) * 1_000) + 1);
  }

  #listStates(name: string, value: unknown): Map<string, EncodedData> {
    if (!name.includes("{")) return new Map([[name, this.#format(value)]]);
    const states = new Map<string, EncodedData>();
    if (isObject(value))
      forEachEntry(value, findKind(value), (key, entry) => {
        if (typeof key === "string" || typeof key === "number")
          states.set(
            name.replace(PLACEHOLDERS, () => `${key}`),
            this.#format(entry),
          );
      });
    return states;
  }

  #format(value: unknown): EncodedData {
    if (!isObject(value)) {
      const isPlain = ["string", "number", "boolean", "bigint"].includes(typeof value);
      return {
        text: isPlain ? String(value) : value === undefined || value === null ? NO_VALUE : UNREAD.closed,
        shape: "",
      };
    }
    const data = this.#encoder.encode(value) ?? { text: UNREAD.large, shape: "" };
    // A socket or a timer only says that the variable is not empty.
    return data.text === '"{…}"' ? { text: UNREAD.closed, shape: "" } : data;
  }

  #createReader(source: NamedVariable): () => Evaluation {
    const roots = this.#roots;
    if ("variable" in source)
      return () => {
        const found = roots.readPath(source.variable);
        return found === undefined
          ? { type: "missing", path: source.variable }
          : { type: "value", value: found.value, changesInMs: Infinity };
      };
    const parsed = parseExpression(source.expression);
    if (!("tree" in parsed)) throw new SyntaxError(`Expected ${parsed.expected}.`);
    const { time, ports } = this.#process;
    const readClock = (name: string): number => (name === "Date.now" ? ports.clock.wall() : time.peek());
    return () => evaluate(parsed.tree, { roots, readClock });
  }
}
