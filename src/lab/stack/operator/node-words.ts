// The placeholders for the node that an operation concerns, as opposed to the one on which its command runs.
import { Hosts } from "../../../sim/tcp/hosts.ts";
import type { Word } from "../../../ports/exec.ts";

export interface Subject {
  readonly node: string;
  /** The nodes of its group, and those of the run, in order. */
  readonly group: readonly string[];
  readonly machines: readonly string[];
}

/** Replaces `{node}`, `{node.index}`, `{node.index0}` and `{node.address}`. After a dollar sign they are a shell's variables. */
export function fillNode(command: readonly Word[], { node, group, machines }: Subject): Word[] {
  const index = group.indexOf(node);
  const address = Hosts.of(machines).addressOf(node) ?? node;
  const values: Record<string, string | number> = {
    "": node,
    ".index": index + 1,
    ".index0": index,
    ".address": address,
  };
  const fill = (text: string): string =>
    text.replace(/(?<!\$)\{node(|\.index0?|\.address)\}/g, (_, part: string) => String(values[part]));
  return command.map((word) => (typeof word === "string" ? fill(word) : word));
}
