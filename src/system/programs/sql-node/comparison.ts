import { formatPosition, isSamePosition, parsePosition, type Position } from "../../components/replication/position.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { LocalCopy } from "./local-copy.ts";
import { PageHistory } from "./page-history.ts";
import type { PeerReports, Report } from "./peer-reports.ts";
import { RESTORE } from "./refusals.ts";

const COMPARE = "copy.compare";
/** Delay before a round is repeated for a node that missed it. It doubles each time. */
const RETRY_MS_MIN = 2_000;
const RETRY_MS_MAX = 600_000;
/** Pause after a round: at least so long, and so many times as long as the round took. */
const PAUSE_MS_MIN = 10_000;
const PAUSE_FACTOR = 25;

export interface ComparisonOptions {
  readonly env: NodeEnv;
  readonly copy: LocalCopy;
  readonly reports: PeerReports;
  /** This node's copy differs from one that counts for more. Repeated at each tick until {@link Comparison.reset}. */
  onWrong(peer: NodeId): void;
}

type Member = readonly [NodeId, Report];

interface Round {
  readonly id: number;
  readonly position: Position;
  readonly primary: NodeId;
  /** On the primary: the files of each peer and of this node, when the round began. */
  readonly states: ReadonlyMap<NodeId, string>;
}

/**
 * Compares the content of the copies, if their pages differ or something other than a transaction wrote to one.
 *
 * The primary starts a round at its position. Each node copies its file when it is there, and reports the digest. Of
 * two different copies, one that only transactions have changed counts for more, and then the primary's.
 */
export class Comparison {
  readonly #options: ComparisonOptions;
  readonly #pages = new PageHistory();
  /** The last result for each peer, with its process and the states of the two files. */
  readonly #compared = new Map<NodeId, { run: number | undefined; state: string | undefined; isEqual: boolean }>();
  /** Peers whose copy has once been equal to this one. */
  readonly #onceEqual = new Set<NodeId>();
  /** Peers about whose present difference an error was logged. */
  readonly #logged = new Set<NodeId>();
  #due: Round | undefined;
  #result: { readonly round: Round; readonly digest: string; readonly lateAtMs: number } | undefined;
  #isReading = false;
  #otherWrites = 0;
  #unverified: readonly NodeId[] = [];
  #retryAtMs = 0;
  #pauseEndMs = 0;
  #retryMs = RETRY_MS_MIN;

