import type { Random } from "../../../ports/random.ts";
import { isInShare } from "../../share.ts";

/** State that faults impose on a server and all its front ends. */
export interface ServerMode {
  /** False while the server answers no client. */
  isServing: boolean;
  /** Delay of the replies in the share. */
  slowMs: number;
  slowSharePpm: number;
}

/** Delay of the next reply. */
export function drawDelayMs({ slowMs, slowSharePpm }: ServerMode, random: Random): number {
  return slowMs > 0 && isInShare(slowSharePpm, random) ? slowMs : 0;
}
