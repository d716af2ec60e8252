import { formatPosition, isSamePosition, parsePosition, type Position } from "../../components/replication/position.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { PeerReports, Report } from "./peer-reports.ts";

const COMPARE = "copy.compare";
/** Delay before a round is repeated for a node that missed it. It doubles each time. */
const RETRY_MS_MIN = 2_000;
const RETRY_MS_MAX = 600_000;

export interface ComparisonOptions {
  readonly env: NodeEnv;
  readonly copy: LocalCopy;
  readonly reports: PeerReports;
  /** This node's copy differs from one that is known to be right. */
  onWrong(peer: NodeId): void;
}

/**
 * Compares copies whose content is in doubt, such as those of an earlier release.
 *
 * The primary starts a round at its position. Each node copies its file when it is there, and reports the digest.
 */
export class Comparison {
  readonly #options: ComparisonOptions;
  /** The process of each peer whose copy was compared. */
  readonly #compared = new Map<NodeId, { readonly run: number | undefined; readonly isEqual: boolean }>();
  #due: { readonly round: number; readonly position: Position } | undefined;
  #result: Report["compared"] = null;
  #isReading = false;
  #wasUnverified = false;
  #nextRoundAtMs = 0;
  #retryMs = RETRY_MS_MIN;

  constructor(options: ComparisonOptions) {
    this.#options = options;
    const { env, copy } = options;
    env.transport.subscribe((from, { type, origin, round, position }) => {
      if (type !== COMPARE || !env.peers.includes(from) || origin !== copy.record.origin?.id) return;
      this.#due = { round: round as number, position: parsePosition(position as string) };
      this.onPosition();
    });
  }

  get result(): Report["compared"] {
    return this.#result;
  }

  /** Forgets all results, because the file has changed by other means than transactions. */
  reset(): void {
    this.#compared.clear();
    this.#result = null;
    this.#due = undefined;
  }

  /** Call it after each transaction. */
  onPosition(): void {
    const { copy, env } = this.#options;
    const due = this.#due;
    if (due === undefined || this.#isReading || !copy.isSealed || !isSamePosition(due.position, copy.position)) return;
    const copying = copy.takeImage();
    if (copying === undefined) return;
    this.#isReading = true;
    void copying
      .then((image) => image.digest().finally(() => image.remove()))
      .then((digest) => {
        if (this.#due === due) [this.#result, this.#due] = [{ round: due.round, digest }, undefined];
      })
      .catch((error: unknown) => {
        if (this.#due === due && copy.isSealed) env.log?.("warning", "The copies cannot be compared.", { error });
        this.#due = undefined;
      })
      .finally(() => {
        this.#isReading = false;
        this.#nextRoundAtMs = env.clock.monotonic() + this.#retryMs;
      });
  }

  tick(isPrimary: boolean): void {
    const { env, copy, reports } = this.#options;
    const isUnverified = copy.record.isUnverified === true;
    if (isUnverified && !this.#wasUnverified) this.reset();
    this.#wasUnverified = isUnverified;
    this.onPosition();
    const open = [...reports.fresh].filter(
      ([peer, report]) =>
        report.origin?.id === copy.record.origin?.id &&
        report.txid !== null &&
        (isUnverified || report.isUnverified) &&
        !this.#isCompared(peer, report),
    );
    for (const [peer, report] of open)
      if (this.#result !== null && report.compared?.round === this.#result.round) this.#conclude(peer, report);
    if (isUnverified && env.peers.every((peer) => this.#compared.get(peer)?.isEqual === true))
      copy.update({ isUnverified: false });
    const isDue = !this.#isReading && env.clock.monotonic() >= this.#nextRoundAtMs;
    if (isPrimary && isDue && open.some(([peer, report]) => !this.#isCompared(peer, report))) this.#startRound();
  }

  #isCompared(peer: NodeId, report: Report): boolean {
    const known = this.#compared.get(peer);
    if (known === undefined || known.run !== this.#options.reports.runOf(peer)) return false;
    // A peer whose file has changed since has dropped its result.
    return report.compared !== null;
  }

  #startRound(): void {
    const { env, copy } = this.#options;
    const [round, { position }] = [env.random.uint32(), copy];
    const origin = copy.record.origin?.id ?? "";
    for (const peer of env.peers)
      env.transport.send(peer, { type: COMPARE, origin, round, position: formatPosition(position) });
    this.#nextRoundAtMs = env.clock.monotonic() + this.#retryMs;
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
    this.#due = { round, position };
    this.onPosition();
  }

  #conclude(peer: NodeId, report: Report): void {
    const { env, copy, reports } = this.#options;
    const isEqual = report.compared?.digest === this.#result?.digest;
    const isAgainstVerified = copy.record.isUnverified === true && !report.isUnverified;
    this.#compared.set(peer, { run: reports.runOf(peer), isEqual });
    this.#retryMs = RETRY_MS_MIN;
    if (isEqual) {
      if (isAgainstVerified) copy.update({ isUnverified: false });
    } else if (isAgainstVerified) this.#options.onWrong(peer);
    else
      env.log?.(
        "error",
        `The copies of ${env.id} and ${peer} differ, although they have the same position. Nothing was deleted. Make a backup on each node with \`faultline backup\`, and set the cluster to the right one with \`faultline restore\`.`,
        { nodes: [env.id, peer] },
      );
  }
}
