// Suggests `snapshot: true` to a command that is about to repeat a costly start-up many times.
import { isRecorded } from "../lab/scenario/check-list-rules.ts";
import type { LoadedScenario } from "../lab/scenario/model.ts";
import type { Surveyed } from "../runner/run-scenario.ts";

export function adviseOnSnapshot(loaded: LoadedScenario, { startUpShare }: Pick<Surveyed, "startUpShare">): string[] {
  const { name, snapshot, nodes } = loaded.scenario;
  // A command boots in every run, also from a snapshot.
  const maySave = snapshot === undefined && !isRecorded(loaded) && nodes.some(({ command }) => command === undefined);
  if (startUpShare === undefined || !maySave) return [];
  return [
    `Start-up took most of the first run of ${name}. Add "snapshot: true" to run its set-up and migrations only once.`,
  ];
}
