// Suggests `snapshot: true` to a command that is about to repeat a costly start-up many times.
import { isRecorded } from "../lab/scenario/check-list-rules.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { Surveyed } from "../examine/discovery.ts";
import type { Survey } from "../survey/survey.ts";
import { listWords } from "../text/words.ts";

/** Without a set-up node, a slow start-up mostly loads code, which it would also do after a snapshot. */
export function adviseOnSnapshot(
  loaded: LoadedScenario,
  { startUpShare, survey }: Partial<Pick<Surveyed, "startUpShare" | "survey">>,
): string[] {
  const hasSetUp = survey?.nodes.some(({ isSetUp }) => isSetUp === true) === true;
  if (startUpShare === undefined || !hasSetUp || !maySave(loaded)) return [];
  return [
    `Start-up took most of the first run of ${loaded.scenario.name}. Add "snapshot: true" to run its set-up and migrations only once.`,
  ];
}

/** A table has over a hundred runs, so even a short migration adds up. */
export function adviseOnSetUp(loaded: LoadedScenario, { nodes }: Survey): string[] {
  const { name, nodeList, nodes: groups } = loaded.scenario;
  const awaited = groups.flatMap(({ after = [] }) => after);
  const setUp = nodeList.members.filter(
    ({ id, group }) =>
      group.run !== undefined && awaited.includes(id) && nodes.some((node) => node.id === id && node.isSetUp),
  );
  if (setUp.length === 0 || !maySave(loaded)) return [];
  return [
    `Every timing of ${name} runs ${listWords(setUp.map(({ id }) => id))} again. Add "snapshot: true" to run that set-up only once.`,
  ];
}

/** A command boots in every run, also from a snapshot. */
function maySave(loaded: LoadedScenario): boolean {
  const { snapshot, nodes } = loaded.scenario;
  return snapshot === undefined && !isRecorded(loaded) && nodes.some(({ command }) => command === undefined);
}
