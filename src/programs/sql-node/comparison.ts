import { formatPosition, isSamePosition, parsePosition, type Position } from "../../components/replication/position.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { LocalCopy } from "./local-copy.ts";
import { PageHistory } from "./page-history.ts";
import type { PeerReports, Report } from "./peer-reports.ts";
import { CHOOSE_COPY, describeDispute } from "./refusals.ts";
import { type Ballot, countVotes } from "./vote.ts";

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
  /** Nodes of the cluster that keep a copy. */
  readonly copiesCount: () => number;
  /** The equal copies of a majority differ from this node's. Repeated at each tick until {@link Comparison.reset}. */
  onOutvoted(majority: readonly NodeId[]): void;
}

type Member = readonly [NodeId, Report];

interface Round {
  readonly id: number;
  readonly position: Position;
  /** On the primary: the files of each peer and of this node, when the round began. */
  readonly states: ReadonlyMap<NodeId, string>;
}

interface Result {
  readonly round: Round;
  readonly digest: string;
  /** Answers that have not come by then are not waited for. */
  readonly lateAtMs: number;
}

/**
 * Compares the content of the copies, if their pages differ or something other than a transaction wrote to one.
 *
 * The primary starts a round at its position. Each node copies its file when it is there, and reports the digest. Each
 * then {@link countVotes | counts the votes} on its own copy.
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
  #result: Result | undefined;
  /** Peers whose copies differ from this one, while no majority agrees. */
  #opponents: readonly NodeId[] = [];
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
        states: new Map(),
      };
      this.onPosition();
    });
  }

  /** This node's part of its {@link Report}. */
  get facts(): Pick<Report, "pages" | "compared" | "isDisputed"> {
    const { position, checksum, otherWrites } = this.#options.copy;
    const result = otherWrites === this.#otherWrites ? this.#result : undefined;
    return {
      pages: checksum === "" ? null : { position: formatPosition(position), checksum },
      compared: result === undefined ? null : { round: result.round.id, digest: result.digest },
      isDisputed: this.#opponents.length > 0,
    };
  }

  /** True while this node or a peer knows of different copies, of which none has a majority. */
  get isDisputed(): boolean {
    return this.#opponents.length > 0 || this.#members.some(([, report]) => report.isDisputed);
  }

  get #members(): Member[] {
    const { copy, reports } = this.#options;
    return [...reports.fresh].filter(([, { origin, txid }]) => origin?.id === copy.record.origin?.id && txid !== null);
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
    this.onPosition();
    const members = this.#members;
    const majority = this.#conclude(members);
    if (majority !== undefined) this.#options.onOutvoted(majority);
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

  /** Judges the results of the last round. @returns the peers that outvote this node's copy. */
  #conclude(members: readonly Member[]): readonly NodeId[] | undefined {
    const { env, copy, copiesCount } = this.#options;
    const result = this.#result;
    if (env.peers.length === 0) copy.verify();
    if (result === undefined) return undefined;
    const answers = members.filter(([, { compared }]) => compared?.round === result.round.id);
    for (const answer of answers) this.#note(answer, result);
    if (env.peers.every((peer) => this.#compared.get(peer)?.isEqual === true)) copy.verify();
    if (answers.length === members.length) this.#retryMs = RETRY_MS_MIN;
    // The missing answer may decide the vote.
    else if (env.clock.monotonic() < result.lateAtMs) return undefined;
    const different = answers.filter(([peer]) => this.#compared.get(peer)?.isEqual === false);
    const undecided = different.filter((member) => this.#isUndecided(member));
    for (const [peer] of undecided) this.#logDifference(peer);
    if (undecided.length > 0) return undefined;
    const own = { node: env.id, digest: result.digest, isBorrowed: copy.record.isBorrowed === true };
    const vote = countVotes(own, answers.map(ballotOf), copiesCount());
    if (vote.outcome === "disputed") this.#dispute(vote.opponents);
    // An opponent that has merely left settles nothing.
    else if (vote.outcome !== "unopposed" || this.#opponents.every((peer) => answers.some(([id]) => id === peer)))
      this.#settle();
    return vote.outcome === "outvoted" ? vote.majority : undefined;
  }

  #note([peer, report]: Member, { round, digest }: Result): void {
    const { copy, reports } = this.#options;
    const isEqual = report.compared?.digest === digest;
    this.#compared.set(peer, { run: reports.runOf(peer), state: round.states.get(peer), isEqual });
    if (!isEqual) return;
    this.#onceEqual.add(peer);
    this.#logged.delete(peer);
    // Two equal copies verify each other, unless one may be a copy of the other, or both may lack what no log has.
    const areApart = copy.record.isBorrowed !== true && !report.isBorrowed && copy.record.origin?.id !== "";
    if (!report.isUnverified || areApart) copy.verify();
  }

  /** Releases up to 0.2.0 could leave different copies, of which the most frequent need not be the best. */
  #isUndecided([peer, report]: Member): boolean {
    const { isUnverified, origin } = this.#options.copy.record;
    return isUnverified === true && report.isUnverified && origin?.id === "" && !this.#onceEqual.has(peer);
  }

  #dispute(opponents: readonly NodeId[]): void {
    const { env } = this.#options;
    const nodes = [env.id, ...opponents];
    if (this.#opponents.length === 0) env.log?.("error", describeDispute(nodes), { nodes });
    this.#opponents = opponents;
  }

  #settle(): void {
    if (this.#opponents.length > 0) this.#options.env.log?.("info", "A majority of the copies agrees again.");
    this.#opponents = [];
  }

  #logDifference(peer: NodeId): void {
    const { env } = this.#options;
    if (this.#logged.has(peer)) return;
    this.#logged.add(peer);
    env.log?.(
      "error",
      `The copies of ${env.id} and ${peer} differ, although they have the same position. Nothing was deleted. ${CHOOSE_COPY}`,
      { nodes: [env.id, peer] },
    );
  }

  #isRoundDue(members: readonly Member[]): boolean {
    const { env, copy, reports } = this.#options;
    const isOwnUnverified = copy.record.isUnverified === true;
    const unverified = members.flatMap(([peer, report]) => (isOwnUnverified || report.isUnverified ? [peer] : []));
    const areAllEqual = members.every(([, report]) => this.#pages.agreesWith(report) === true);
    const hasVoted = ([, { compared }]: Member): boolean =>
      compared !== null && compared.round === this.#result?.round.id;
    const lacksVote = this.isDisputed && !members.every(hasVoted);
    // The pause limits the cost of a lasting doubt, and does not delay a new one.
    if (areAllEqual || lacksVote || unverified.some((peer) => !this.#unverified.includes(peer))) this.#pauseEndMs = 0;
    this.#unverified = unverified;
    if (this.#isReading || env.clock.monotonic() < Math.max(this.#retryAtMs, this.#pauseEndMs)) return false;
    if (lacksVote) return true;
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
    this.#due = { id, position, states };
    this.onPosition();
  }
}

function ballotOf([node, { compared, isBorrowed }]: Member): Ballot {
  return { node, digest: compared?.digest ?? "", isBorrowed };
}
