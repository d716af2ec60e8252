import type { Word } from "../../../ports/exec.ts";
import type { NodeEnv } from "../../../ports/node.ts";

/** A text with placeholders, or one that is repeated for several nodes of the group. */
export type EnvValue = Word;

type NodeNames = Pick<NodeEnv, "id" | "peers">;

export interface GroupNames {
  /** The nodes of its group, in order. Default: those that run its program, numbered as their names are. */
  readonly group?: readonly string[] | undefined;
  /** The nodes of the group that are members now. Default: all. */
  readonly members?: readonly string[] | undefined;
  /** Adds the placeholders `{name}` and `{address}`. */
  readonly findAddress?: (node: string) => string;
}

/** A shell script may have a variable with one of the younger names, so those are no placeholders after a dollar sign. */
const PLACEHOLDER =
  /\{\{(id|name|address|index0?|peers|members)\}\}|\{(id|name|address|index|peers)\}|(?<!\$)\{(index0|members)\}/g;

/** Returns the word that stands for exactly this text. */
export function quotePlaceholders(text: string): string {
  return text.replace(/\{(?:id|name|address|index0?|peers|members)\}/g, "{$&}");
}

/** The text of a word, with its placeholders. */
export function readWord(word: Word): string {
  if (typeof word === "string") return word;
  return "eachPeer" in word ? word.eachPeer : word.eachMember;
}

/** Replaces the placeholders for one node. `{{id}}` is the text `{id}` itself, and commas separate repetitions. */
export function fillPlaceholders(word: Word, env: NodeNames, names: GroupNames | readonly string[] = {}): string {
  return repeatWord(word, env, Array.isArray(names) ? { group: names } : (names as GroupNames)).join(",");
}

/** The arguments that a word of a command stands for. */
export function expandWord(word: Word, env: NodeEnv, names: GroupNames): string[] {
  const isSplit = typeof word !== "string" && "split" in word && word.split === true;
  return isSplit ? repeatWord(word, env, names) : [fillPlaceholders(word, env, names)];
}

/** One text for each node for which the word is repeated. */
export function repeatWord(word: Word, { id, peers }: NodeNames, names: GroupNames): string[] {
  const { group, members = group ?? [id, ...peers], findAddress } = names;
  const findIndex = (node: string): number =>
    group === undefined ? Number(/\d+$/.exec(node)?.[0] ?? 1) : group.indexOf(node) + 1;
  const fill = (node: string): string =>
    readWord(word).replace(PLACEHOLDER, (whole, literal?: string, older?: string, younger?: string) => {
      const name = literal ?? older ?? younger;
      if (findAddress === undefined && (name === "name" || name === "address")) return whole;
      if (literal !== undefined) return `{${literal}}`;
      if (name === "index") return String(findIndex(node));
      if (name === "index0") return String(findIndex(node) - 1);
      if (name === "peers") return peers.join(",");
      if (name === "members") return members.join(",");
      return name === "address" ? (findAddress?.(node) ?? whole) : node;
    });
  if (typeof word === "string") return [fill(id)];
  return ("eachPeer" in word ? members.filter((node) => node !== id) : members).map(fill);
}
