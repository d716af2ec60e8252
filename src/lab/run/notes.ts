import type { TraceListener } from "../../trace/listeners.ts";
import { nearest } from "../../text/nearest.ts";
import type { PointRecord, TraceRecord } from "../../trace/record.ts";
import type { Warning } from "../../results/warning-kinds.ts";
import { findDefinition } from "../pack/lookups.ts";
import type { NoteWriter } from "../pack/pack.ts";
import type { Scenario } from "../scenario/model.ts";
import type { NodeGroup } from "../scenario/nodes.ts";
import { readWord } from "../../sim/node/loader/environment.ts";
import { addNotes, addWarnings, type RunFindings, type RunHooks } from "./extension.ts";
import { describeCommandServices } from "../scenario/services.ts";

const NOTES_MAX = 10;
const HOSTS_LISTED = 8;

export const HTTP2_NOTE =
  "A program uses http2, so the digest may depend on the version of Node.js. Replay this run with the same version.";

/** Notes for the records of the simulated Node.js. */
const RUNTIME_NOTES: Readonly<Record<string, NoteWriter>> = {
  "spawn.failed": ({ fields }) => ({
    kind: "not-simulated",
    text: `A program tried to start "${String(fields["command"])}" and got ENOENT, because a simulated machine has no other programs. If it needs that program, run it as another node.`,
  }),
  "module.hooks": () => ({
    kind: "not-simulated",
    text: "A program registered module hooks, which are not applied. Faultline loads the modules itself, TypeScript included.",
  }),
  "event.unreadable": ({ fields }) => ({
    kind: "setup",
    text: `A program published an event that no rule can read on the channel "${String(fields["channel"])}": ${String(fields["event"])}. Expected ${String(fields["expected"])}.`,
  }),
  "node.options-skipped": ({ fields }) => ({
    kind: "info",
    text: `A process ran without ${String(fields["options"])}, because the simulator skips the options of Node.js that only forbid something.`,
  }),
  "http2.used": () => ({ kind: "info", text: HTTP2_NOTE }),
};

/** A Node.js program gets these placeholders of a command as they are written, because its variable may be a template of its own. */
function listUnfilled({ run, env = {} }: NodeGroup): string[] {
  if (run === undefined) return [];
  return Object.entries(env).flatMap(([name, value]) => {
    const [placeholder] = /(?<![{$])\{(?:name|address)\}/.exec(readWord(value)) ?? [];
    if (placeholder === undefined) return [];
    return `The variable ${name} keeps the text ${placeholder}, which only a node with command replaces. Write {id} for the node's name, or put a literal value into an envFile.`;
  });
}

/** Collects events that break no rule, but often explain a failure: an unknown host name, limits of Node.js, and the notes of packs. */
export class Notes implements TraceListener, RunHooks {
  readonly triggers: readonly string[];
  readonly listeners = [this];
  readonly #writers: ReadonlyMap<string, NoteWriter>;
  readonly #notes = new Set<string>();
  readonly #unproven = new Set<string>();
  /** By their texts. */
  readonly #warnings = new Map<string, Warning>();

  constructor(scenario: Scenario) {
    const { nodeList } = scenario;
    const { packs } = scenario.catalog;
    for (const { spec, ids } of nodeList.groups) {
      const text = findDefinition(scenario, spec.program)?.describeGroup?.(ids);
      const texts = [...(text === undefined ? [] : [text]), ...listUnfilled(spec)];
      for (const text of texts) this.#warnings.set(text, { kind: "setup", text, nodes: ids });
    }
    for (const text of describeCommandServices(scenario)) this.#notes.add(text);
    const hosts = [...nodeList.hostNames.keys(), ...nodeList.memberIds];
    this.#writers = new Map([
      ["dns.unknown", (record: PointRecord) => describeUnknownHost(record, hosts)],
      ["fs.real-data", describeRealData],
      ...Object.entries(RUNTIME_NOTES),
      ...packs.flatMap(({ notes = {} }) => Object.entries(notes)),
    ]);
    this.triggers = [...this.#writers.keys()].map((name) => `point:${name}`);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    const note = this.#writers.get(record.name)?.(record);
    if (note === undefined) return;
    const { kind, text } = typeof note === "string" ? ({ kind: "program", text: note } as const) : note;
    if (kind === "unproven") return void this.#unproven.add(text);
    if (kind === "info") {
      if (this.#notes.size < NOTES_MAX) this.#notes.add(text);
      return;
    }
    const nodes = this.#warnings.get(text)?.nodes;
    const isNew = nodes === undefined ? this.#warnings.size < NOTES_MAX : !nodes.includes(record.node);
    if (isNew) this.#warnings.set(text, { kind, text, nodes: [...(nodes ?? []), record.node] });
  }

  review(findings: RunFindings): RunFindings {
    const unproven = [...findings.unproven, ...this.#unproven];
    return addNotes(addWarnings({ ...findings, unproven }, [...this.#warnings.values()]), [...this.#notes]);
  }
}

function describeRealData({ fields }: PointRecord): ReturnType<NoteWriter> {
  const path = String(fields["path"]);
  const text = `The file "${path}" exists in the real folder, so every node starts with it, even after a wipe. If an earlier real run wrote it, remove it.`;
  return { kind: "setup", text };
}

function describeUnknownHost({ fields }: PointRecord, hosts: readonly string[]): ReturnType<NoteWriter> {
  const name = String(fields["name"]);
  // A fault hides the name.
  if (hosts.includes(name)) return undefined;
  const near = nearest(name, hosts);
  const listed = `${hosts.slice(0, HOSTS_LISTED).join(", ")}${hosts.length > HOSTS_LISTED ? ", …" : ""}`;
  const hint =
    near === undefined
      ? `The hosts are ${listed}; "name" and "aliases" add others. To silence this for a harmless call, such as an update check, switch the call off, or add a stub with aliases: [${name}] and a route for it.`
      : `Did you mean "${near}"?`;
  return { kind: "unknown-host", text: `A program looked up the host "${name}", which no node has. ${hint}` };
}
