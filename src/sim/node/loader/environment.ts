import type { NodeEnv } from "../../../system/ports/node.ts";

/** A text with placeholders, or one that is repeated for the other nodes of the group. */
export type EnvValue = string | { readonly eachPeer: string };

/**
 * Replaces `{id}`, `{index}` and `{peers}` for one node. `{{id}}` is the text `{id}` itself.
 *
 * @param group  The nodes of its group, in order. Default: those that run its program, numbered as their names are.
 */
export function fillPlaceholders(value: EnvValue, { id, peers }: NodeEnv, group?: readonly string[]): string {
  const fill = (text: string, node: string): string =>
    text.replace(/\{\{(id|index|peers)\}\}|\{(id|index|peers)\}/g, (_, literal: string | undefined, name) => {
      if (literal !== undefined) return `{${literal}}`;
      if (name === "index") return group === undefined ? (/\d+$/.exec(node)?.[0] ?? "1") : `${group.indexOf(node) + 1}`;
      return name === "id" ? node : peers.join(",");
    });
  if (typeof value === "string") return fill(value, id);
  const others = (group ?? peers).filter((node) => node !== id);
  return others.map((node) => fill(value.eachPeer, node)).join(",");
}