  constructor(options: ComparisonOptions) {
    this.#options = options;
    const { env, copy } = options;
    env.transport.subscribe((from, { type, origin, round, position }) => {
      if (type !== COMPARE || !env.peers.includes(from) || origin !== copy.record.origin?.id) return;
      this.#due = {
        id: round as number,
        position: parsePosition(position as string),
        primary: from,
        states: new Map(),
      };
      this.onPosition();
    });
  }

  /** This node's part of its {@link Report}. */
  get facts(): Pick<Report, "pages" | "compared"> {
    const { position, checksum, otherWrites } = this.#options.copy;
    const result = otherWrites === this.#otherWrites ? this.#result : undefined;
    return {
      pages: checksum === "" ? null : { position: formatPosition(position), checksum },
      compared: result === undefined ? null : { round: result.round.id, digest: result.digest },
    };
  }

  /** Forgets all results, because the file has changed by other means than transactions. */
  reset(): void {
    this.#otherWrites = this.#options.copy.otherWrites;
    this.#compared.clear();
    this.#pages.clear();
    this.#result = this.#due = undefined;
  }

  /** Call it after each transaction. */
  onPosition(): void {
    const { copy } = this.#options;
    if (copy.otherWrites !== this.#otherWrites) this.reset();
    if (!copy.isSealed) return;
    this.#pages.add(copy.position, copy.checksum);
    const due = this.#due;
    if (due !== undefined && !this.#isReading && isSamePosition(due.position, copy.position)) this.#read(due);
  }

  tick(isPrimary: boolean): void {
    const { copy, reports } = this.#options;
    this.onPosition();
    const members = [...reports.fresh].filter(
      ([, { origin, txid }]) => origin?.id === copy.record.origin?.id && txid !== null,
    );
    const wrongAgainst = this.#conclude(members);
    if (wrongAgainst !== undefined) this.#options.onWrong(wrongAgainst);
    else if (isPrimary && this.#isRoundDue(members)) this.#startRound(members);
  }

  #read(round: Round): void {
    const { copy, env } = this.#options;
    const copying = copy.takeImage();
    if (copying === undefined) return;
    const startMs = env.clock.monotonic();
    const tookMs = (): number => env.clock.monotonic() - startMs;
    this.#isReading = true;
    void copying
      .then((image) => image.digest().finally(() => image.remove()))
      .then((digest) => {
        const lateAtMs = startMs + 3 * tookMs() + RETRY_MS_MIN;
        if (this.#due === round) {
          this.#result = { round, digest, lateAtMs };
          this.#due = undefined;
        }
      })
      .catch((error: unknown) => {
        if (this.#due !== round) return;
        this.#due = undefined;
        // A file that another program has changed is reported as that.
        if (!copy.isSealed || copy.file.isTouched || this.#logged.has(env.id)) return;
        this.#logged.add(env.id);
        env.log?.("warning", "The copies cannot be compared.", { error });
      })
      .finally(() => {
        this.#isReading = false;
        this.#retryAtMs = env.clock.monotonic() + this.#retryMs;
        this.#pauseEndMs = env.clock.monotonic() + Math.max(PAUSE_MS_MIN, PAUSE_FACTOR * tookMs());
      });
  }

  /** Judges the results of the last round. @returns a peer whose copy this node must take. */
  #conclude(members: readonly Member[]): NodeId | undefined {
    const { env, copy, reports } = this.#options;
    const result = this.#result;
    const answers = members.filter(([, { compared }]) => result !== undefined && compared?.round === result.round.id);
    for (const [peer, { compared, isUnverified }] of answers) {
      const isEqual = compared?.digest === result?.digest;
      this.#compared.set(peer, { run: reports.runOf(peer), state: result?.round.states.get(peer), isEqual });
      if (!isEqual) continue;
      this.#onceEqual.add(peer);
      this.#logged.delete(peer);
      if (copy.record.isUnverified === true && !isUnverified) copy.update({ isUnverified: false });
    }
    if (copy.record.isUnverified === true && env.peers.every((peer) => this.#compared.get(peer)?.isEqual === true))
      copy.update({ isUnverified: false });
    if (result === undefined) return undefined;
    if (answers.length === members.length) this.#retryMs = RETRY_MS_MIN;
    // The missing answer may vouch for this copy.
    else if (env.clock.monotonic() < result.lateAtMs) return undefined;
    const different = answers.filter(([peer]) => this.#compared.get(peer)?.isEqual === false);
    const better = different.find((member) => this.#yieldsTo(member, result.round));
    if (better === undefined) for (const member of different) this.#logIfLasting(member, result.round);
    return better?.[0];
  }

  #yieldsTo([peer, report]: Member, round: Round): boolean {
    const isUnverified = this.#options.copy.record.isUnverified === true;
    if (isUnverified !== report.isUnverified) return isUnverified;
    return !this.#isUndecided([peer, report]) && peer === round.primary && report.isLeader;
  }

  /** Releases up to 0.2.0 could leave different copies, of which the primary's need not be the best. */
  #isUndecided([peer, report]: Member): boolean {
    const { isUnverified, origin } = this.#options.copy.record;
    return isUnverified === true && report.isUnverified && origin?.id === "" && !this.#onceEqual.has(peer);
  }

  /** Logs a difference that neither node will repair. */
  #logIfLasting([peer, report]: Member, round: Round): void {
    const { env } = this.#options;
    const cannotRepair = report.pages === undefined && round.primary === env.id;
    if (this.#logged.has(peer) || !(cannotRepair || this.#isUndecided([peer, report]))) return;
    this.#logged.add(peer);
    const next = this.#isUndecided([peer, report])
      ? `Make a backup on each node with \`faultline backup\`. To choose one, ${RESTORE}`
      : `Upgrade ${peer}, and it takes the primary's copy.`;
    env.log?.(
      "error",
      `The copies of ${env.id} and ${peer} differ, although they have the same position. Nothing was deleted. ${next}`,
      { nodes: [env.id, peer] },
    );
  }

  #isRoundDue(members: readonly Member[]): boolean {
    const { env, copy, reports } = this.#options;
    const isOwnUnverified = copy.record.isUnverified === true;
    const unverified = members.flatMap(([peer, report]) => (isOwnUnverified || report.isUnverified ? [peer] : []));
    const areAllEqual = members.every(([, report]) => this.#pages.agreesWith(report) === true);
    // The pause limits the cost of a lasting doubt, and does not delay a new one.
    if (areAllEqual || unverified.some((peer) => !this.#unverified.includes(peer))) this.#pauseEndMs = 0;
    this.#unverified = unverified;
    if (this.#isReading || env.clock.monotonic() < Math.max(this.#retryAtMs, this.#pauseEndMs)) return false;
    return members.some(([peer, report]) => {
      const known = this.#compared.get(peer);
      // A peer whose file has changed since has dropped its result.
      const isCompared = known !== undefined && known.run === reports.runOf(peer) && report.compared !== null;
      if (!isCompared && unverified.includes(peer)) return true;
      return this.#pages.agreesWith(report) === false && !(isCompared && known.state === this.#stateWith(report));
    });
  }

  #stateWith({ txid, pages }: Report): string {
    return `${this.#options.copy.checksum} ${pages?.checksum ?? txid ?? ""}`;
  }

  #startRound(members: readonly Member[]): void {
    const { env, copy } = this.#options;
    const id = env.random.uint32();
    const { position } = copy;
    const origin = copy.record.origin?.id ?? "";
    for (const peer of env.peers)
      env.transport.send(peer, { type: COMPARE, origin, round: id, position: formatPosition(position) });
    this.#retryAtMs = env.clock.monotonic() + this.#retryMs;
    this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS_MAX);
    const states = new Map(members.map(([peer, report]) => [peer, this.#stateWith(report)]));
    this.#due = { id, position, primary: env.id, states };
    this.onPosition();
  }
}
