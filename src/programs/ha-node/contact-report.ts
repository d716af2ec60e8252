import type { NodeEnv } from "../../ports/node.ts";
import type { SplitBrainDetector } from "../../components/split-brain/split-brain-detector.ts";

/** Interval of reports about the peers. */
const REPORT_MS = 1_000;

/** Reports the time since the last answer of each peer, for comparison with the true one. */
export class ContactReport {
  readonly #env: NodeEnv;
  readonly #detector: SplitBrainDetector;
  #dueMs = 0;

  constructor(env: NodeEnv, detector: SplitBrainDetector) {
    this.#env = env;
    this.#detector = detector;
  }

  /** Called at every poll. */
  tick(): void {
    const { clock, observer, peers } = this.#env;
    const now = clock.monotonic();
    if (now < this.#dueMs) return;
    this.#dueMs = now + REPORT_MS;
    const ages: Record<string, number> = {};
    for (const peer of peers) {
      const seconds = this.#detector.lastHeartbeatFrom(peer);
      ages[peer] = seconds === Infinity ? -1 : Math.round(seconds * 1_000);
    }
    observer.point("detector.report", ages);
  }
}
