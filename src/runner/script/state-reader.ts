// The states of the nodes, as a script reads them and waits for them.
import { declaredStateKeys } from "../../lab/run/checks.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { findLeader, LEADING_ROLES, resolveTargets } from "../../sim/faults/targets.ts";
import type { SimWorld } from "../../sim/world.ts";
import { nearest } from "../../text/nearest.ts";
import { familyOf, isLink } from "../../trace/state-table.ts";
import { formatSeconds } from "../../text/units.ts";
import { requireKnown } from "./arguments.ts";
import { ScriptError, type CallSite } from "./script-error.ts";

/** Stands for every key of a node. */
const ALL = "*";
const NODES_SHOWN = 12;

/** What a condition has read: the keys for each node. */
export type Reads = Map<string, Set<string>>;

export class StateReader {
  readonly #world: SimWorld;
  readonly #scenario: Scenario;
  /** Keys that any node has recorded so far. */
  readonly #recorded = new Set<string>();
  /** Keys that the script read before any node had recorded them. */
  readonly #unknown = new Map<string, CallSite>();
  readonly #watchers = new Map<() => void, Reads>();
  /** The nodes that the script has asked about, the latest one last. */
  readonly #asked = new Set<string>();
  readonly #collectors = new Set<Reads>();

  constructor(world: SimWorld, scenario: Scenario) {
    this.#world = world;
    this.#scenario = scenario;
    world.trace.listen({
      triggers: ["state"],
      on: (record) => {
        if (record.kind !== "state") return;
        const { node, key } = record;
        this.#recorded.add(key);
        for (const [onChange, reads] of this.#watchers) {
          const keys = reads.get(node);
          if (keys !== undefined && (key === "process" || keys.has(key) || keys.has(ALL))) onChange();
        }
      },
    });
  }

  requireNode(name: string, node: unknown): void {
    const ids = this.#world.nodes.map(({ id }) => id);
    requireKnown(name, { what: "node", given: node, known: ids });
    this.#asked.delete(node as string);
    this.#asked.add(node as string);
  }

  /** The nodes that the script has asked about, the latest one first. */
  get askedNodes(): string[] {
    return [...this.#asked].reverse();
  }

  leader(cluster: string | { readonly of: string | number } | undefined): string | undefined {
    const { clusterNames, memberIds } = this.#scenario.nodeList;
    if (typeof cluster === "object") {
      const key = `role>${cluster.of}`;
      for (const node of memberIds) this.#note(node, key);
      return findLeader(this.#world, memberIds, { key, leads: LEADING_ROLES });
    }
    if (cluster !== undefined)
      requireKnown("sim.leader()", { what: "cluster", given: cluster, known: [...clusterNames.keys()] });
    for (const node of clusterNames.get(cluster ?? "") ?? memberIds) this.#note(node, "role");
    const role = cluster === undefined ? "leader" : `leader(${cluster})`;
    // The written scenario has no such call, so its draw must move no stream of the run.
    return resolveTargets([[role]], this.#world, this.#world.rng.open("script")).groups?.[0]?.[0];
  }

  /** @param findSite  Called only for a key that may be a typo. */
  state(node: string, key: string, findSite: () => CallSite): string | undefined {
    this.requireNode("sim.state()", node);
    if (typeof (key as unknown) !== "string")
      throw new ScriptError("SCRIPT_ARGUMENT", 'sim.state() needs the name of a state, such as "role".');
    this.#note(node, key);
    if (!this.#recorded.has(key) && !this.#unknown.has(key)) this.#unknown.set(key, findSite());
    return this.#list(node).get(key)?.value;
  }

  states(node: string): Record<string, string> {
    this.requireNode("sim.states()", node);
    this.#note(node, ALL);
    return Object.fromEntries([...this.#list(node)].map(([key, { value }]) => [key, value]));
  }

  /** Notes all reads in `reads`. @returns the function that stops it. */
  collect(reads: Reads): () => void {
    this.#collectors.add(reads);
    return () => this.#collectors.delete(reads);
  }

  /** Calls `onChange` at each record of one of these states. @returns the function that stops it. */
  watch(reads: Reads, onChange: () => void): () => void {
    this.#watchers.set(onChange, reads);
    return () => this.#watchers.delete(onChange);
  }

  /** One line for each node that was read, or for every node if none was. Each has the states that were read, and then its others. */
  describe(reads: Reads): string[] {
    const nodes = reads.size > 0 ? [...reads.keys()] : this.#scenario.nodeList.memberIds;
    const width = Math.max(...nodes.map((node) => node.length));
    const lines = nodes.slice(0, NODES_SHOWN).map((node) => {
      const states = this.#list(node);
      const keys = [...(reads.get(node) ?? [])].filter((key) => key !== ALL);
      const read = keys.map((key) => {
        const entry = states.get(key);
        return entry === undefined ? `${key} is not set` : `${key}=${entry.value} since ${formatSeconds(entry.since)}`;
      });
      const others = [...states].filter(([key]) => !keys.includes(key)).map(([key, { value }]) => `${key}=${value}`);
      const rest = read.length === 0 || others.length === 0 ? others.join(" ") : `(${others.join(" ")})`;
      return [node.padEnd(width), read.join(", "), rest].filter((part) => part !== "").join("  ");
    });
    return nodes.length > NODES_SHOWN ? [...lines, `and ${nodes.length - NODES_SHOWN} more nodes`] : lines;
  }

  /**
   * The keys that the script read although no node recorded or declared them. Such a read gives `undefined`, with which an assertion
   * can pass by mistake. Call it at the end of the run.
   */
  listUnknownKeys(): { readonly error: ScriptError; readonly isTypo: boolean }[] {
    if (this.#unknown.size === 0) return [];
    const known = [...this.#recorded, ...declaredStateKeys(this.#scenario)];
    const families = known.map(familyOf);
    return [...this.#unknown].flatMap(([key, site]) => {
      if (known.includes(key)) return [];
      // `lock>job-2` beside `lock>job-1` is no typo, but `lock` without any name is.
      const isKnownFamily = families.includes(familyOf(key));
      const near =
        nearest(key, known) ?? known.find((other) => familyOf(other) === familyOf(key) && !other.endsWith(">"));
      const hint = near === undefined ? "" : ` Did you mean "${near}"?`;
      const error = new ScriptError("SCRIPT_ARGUMENT", `sim.state(): no node ever had a state "${key}".${hint}`);
      return { error: site.blame(error), isTypo: near !== undefined && !(isKnownFamily && key.includes(">")) };
    });
  }

  #note(node: string, key: string): void {
    for (const reads of this.#collectors) reads.set(node, (reads.get(node) ?? new Set()).add(key));
  }

  #list(node: string): Map<string, { readonly value: string; readonly since: number }> {
    const isDown = this.#world.node(node).state === "down";
    const all = [...this.#world.board.of(node)];
    return new Map(all.filter(([key, entry]) => (isDown ? key === "process" : !isLink(key, entry))));
  }
}
