import { EXEC_TIMEOUT, formatCommand, runOnNode } from "../../process/exec.ts";
import { commandField, toVariables, toWord, variablesField, type WrittenWord } from "./command-fields.ts";
import { defineFault } from "../define-fault.ts";
import { durationSchema } from "../units.ts";
import { formatDuration } from "../../../text/units.ts";

export const exec = defineFault({
  kind: "exec",
  live: true,
  family: "processes",
  about:
    "Runs a command on nodes with `command` or `image`, such as a transfer of leadership, a compaction or a backup. Its output and its exit code are in the timeline. The fault ends with the command. A node with `run` has only the command `[request, METHOD, URL]`, which may end with a body of JSON.",
  touches:
    "A node on which the command started. The codes 126 and 127, for a program that cannot be run, do not count.",
  examples: ["{ kind: exec, node: n1, command: [etcdctl, defrag], at: 10s }"],
  fields: {
    command: commandField.describe("The program and its arguments, with the placeholders of the node's own command."),
    env: variablesField.optional().describe("Variables that it has beside those of the node."),
    timeout: durationSchema({ min: 1 })
      .optional()
      .describe(`Time after which it is killed; default ${formatDuration(EXEC_TIMEOUT)}.`),
  },
  endsItself: true,
  start: ({ id: fault, cluster, nodes, spec, touch, after, finish }) => {
    const options = { command: spec.command.map(toWord), env: toVariables(spec.env), timeout: spec.timeout };
    let pending = nodes.length;
    if (pending === 0) after(0, finish);
    for (const id of nodes)
      runOnNode(cluster, id, options, (result) => {
        const { outcome, code } = result;
        cluster.onExecEnd?.(fault, result);
        if (outcome !== "not-started" && code !== 126 && code !== 127) touch();
        if (--pending === 0) finish();
      });
  },
  disturbs: "everybody",
  begins: ({ who, spec }) =>
    `The operator runs ${formatCommand(((spec["command"] ?? []) as WrittenWord[]).map(toWord))} on ${who}.`,
  ends: () => "",
  draws: "Only the scenario knows which commands its program has.",
});
