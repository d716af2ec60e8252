// Warns of a cluster that does not come to rest. A follower that installs the same snapshot for ever breaks no rule while the others
// are a majority, but it shows as a line or a message that is new since the faults, and repeats after the clients have stopped.
import { CRASH_RULES } from "../../results/findings.ts";
import { fitLine } from "../../trace/log-lines.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { formatCount, listWords, shorten, shortSeconds } from "../../text/words.ts";
import type { Scenario } from "../scenario/model.ts";
import { hasGenerator } from "../scenario/timeline.ts";
import { addWarnings, type EndedRun, type RunFindings, type RunHooks } from "./extension.ts";

const REPEATS_MIN = 10;
/** A boot may do once or twice what later repeats. */
const EARLY_MAX = 2;
/** Work is endless if the run ends within so many of its usual gaps, and new if the time before the faults had room for as many. */
const GAPS = 3;
/** Shapes beyond this number come from ids that masking has missed. */
const SHAPES_MAX = 10_000;
/** The type of a message is among its first words. */
const HEAD = { bytes: 64, words: 3 };
const LINE_MAX = 120;
/** A request that takes longer hangs, and what the nodes do meanwhile is no answer to it. */
const ANSWER_MAX: Micros = 200_000;

interface Repeats {
  readonly isLine: boolean;
  /** The times of its first occurrences in the run. */
  readonly early: Micros[];
  /** Its occurrences since the load and the faults have ended. */
  late?: { count: number; from: Micros; to: Micros; text: string; senders: Set<string>; receivers: Set<string> };
}

export function watchEndlessWork(scenario: Scenario): RunHooks {
  const isCluster = scenario.nodeList.memberIds.length > 1;
  return isCluster && scenario.workload.some(hasGenerator) ? new EndlessWork(scenario) : {};
}

class EndlessWork implements RunHooks {
  readonly triggers = [
    "point:stdout",
    "point:stderr",
    "sent",
    "fault",
    "state:workload",
    "state:membership",
    "invoke",
    "complete",
  ];
  readonly listeners = [this];
  readonly #members: ReadonlySet<string>;
  readonly #clusters: readonly (readonly string[])[];
  readonly #working: Set<string>;
  readonly #shapes = new Map<string, Repeats>();
  #loadFrom: Micros = 0;
  #answeringUntil: Micros = 0;
  /** A change of members brings new upkeep, such as the probes that etcd sends to a peer that has joined. */
  #hasNewMembers = false;
  #firstFault: Micros | undefined;
  /** The end of the load, or of a later fault. */
  #idleFrom: Micros | undefined;

  constructor({ nodeList }: Scenario) {
    this.#members = new Set(nodeList.memberIds);
    this.#clusters = [...nodeList.clusters.values()].filter(({ length }) => length > 1);
    this.#working = new Set(nodeList.workloads.flatMap(({ spec, ids }) => (spec.run === undefined ? ids : [])));
  }

