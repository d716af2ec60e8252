// Lets the faults of a finding hit the same roles in a run in which another node leads.
import type { Scenario } from "../../lab/scenario/model.ts";
import { listFirstIds } from "../../lab/scenario/nodes.ts";
import { isAtCall, readAtCall } from "../../sim/faults/trigger.ts";
import { parseCallPattern } from "../../trace/calls/pattern.ts";
import { TARGET_KEYS } from "../findings/variants.ts";

type Fields = Readonly<Record<string, unknown>>;

/** For each node of the finding, the node that takes its part. */
export class NodeNames {
  /** The nodes that can take each other's parts. */
  readonly #groups: readonly (readonly string[])[];
  readonly #parts: Map<string, string>;
  /** For each node of the finding, the places that it had in the faults of this round. */
  readonly #places = new Map<string, string>();

  constructor({ nodeList }: Scenario) {
    this.#groups = nodeList.groups.map(listFirstIds);
    this.#parts = new Map(nodeList.memberIds.map((id) => [id, id]));
  }

  /** Gives the leader's part to the node that leads now, unless earlier faults have treated the two differently. */
  follow(leader: string, leaderNow: string): void {
    const [other = leader] = [...this.#parts].find(([, node]) => node === leaderNow) ?? [];
    const areAlike = this.#groups.some((ids) => ids.includes(leader) && ids.includes(other));
    if (!areAlike || this.#places.get(leader) !== this.#places.get(other)) return;
    this.#parts.set(other, this.#rename(leader)).set(leader, leaderNow);
  }

  /** @param groups  The nodes of the finding on which a fault acts. */
  noteFault(id: string, groups: readonly (readonly string[])[]): void {
    for (const [place, nodes] of groups.entries())
      for (const node of nodes) this.#places.set(node, `${this.#places.get(node) ?? ""} ${id}:${place}`);
  }

  beginRound(): void {
    this.#places.clear();
  }

  /** @returns the fields of a fault for this run, and each pair of names that differs in them. */
  renameIn(fields: Fields): { readonly fields: Fields; readonly swaps: readonly string[] } {
    const swaps = new Set<string>();
    const rename = (node: string): string => {
      if (this.#rename(node) !== node) swaps.add(`${this.#rename(node)} for ${node}`);
      return this.#rename(node);
    };
    const renameAll = (value: unknown): unknown =>
      Array.isArray(value) ? value.map(renameAll) : typeof value === "string" ? rename(value) : value;
    const entries = Object.entries(fields).map(([key, value]): [string, unknown] => {
      if (key !== "at" || !isAtCall(value)) return [key, TARGET_KEYS.includes(key) ? renameAll(value) : value];
      const { phase, text } = readAtCall(value);
      const { from = "*", to = "*", operation = "" } = parseCallPattern(text) ?? {};
      return [key, { [phase]: `${from === "*" ? "" : `${rename(from)} -> `}${rename(to)} ${operation}` }];
    });
    return { fields: Object.fromEntries(entries), swaps: [...swaps] };
  }

  #rename(node: string): string {
    return this.#parts.get(node) ?? node;
  }
}
