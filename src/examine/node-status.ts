// Repeats a failed run up to its violation, and runs the `status` command of each group on its members.
import type { RunHooks } from "../lab/run/extension.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import { listFirstIds } from "../lab/scenario/nodes.ts";
import { checkScenario } from "../lab/scenario/validate.ts";
import { formatCommand, runOnNode, type ExecResult } from "../sim/process/exec.ts";
import type { Word } from "../ports/exec.ts";
import { compareStatus, type GroupStatus, type MemberOutput } from "../results/node-status.ts";
import type { Micros } from "../trace/record.ts";
import type { RunResult } from "../results/result.ts";
import { listWords } from "../text/words.ts";
import { startRun } from "./runs/runs.ts";

/** Simulated time after which a command is killed. A tool in Java needs about a second. */
const TIMEOUT_US: Micros = 5_000_000;

interface Question {
  readonly group: string;
  readonly command: readonly Word[];
  readonly ids: readonly string[];
  readonly spares: readonly string[];
}

/**
 * The commands run in a run of their own, whose verdicts are ignored. So nothing that they do can change the verdict or the digest.
 *
 * @param time  The commands start before the first event of this time.
 * @returns one entry for each different command.
 */
export async function readStatus(
  loaded: LoadedScenario,
  {
    result,
    time,
    signal,
  }: { readonly result: RunResult; readonly time: Micros; readonly signal?: AbortSignal | undefined },
): Promise<GroupStatus[]> {
  const questions = loaded.scenario.nodeList.groups.flatMap((group): Question[] => {
    const { spec, label, ids } = group;
    const spares = ids.filter((id) => !listFirstIds(group).includes(id));
    return spec.status === undefined ? [] : [{ group: label, command: spec.status, ids, spares }];
  });
  if (questions.length === 0) return [];
  const answers = new Map<string, ExecResult>();
  const connect: RunHooks["connect"] = ({ cluster }) => {
    const { kernel } = cluster;
    const asked = questions.flatMap(({ command, ids }) => ids.map((id) => ({ id, command })));
    // A run that the machine starved begins again.
    answers.clear();
    cluster.at(time, () => {
      kernel.prolong(time + 2 * TIMEOUT_US);
      for (const { id, command } of asked)
        runOnNode(cluster, id, { command, timeout: TIMEOUT_US, isQuiet: true }, (answer) => {
          if (answers.set(id, answer).size < asked.length) return;
          kernel.prolong(undefined);
          kernel.stop();
        });
    });
  };
  let obstacle: string | undefined;
  try {
    const options = { seed: result.seed, strict: false, extensions: [() => ({ connect })], ...(signal && { signal }) };
    const again = await startRun(withTools(loaded), { ...options, purpose: "explanation", skipsComparison: true });
    obstacle = again.result.error?.message;
  } catch (error) {
    obstacle = error instanceof Error ? error.message : String(error);
  }
  // A primary and its standby are two groups with one command.
  return [...Map.groupBy(questions, ({ command }) => JSON.stringify(command)).values()].map((same) => {
    const members = same.flatMap(({ ids, spares }) =>
      ids.filter((id) => !spares.includes(id) || answers.get(id)?.outcome === "exited"),
    );
    const outputs = members.map((node) => readAnswer(node, answers.get(node), obstacle));
    const command = formatCommand((same[0] as Question).command);
    return { group: listWords(same.map(({ group }) => group)), command, time, ...compareStatus(outputs) };
  });
}

/** A node sees only the programs that its scenario may run. The command becomes an operation, which a run never starts by itself. */
function withTools({ input, scenario }: LoadedScenario): LoadedScenario {
  const nodes = input.nodes.map((group) =>
    !Array.isArray(group.status)
      ? group
      : { ...group, operator: { ...group.operator, "read-status": { exec: group.status } } },
  );
  const { loaded, problems } = checkScenario({ ...input, nodes }, scenario.catalog);
  if (loaded === undefined) throw new Error(problems[0]?.message);
  return loaded;
}

function readAnswer(node: string, answer: ExecResult | undefined, obstacle: string | undefined): MemberOutput {
  if (answer === undefined)
    return { node, lines: [], failure: `gave no result: ${obstacle ?? "the run ended first."}` };
  const { code, lines, description } = answer;
  return code === 0 ? { node, lines } : { node, lines: [], failure: description };
}
