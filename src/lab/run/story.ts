import type { FaultKinds } from "../../sim/faults/registry.ts";
import {
  endOfFault,
  startOfFault,
  createNarration,
  withoutAbsent,
  type NarratedNodes,
  type RecordedFault,
} from "../../sim/faults/words.ts";
import { MACHINE_HAS_FAILED } from "../../sim/real-processes.ts";
import { MEMBERSHIP, type Standing } from "../../topology/membership.ts";
import { withSignalName } from "../../trace/crash.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Fields } from "../../data/plain.ts";
import type { FaultRecord, Micros, PointRecord, StateRecord, TraceRecord, RecordId } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import type { Narrator } from "../pack/pack.ts";
import type { ClientConfig } from "../pack/workload.ts";
import { StoryLog, type StoryFault } from "../pack/story-log.ts";
import type { Scenario } from "../scenario/model.ts";
import { describeJointSides } from "./story-sides.ts";
import { ScriptStory } from "./script-story.ts";
import { isCleanExit, isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";

const STANDINGS: Readonly<Record<Standing, string>> = {
  joining: "begins to join.",
  member: "is a member now.",
  leaving: "begins to leave.",
  spare: "is no longer a member.",
};

const PARTLY_HEALED = "One partition heals, and another remains.";

interface StoryOptions {
  /** Clients that run entries of `finally`; the story has their verdicts and not their attempts. */
  readonly finals: readonly string[];
  readonly kinds: FaultKinds;
  readonly nodes?: NarratedNodes;
  /** The nodes that the clients of workloads talk to. */
  readonly asked?: readonly string[];
}

/** Writes the story of a run from its records alone: faults, processes that end, and the lines of the packs. */
export class Story implements TraceListener {
  readonly triggers = [
    "fault",
    "state:process",
    "point:finally.verdict",
    "point:exec.end",
    "point:operator.recover",
    `state:${MEMBERSHIP}`,
  ];
  /** The story itself, and the narrators of the packs. */
  readonly listeners: readonly TraceListener[];
  readonly #log: StoryLog;
  readonly #narrators: readonly Narrator[];
  readonly #finals: readonly string[];
  readonly #kinds: FaultKinds;
  readonly #nodes: NarratedNodes;
  readonly #asked: ReadonlySet<string>;
  /** The last end of each node's process that it caused itself. */
  readonly #ownEnds = new Map<string, RecordId>();
  /** The spares that have never joined. */
  readonly #spares = new Set<string>();

  constructor(log: StoryLog, narrators: readonly Narrator[], { finals, kinds, nodes = [], asked = [] }: StoryOptions) {
    this.#asked = new Set(asked);
    this.#nodes = nodes;
    this.#finals = finals;
    this.#kinds = kinds;
    this.#log = log;
    this.#narrators = narrators;
    this.listeners = [this, ...narrators];
  }

  on(record: TraceRecord): void {
    if (record.kind === "state" && record.key === MEMBERSHIP) this.#changeMembers(record);
    else if (record.kind === "state") this.#process(record);
    else if (record.kind === "point" && record.name === "operator.recover")
      this.#log.add(record, `All members were down, and the operator starts ${record.node} first.`, { isKept: true });
    else if (record.kind === "point" && record.name === "exec.end") this.#endCommand(record);
    else if (record.kind === "point" && record.fields["holds"] === true)
      this.#log.add(record, `The final check ${String(record.fields["check"])} passes.`, { isKept: true });
    else if (record.kind !== "fault") return;
    else if (record.phase === "start") this.#begin(record);
    else if (record.phase === "stop") this.#end(record);
  }

  #begin(record: FaultRecord): void {
    const named = readFault(record.fault, record.fields);
    // A spare may join during a fault on links, and is then affected by it.
    const isOnProcesses = this.#kinds.find(named.kind)?.takesDown === true || named.kind === "pause";
    const fault = isOnProcesses ? withoutAbsent(named, (node) => this.#spares.has(node)) : named;
    const isOfClocks = this.#kinds.find(named.kind)?.family === "clocks";
    const storyFault: StoryFault = { fault, startedAt: record.time, stoppedAt: -1, isOfClocks };
    const more = this.#narrators.map((narrator) => narrator.begins?.(storyFault) ?? "");
    this.#log.faults.push(storyFault);
    const active = this.#log.faults.flatMap((other) => (other.stoppedAt < 0 ? other.fault : []));
    const sides = fault.kind === "partition" ? describeJointSides(active) : "";
    const text = withTrigger(beginning(fault, this.#kinds, this.#nodes), record.fields);
    this.#log.add(record, this.#withClients(text, fault) + sides + more.join(""), { since: -1 });
  }

  /** A reader expects that an isolated node is out of everybody's reach. */
  #withClients(sentence: string, { kind, spec, groups: [isolated = []] }: RecordedFault): string {
    const isAsked = isolated.length > 0 && isolated.every((node) => this.#asked.has(node));
    if (kind !== "partition" || spec["shape"] !== "isolate" || !isAsked) return sentence;
    return sentence.replace(/\.$/, `; clients still reach ${isolated.length === 1 ? "it" : "them"}.`);
  }

  #end(record: FaultRecord): void {
    const storyFault = this.#log.faults.findLast(({ fault, stoppedAt }) => fault.id === record.fault && stoppedAt < 0);
    if (storyFault === undefined) return;
    const more = this.#narrators.map((narrator) => narrator.ends?.(storyFault, record) ?? "");
    storyFault.stoppedAt = record.time;
    const isOneOfSeveral =
      storyFault.fault.kind === "partition" &&
      this.#log.faults.some(({ fault, stoppedAt }) => fault.kind === "partition" && stoppedAt < 0);
    const text = isOneOfSeveral ? PARTLY_HEALED : ending(storyFault.fault, this.#kinds);
    // Partitions that end at one moment share their line.
    const shared = this.#log.faults.find(
      ({ endLine }) => endLine?.time === record.time && endLine.text.startsWith(PARTLY_HEALED),
    )?.endLine;
    if (shared !== undefined && storyFault.fault.kind === "partition") {
      shared.text = text + shared.text.slice(PARTLY_HEALED.length) + more.join("");
      storyFault.endLine = shared;
    } else if (text !== "") storyFault.endLine = this.#log.add(record, text + more.join(""), { since: -1 });
  }

  #changeMembers(record: StateRecord): void {
    if (record.value === "spare" && record.time === 0) this.#spares.add(record.node);
    else this.#spares.delete(record.node);
    const text = STANDINGS[record.value as Standing];
    if (record.origin === "world" && record.time > 0) this.#log.add(record, `${record.node} ${text}`, { isKept: true });
  }

  #endCommand(record: PointRecord): void {
    const { command, code, description } = record.fields;
    const text = `On ${record.node}, ${String(command)} ${code === 0 ? "exited with code 0." : String(description)}`;
    this.#log.addFew(text, record, text, { weight: code === 0 ? 2 : 0, isKept: true });
  }

  #process(record: StateRecord): void {
    if (!isProcessRecord(record) || this.#finals.includes(record.node)) return;
    const isRestart = isStart(record) && this.#ownEnds.get(record.node) === record.cause;
    if (isOwnEnd(record)) this.#ownEnds.set(record.node, record.id);
    const text = isRestart ? "is started again by its supervisor." : endOfProcess(record);
    if (text === "") return;
    const line = `${record.node} ${text}`;
    this.#log.addFew(line, record, line, { weight: isRestart || isCleanExit(record) ? 2 : 0, isKept: true });
  }

  /** Call it once, at the end of the run. */
  finish(endTime: Micros): Pick<RunResult, "story" | "summary"> {
    const chapters = this.#narrators.map((narrator) => narrator.finish?.(endTime) ?? {});
    return {
      story: [this.#log.lines(), ...chapters.map(({ story = [] }) => story)].flat().sort((a, b) => a.time - b.time),
      summary: chapters.flatMap(({ summary = [] }) => summary),
    };
  }
}

/** The story of a run with these nodes. */
export async function createStory(
  { expect, catalog, script }: Pick<Scenario, "expect" | "catalog" | "script">,
  nodes: RunResult["nodes"],
  finals: readonly string[] = [],
): Promise<Story> {
  const log = new StoryLog({ limits: limitsOf(expect) });
  const narrators = catalog.packs.flatMap(({ story }) => (story === undefined ? [] : [story({ log, nodes })]));
  const ofScript = script === undefined ? [] : [new ScriptStory()];
  const options = { finals, kinds: catalog.faultKinds, nodes, asked: nodes.flatMap(listAskedNodes) };
  return new Story(log, [...(await Promise.all(narrators)), ...ofScript], options);
}

function listAskedNodes({ role, config }: RunResult["nodes"][number]): readonly string[] {
  const { nodes = [], target } = Object(config) as Partial<ClientConfig>;
  if (role !== "client") return [];
  return target !== undefined && nodes.includes(target) ? [target] : nodes;
}

/** Time limits of states after the start of a fault, from the expectations of a scenario. */
function limitsOf(expects: Scenario["expect"]): ReadonlyMap<string, Micros> {
  const limits = new Map<string, Micros>();
  for (const expect of expects) {
    if (expect.within === undefined || expect.never || expect.after?.endsWith(".start") !== true) continue;
    for (const [key, value] of Object.entries(expect.state ?? {}))
      if (typeof value === "string" && !limits.has(`${key}=${value}`)) limits.set(`${key}=${value}`, expect.within);
  }
  return limits;
}

function endOfProcess({ fields: { reason, error, code } }: StateRecord): string {
  switch (reason) {
    case "uncaught":
      return `dies of an uncaught error: ${String(error ?? "unknown").split("\n")[0] ?? ""}`;
    case "fail-stop":
      return String(error).endsWith(MACHINE_HAS_FAILED)
        ? "is stopped, because the real machine has failed."
        : "stops itself because going on would be unsafe.";
    case "exit":
      return code === 0 ? "exits." : `${withSignalName(`exits with code ${String(code)}`)}.`;
    case "watchdog":
      return "is ended by its watchdog.";
    default:
      return "";
  }
}

/** Adds the state or call at which a fault started to its sentence. */
function withTrigger(sentence: string, { trigger }: Fields): string {
  return typeof trigger === "string" ? `${sentence.replace(/\.$/, "")}, ${describeTrigger(trigger)}.` : sentence;
}

/** Turns the recorded `after api → pay POST /charges` into words. */
function describeTrigger(trigger: string): string {
  const [, phase, from, to, step] = /^(before|after the answer to|after) (\S+) (?:→ (\S+) )?(.*)$/s.exec(trigger) ?? [];
  return step === undefined
    ? trigger
    : `right ${phase} ${from}'s ${nameStep(step, to)}${to === undefined ? "" : ` to ${to}`}`;
}

/** A write to a peer is named by its shape, of which a first byte means nothing to a reader. A decoded message has its body. */
function nameStep(step: string, to: string | undefined): string {
  const shape = to === undefined ? undefined : /^write(?: (\S*)( .*)?)?$/s.exec(step);
  if (shape === undefined || shape === null) return step;
  if (shape[2] !== undefined) return step.replace("write", "message");
  return /^[A-Za-z]/.test(shape[1] ?? "") ? `message "${String(shape[1])}"` : "message";
}

function readFault(id: string, fields: Fields): RecordedFault {
  const parse = (key: string): unknown =>
    typeof fields[key] === "string" ? (JSON.parse(fields[key]) as unknown) : undefined;
  return {
    id,
    kind: String(fields["kind"] ?? "fault"),
    spec: (parse("spec") as RecordedFault["spec"] | undefined) ?? {},
    groups: (parse("groups") as string[][] | undefined) ?? [],
  };
}

/** One sentence: what begins. */
export function beginning(fault: RecordedFault, kinds: FaultKinds, nodes?: NarratedNodes): string {
  const telling = createNarration(fault, nodes);
  return kinds.find(fault.kind)?.begins(telling) ?? startOfFault(telling);
}

/** One sentence: what ends; `""` when the end is no event of its own. */
export function ending(fault: RecordedFault, kinds: FaultKinds): string {
  const telling = createNarration(fault);
  return kinds.find(fault.kind)?.ends(telling) ?? endOfFault(telling);
}
