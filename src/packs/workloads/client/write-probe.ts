// The load may end before the system has recovered. One client then goes on trying writes, so that `majority-serves` can tell a
// slow recovery from none. These *write probes* follow the final reads and stay outside the history, so no other rule sees them.
import type { NodeEnv } from "../../../ports/node.ts";
import type { Request } from "../kind.ts";
import { POINTS } from "../points.ts";
import type { Recorder } from "./recorder.ts";
import type { Session } from "./session.ts";
import type { Team } from "./team.ts";
import type { Waits } from "./waits.ts";

/** The pause between two rounds doubles from the first value to the second. */
const PAUSE_MS = { first: 250, max: 4_000 };

export interface WriteProbeOptions {
  readonly waits: Waits;
  readonly session: Session;
  readonly recorder: Recorder;
  readonly team: Team;
  readonly nodes: readonly string[];
  readonly drawWrite: () => Request;
  /** Length of an outage, without any fault, after which it gives up. */
  readonly limitMs: number;
}

/** True if a write has failed, or a fault has acted, since the last write that was answered. */
export function mayBeUnavailable({ machine }: NodeEnv, { lastWrite }: Team): boolean {
  // A client that never wrote anything is probably wrong, which `enough-operations` reports.
  if (lastWrite === undefined) return false;
  return lastWrite.isFollowedByFailure || machine?.isDisturbed(Math.ceil(lastWrite.measureAgeMs()) + 1) === true;
}

/** Asks one node after another, until one answers a write or the time is over. */
export async function probeWrites({ clock, observer, machine }: NodeEnv, options: WriteProbeOptions): Promise<void> {
  const { waits, session, recorder, team, drawWrite, limitMs } = options;
  const startMs = clock.monotonic();
  const isOver = (): boolean => {
    const tookMs = clock.monotonic() - startMs;
    const hasLastedLong = (team.lastWrite?.measureAgeMs() ?? 0) >= limitMs && machine?.isDisturbed(limitMs) !== true;
    return hasLastedLong || tookMs >= limitMs;
  };
  const isLastWriter = (node: string): number => Number(node === team.lastWrite?.node);
  const nodes = options.nodes.toSorted((a, b) => isLastWriter(b) - isLastWriter(a));
  for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(PAUSE_MS.max, 2 * pauseMs)) {
    for (const node of nodes) {
      const notOpened = await session.open(node);
      const asked = notOpened === undefined ? recorder.node : node;
      const error = notOpened ?? (await recorder.probe(drawWrite())).error;
      observer.point(POINTS.writeProbe, { node: asked, ...(error !== undefined && { error }) });
      await session.close();
      if (error === undefined) return;
    }
    if (isOver()) return;
    await waits.sleep(pauseMs);
  }
}