  on(record: TraceRecord): void {
    const { node, time } = record;
    if (record.kind === "invoke") this.#answeringUntil = time + ANSWER_MAX;
    else if (record.kind === "complete") this.#answeringUntil = 0;
    else if (record.kind === "state" && record.key === "membership") this.#hasNewMembers ||= time > 0;
    else if (record.kind === "state") {
      if (record.value === "running") this.#loadFrom = time;
      if (record.value === "done" && this.#working.delete(node) && this.#working.size === 0) this.#idleFrom = time;
    } else if (record.kind === "fault") {
      this.#firstFault ??= time;
      if (this.#idleFrom === undefined) return;
      this.#idleFrom = time;
      for (const repeats of this.#shapes.values()) delete repeats.late;
    } else if (this.#members.has(node) && (this.#firstFault === undefined || this.#idleFrom !== undefined)) {
      if (record.kind === "point") this.#count(record, { text: String(record.fields["text"] ?? "") });
      else if (record.kind === "sent" && this.#members.has(record.to) && typeof record.message["data"] === "string")
        this.#count(record, { text: record.message["data"].slice(0, HEAD.bytes), to: record.to });
    }
  }

  #count({ node, time }: TraceRecord, { text, to }: { readonly text: string; readonly to?: string }): void {
    // The final reads come after the load, and a node may log each of them or pass it on.
    if (this.#idleFrom !== undefined && time < this.#answeringUntil) return;
    const isLine = to === undefined;
    // Words with digits are times, counts and ids.
    const all = text.match(isLine ? /\b[a-z]+\b/gi : /(?<![a-z\d])[a-z]{4,}(?![a-z\d])/gi) ?? [];
    const words = all.filter((word) => !this.#members.has(word)).slice(0, isLine ? undefined : HEAD.words);
    const shape = `${String(isLine)} ${words.join(" ")}`;
    if (words.length === 0 || (this.#shapes.size >= SHAPES_MAX && !this.#shapes.has(shape))) return;
    const repeats = this.#shapes.getOrInsertComputed(shape, (): Repeats => ({ isLine, early: [] }));
    if (repeats.early.length <= EARLY_MAX) repeats.early.push(time);
    if (this.#idleFrom === undefined) return;
    const shown = isLine ? text : words.join(" ");
    repeats.late ??= { count: 0, from: time, to: time, text: shown, senders: new Set(), receivers: new Set() };
    repeats.late.count++;
    repeats.late.to = time;
    repeats.late.senders.add(node);
    if (to !== undefined) repeats.late.receivers.add(to);
  }

  review(findings: RunFindings, { kernel }: EndedRun): RunFindings {
    const crashed = findings.verdicts
      .flatMap(({ checker, violation }) => (CRASH_RULES.includes(checker) ? (violation?.nodes ?? []) : []))
      .filter((node) => this.#members.has(node));
    // The others keep trying to reach a member that has crashed. A line does not show whom it is about.
    const followsCrash = ({ isLine, late }: Repeats): boolean =>
      crashed.some((node) => isLine || late?.receivers.has(node) === true || late?.senders.has(node) === true);
    const endless = [...this.#shapes.values()].filter(
      (repeats) => this.#isEndless(repeats, kernel.now) && !followsCrash(repeats),
    );
    const [first] = endless.sort(
      (a, b) => Number(b.isLine) - Number(a.isLine) || (b.late?.count ?? 0) - (a.late?.count ?? 0),
    );
    if (first?.late === undefined || this.#hasNewMembers) return findings;
    const { text, count, from, senders, receivers } = first.late;
    const quote = `"${shorten(fitLine(text.trim(), LINE_MAX), LINE_MAX)}"`;
    const what = first.isLine ? `printed ${quote}` : `sent ${quote} to ${listWords([...receivers].sort())}`;
    const before = this.#firstFault === undefined ? "early in the run" : "before the faults";
    const nodes = [...senders].sort();
    const warning = `The cluster never became idle: ${listWords(nodes)} ${what} ${formatCount(count)} times in the last ${shortSeconds(kernel.now - from)}, after the load had ended, and did not ${before}. A member may be stuck.`;
    return addWarnings(findings, [{ kind: "endless-work", text: warning, nodes }]);
  }

  #isEndless({ isLine, early, late }: Repeats, end: Micros): boolean {
    if (late === undefined || late.count < REPEATS_MIN || this.#idleFrom === undefined) return false;
    // Without faults, the first quarter of the load stands for the healthy cluster.
    const healthyUntil = this.#firstFault ?? this.#loadFrom + (this.#idleFrom - this.#loadFrom) / 4;
    const gap = (late.to - late.from) / (late.count - 1);
    const isNew = (early[EARLY_MAX] ?? Infinity) > healthyUntil && GAPS * gap <= healthyUntil - this.#loadFrom;
    const goesOn = end - late.to <= GAPS * gap && 2 * (late.to - late.from) >= end - this.#idleFrom;
    // A message that involves every member may be a heartbeat or an empty poll, which only an idle cluster has. Other programs, such
    // as a controller or a gateway, need not take part.
    const involved = new Set([...late.senders, ...late.receivers]);
    const involvesAll = [[...this.#members], ...this.#clusters].some((ids) => ids.every((id) => involved.has(id)));
    return isNew && goesOn && (isLine || !involvesAll);
  }
}
