// A node that has missed a write usually gets it later. If it never does, the bug is often in the messages with which it is reached again.
import type { AccountStep } from "../../results/cluster-explanation.ts";
import { listWords } from "../../text/words.ts";
import { momentOf, type ClusterRun, type Transfer } from "./cluster-run.ts";
import { inference } from "./evidence.ts";
import { nameMessage } from "./message-names.ts";

/** The first messages whose kinds are compared, and the kinds that the step names. */
const MESSAGES_MAX = 20;
const KINDS_MAX = 2;

/** @param arrived  The messages that the node has received since from nodes with the write. None is known to carry it. */
export function describeCatchUp(arrived: readonly Transfer[], value: string, run: ClusterRun): AccountStep | undefined {
  const first = arrived[0]?.sent;
  if (first === undefined) return undefined;
  const own = arrived.filter(({ sent }) => sent.node === first.node).slice(0, MESSAGES_MAX);
  const names = listWords([...new Set(own.map(({ sent }) => nameMessage(sent, run)))].slice(0, KINDS_MAX));
  return {
    ...momentOf(first),
    text: `${first.node} reaches ${first.to} again with ${names}, but no message seems to bring it ${value}.`,
    marks: [],
    evidence: inference(arrived.map(({ sent }) => momentOf(sent))),
  };
}
