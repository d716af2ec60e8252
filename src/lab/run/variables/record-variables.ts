// Collects the changes of all variables in a repeated run. The probes may change what a program prints, so the caller compares digests.
import { relative } from "node:path";
import {
  NO_ROOM,
  type ChangeListener,
  type CodeSite,
  type PathStep,
  type SampledValue,
  type VariableSource,
  type VariableWatcher,
} from "../../../sim/node/api/variable-watcher.ts";
import type { SimWorld } from "../../../sim/world.ts";
import { maskSource } from "../../../text/secrets/masks.ts";
import type { Micros, RecordId, SentRecord, StateRecord } from "../../../trace/record.ts";
import type { Inquiry, StepLog } from "../../../trace/steps.ts";
import { isSizePath, type VariableChange, type VariableLine, type VariableLog } from "../../../trace/variables.ts";
import type { LoadedScenario } from "../../scenario/model.ts";
import { FileContents } from "../../secrets/file-contents.ts";
import { PrivateValues } from "../../secrets/private-values.ts";
import { withReadFiles } from "../../secrets/scenario-secrets.ts";
import type { RunHooks, Steering } from "../extension.ts";
import { Disclosure } from "./disclosure.ts";
import { StepRecorder } from "./record-steps.ts";

/** The size of a log. The variables with the most changes are left out. */
const CHANGES_MAX = 20_000;
const PATHS_MAX = 2_000;
/** Changes that are held in memory until the run has ended. */
const SAMPLES_MAX = 1_000_000;
/** A process starts until it sends its first message, and at most for this long. */
const START_UP: Micros = 50_000;
/** A value that a client has sent within this time is taken for the data of its request. */
const REQUEST_AGE_MAX: Micros = 2_000_000;
/** The texts in JSON, and the words and numbers of anything else. */
const SENT_WORDS = /(?<=")[^"\\{}[\]:,]{1,40}(?=")|[\w.@-]{1,40}/g;
const SENT_BYTES_MAX = 2_000;

interface Sample {
  readonly time: Micros;
  readonly record: RecordId;
  readonly node: string;
  readonly path: PathStep;
  readonly value: SampledValue;
  readonly site: CodeSite | undefined;
  readonly isSent: boolean;
  readonly isInitial: boolean;
  /** The time at which its process ended. A process that waits for its disk is ahead of the clock, and may not get that far. */
  readonly life: { endedAt: Micros };
}

export interface RecordedCode {
  /** `undefined` if no variable has changed. */
  readonly variables: VariableLog | undefined;
  readonly steps: StepLog | undefined;
}

export class VariableRecorder {
  readonly #loaded: LoadedScenario;
  readonly #members: ReadonlySet<string>;
  #samples: Sample[] = [];
  #until: Micros | undefined;
  #cluster: SimWorld | undefined;
  #files: Steering["files"] | undefined;
  readonly #sources: VariableSource["literals"][] = [];
  /** When a client has last sent each word. */
  readonly #sent = new Map<string, Micros>();
  readonly #lives = new Map<string, { startUpEnd: Micros; endedAt: Micros }>();
  #ends: Record<string, Micros[]> = {};
  /** The objects of which some fields or entries had no room. */
  readonly #crowded = new Set<PathStep>();
  readonly #inquiry: Inquiry | undefined;
  #steps: StepRecorder | undefined;

  /** @param inquiry  For a failure, whose steps it then records too. */
  constructor(loaded: LoadedScenario, inquiry?: Inquiry) {
    this.#inquiry = inquiry;
    this.#loaded = loaded;
    this.#members = new Set(loaded.scenario.nodeList.memberIds);
  }

  readonly extension = (): RunHooks => {
    const variableWatcher: VariableWatcher = {
      follows: (node) => this.#members.has(node),
      onProcess: (node, source) => this.#members.has(node) && this.#follow(node, source),
    };
    return { variableWatcher, connect: (steering) => this.#connect(steering) };
  };

  #connect({ cluster, files }: Steering): void {
    this.#files = files;
    this.#cluster = cluster;
    this.#samples = [];
    this.#ends = {};
    this.#steps = this.#inquiry && new StepRecorder(this.#inquiry, cluster);
    cluster.trace.listen({ triggers: ["sent"], on: (record: SentRecord) => this.#onSent(record) });
    cluster.trace.listen({ triggers: ["state:process"], on: (record: StateRecord) => this.#onProcess(record) });
  }

  #onSent({ node, time, message }: SentRecord): void {
    const { data } = message;
    if (typeof data !== "string") return;
    const life = this.#lives.get(node);
    if (life !== undefined) life.startUpEnd = Math.min(life.startUpEnd, time);
    if (this.#members.has(node)) return;
    const text = Buffer.from(data.slice(0, SENT_BYTES_MAX), "latin1").toString();
    for (const [word] of text.matchAll(SENT_WORDS)) this.#sent.set(word, time);
  }

  #onProcess({ node, time, value }: StateRecord): void {
    const life = this.#lives.get(node);
    if (value !== "down" || life === undefined) return;
    life.endedAt = Math.min(life.endedAt, time);
    this.#ends[node]?.push(time);
  }

  #follow(node: string, source: VariableSource): void {
    const cluster = this.#cluster as SimWorld;
    const { kernel, trace } = cluster;
    const host = cluster.node(node);
    const life = { startUpEnd: kernel.now + START_UP, endedAt: Infinity };
    this.#lives.set(node, life);
    this.#ends[node] ??= [];
    this.#sources.push(source.literals);
    const onChange: ChangeListener = (path, value, site) => {
      if (value === NO_ROOM) return void this.#crowded.add(path);
      if (this.#samples.length >= SAMPLES_MAX) return void (this.#until ??= kernel.now);
      const time = Math.max(kernel.now, host.busyUntil);
      const sentAt = typeof value === "symbol" || path.type === "size" ? undefined : this.#sent.get(String(value));
      const isSent = sentAt !== undefined && time - sentAt <= REQUEST_AGE_MAX;
      const isInitial = time <= life.startUpEnd;
      this.#samples.push({ time, record: trace.count - 1, node, path, value, site, isSent, isInitial, life });
    };
    source.follow(onChange, this.#steps?.createListener(node));
  }

  /** Call it after the run. */
  finish(): RecordedCode {
    const { data = [], all = {} } = this.#files ?? {};
    const disclosure = new Disclosure(
      {
        literals: new Set([...new Set(this.#sources.flat())].flatMap((literals) => [...literals])),
        sent: this.#sent,
      },
      new PrivateValues(withReadFiles(this.#loaded.input, data), this.#members),
      new FileContents([...data, ...Object.keys(all)]),
    );
    return { variables: this.#listChanges(disclosure), steps: this.#steps?.finish(disclosure) };
  }

  #listChanges(disclosure: Disclosure): VariableLog | undefined {
    const names = new Map<PathStep, string>();
    const lasting = this.#samples.filter(({ time, life, path }) => time <= life.endedAt && !isTransient(path));
    const byPath = Map.groupBy(lasting, ({ path }) => names.getOrInsertComputed(path, () => disclosure.showPath(path)));
    const changed = [...byPath].filter(([path, samples]) => hasChanged(samples) && !isNoise(path, samples));
    const chosen = chooseWithinSize(changed);
    if (chosen.length === 0 && this.#crowded.size === 0) return undefined;

    const lines = new Map<CodeSite, number>();
    const paths = chosen.map(([name, samples]) => {
      const earlier = new Map<PathStep, SampledValue>();
      const changes = samples.map(({ time, record, node, path, value, site, isSent, isInitial }): VariableChange => {
        const shown = disclosure.showValue(path, value, earlier.get(path));
        earlier.set(path, value);
        const line = site && lines.getOrInsertComputed(site, () => lines.size);
        const flags = { ...(isSent && { isSent }), ...(isInitial && { isInitial }) };
        return { time, record, node, value: shown, ...(line !== undefined && { line }), ...flags };
      });
      return [name, changes.sort((a, b) => a.time - b.time)] as const;
    });
    return {
      paths: Object.fromEntries(paths),
      lines: [...lines.keys()].map(toLine),
      ends: this.#ends,
      omitted: changed.length - chosen.length + this.#crowded.size,
      ...(this.#until !== undefined && { until: this.#until }),
    };
  }
}

function isTransient({ parent, isTransient: isOwn = false }: PathStep): boolean {
  return parent === undefined ? isOwn : isTransient(parent);
}

/** True if a variable has changed after the start of its process, or if a restart has given it another value. */
function hasChanged(samples: readonly Sample[]): boolean {
  if (samples.some(({ isInitial }) => !isInitial)) return true;
  return [...Map.groupBy(samples, ({ node }) => node).values()].some((own) => {
    const lastOfEachLife = new Map(own.map(({ life, value }) => [life, value]));
    return new Set(lastOfEachLife.values()).size > 1;
  });
}

/** An entry whose key has a label says nothing by itself, unless it holds the data of a client. Neither does a mere container. */
function isNoise(path: string, samples: readonly Sample[]): boolean {
  if (path.includes("‹")) return !samples.some(({ isSent }) => isSent);
  return samples.every(
    ({ value, path: { type } }) => typeof value === "symbol" || (value === undefined && type !== "variable"),
  );
}

function chooseWithinSize<Entry extends readonly [string, readonly Sample[]]>(entries: readonly Entry[]): Entry[] {
  const weigh = ([path, { length }]: Entry): number => (isSizePath(path) ? 2 * length : length);
  // Named fields come before the entries of collections, of which there may be thousands.
  const hasEntry = ([path]: Entry): number => Number(/>[^.>]{3}/.test(path));
  let count = 0;
  const fitting = entries
    .toSorted((a, b) => hasEntry(a) - hasEntry(b) || weigh(a) - weigh(b))
    .filter(([, { length }]) => count + length <= CHANGES_MAX && (count += length) > 0);
  const chosen = new Set(fitting.slice(0, PATHS_MAX));
  return entries.filter((entry) => chosen.has(entry));
}

function toLine({ file, line, owner, code }: CodeSite): VariableLine {
  return { file: relative(".", file).replaceAll("\\", "/"), line, owner, code: maskSource(code) };
}
