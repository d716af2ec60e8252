// The node and the moment at which a shell shows a failure best, and the command that opens it there.
import { findTitle, readAccount } from "./account.ts";
import type { Micros } from "../trace/record.ts";
import { commandLine, shellWord } from "./replay-line.ts";
import type { RunResult } from "./result.ts";
import { formatSeconds } from "../text/units.ts";

/** The whole millisecond just before the first violation, and the words of it that may name its nodes. */
export function findFailure(
  result: RunResult,
): { readonly time: Micros; readonly nodes: readonly string[] } | undefined {
  const first = readAccount(result)?.main.violation;
  if (first === undefined) return undefined;
  // A title or a message begins with the node that did wrong.
  const nodes = [...`${findTitle(result) ?? ""} ${first.message}`.split(/[^\w.-]+/), ...first.nodes];
  return { time: findMillisecondBefore(first.time), nodes };
}

function findMillisecondBefore(time: Micros): Micros {
  return Math.floor(Math.max(0, time - 1) / 1_000) * 1_000;
}

/** The nodes that run a Linux program or a Node.js file. The name of a file has a dot or a slash, unlike that of a program. */
export function listShellNodes({ nodes }: Pick<RunResult, "nodes">): string[] {
  return nodes.flatMap(({ id, role, program }) => (role === "node" && /^command$|[./]/.test(program) ? id : []));
}

/** A node of the violation, or else of a fault, or else one that served a failed request, or else the first one that has a shell. */
export function chooseShellNode(result: RunResult): string | undefined {
  const able = listShellNodes(result);
  const hit = result.faults.flatMap(({ groups }) => groups[0] ?? []);
  const serving = result.explanation?.columns.map(({ node }) => node) ?? [];
  return [...(findFailure(result)?.nodes ?? []), ...hit, ...serving, ...able].find((id) => able.includes(id));
}

/**
 * @param source  The folder of the stored run. Default: its scenario file and its seed.
 * @returns `undefined` unless the run was simulated, and has a violation, and a node with a shell.
 */
export function formatShellLine(result: RunResult, source?: string): string | undefined {
  const time = readAccount(result)?.moment.time;
  const node = chooseShellNode(result);
  const path = source ?? result.source?.path;
  if (result.live !== undefined || time === undefined || node === undefined || path === undefined) return undefined;
  const seed = source === undefined ? ` --seed ${shellWord(result.seed)}` : "";
  return commandLine(
    `shell ${shellWord(path)}${seed} --on ${shellWord(node)} --at ${formatSeconds(findMillisecondBefore(time)).replace(" ", "")}`,
  );
}
