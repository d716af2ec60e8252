// Finds the file that starts the service of a recording in the simulator, or the one reason why none does.
import { ScenarioError } from "../../lab/scenario/problems.ts";
import type { Terminal } from "../terminal.ts";
import { DRAFT, findFinishedEntry, writeEntryDraft } from "./entry-draft.ts";
import { listWritingRoutes, type Flow } from "./flows.ts";
import { RecordedStack } from "./recorded-stack.ts";
import type { RecordedRequest, Recording } from "./recording.ts";
import { FlowReplayer, StartError } from "./replay-flows.ts";
import { describeFailure, type Replay } from "./replay-steps.ts";
import { listEntries } from "./service.ts";

/** The service needs something that the simulator lacks, so no entry and no further recording would help. */
export class OutOfReachError extends ScenarioError {}

export interface ReplayedService {
  readonly stack: RecordedStack;
  readonly replayer: FlowReplayer;
}

/**
 * Replays the flows with the first file that starts the service.
 *
 * @param entry  The file of `--entry`.
 * @throws {ScenarioError} if none does, or if the project is out of reach.
 */
export async function replayService(
  recording: Recording,
  { flows, entry }: { readonly flows: readonly Flow[]; readonly entry: string | undefined },
  terminal: Terminal,
): Promise<ReplayedService> {
  const first = recording.lanes[0]?.[0] as RecordedRequest;
  const { process } = first;
  let failure: StartError | undefined;
  for (const candidate of listEntries(entry, process, recording.origins)) {
    const stack = await RecordedStack.create(recording, candidate);
    const replayer = new FlowReplayer(stack, terminal);
    try {
      await replayer.replayAll(flows);
    } catch (error) {
      if (!(error instanceof StartError)) throw error;
      checkReach(recording, error.replay);
      failure ??= error;
      continue;
    }
    if (listWritingRoutes(replayer.flows.flat()).length === 0)
      for (const { request, replay } of replayer.losses) if (request.isWrite) checkReach(recording, replay);
    return { stack, replayer };
  }
  const hasCrashed = (failure?.replay.run.error ?? failure?.replay.run.errors) !== undefined;
  if (failure !== undefined && (hasCrashed || (entry ?? findFinishedEntry()) !== undefined)) throw failure;
  writeEntryDraft(recording.origins);
  throw new ScenarioError({
    code: "RECORD",
    file: DRAFT,
    message:
      "No file of the project starts the service, so this one was written for you to finish. The recording is kept.",
    expected:
      "a few lines in it that construct the service as your tests do and let it listen; then faultline record --replay",
  });
}

/** @throws {OutOfReachError} if the run ended because the service called native code. */
function checkReach({ problems }: Recording, replay: Replay): void {
  const [addOn] =
    /(?<=native add-on )[\w@/-]+|node:sqlite/.exec(replay.run.error === undefined ? "" : describeFailure(replay)) ?? [];
  if (addOn === undefined) return;
  const store = /sqlite|libsql/.test(addOn) ? "SQLite" : undefined;
  const driver = /prisma|engine|libpq|pg-native/.test(addOn)
    ? problems.find(({ reason }) => reason === "native")
    : undefined;
  const need = store ?? driver?.store;
  throw new OutOfReachError({
    code: "RECORD",
    file: "package.json",
    message:
      need === undefined
        ? `This service cannot be searched: it calls the native add-on ${addOn}, which does not run in the simulator.`
        : `This service cannot be searched: it reaches its data through ${need}, whose native code neither runs in the simulator nor can be copied.`,
    expected:
      need === undefined
        ? "a package in JavaScript or WebAssembly in its place; then faultline record --replay"
        : "a service on PostgreSQL, MySQL, MariaDB, MongoDB or Redis, with a driver in JavaScript",
  });
}
