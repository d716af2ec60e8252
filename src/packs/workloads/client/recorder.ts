import type { OperationFacts } from "../../../lab/checkers/history/recorded-operations.ts";
import type { Clock } from "../../../ports/clock.ts";
import type { Observer } from "../../../ports/observer.ts";
import type { Plain } from "../../../data/plain.ts";
import { needsWritableSystem } from "../../../lab/checkers/history/writes.ts";
import { OK, type Caller, type Completion, type Request } from "../kind.ts";
import { isConnectionError, type Session } from "./session.ts";
import type { Team } from "./team.ts";

interface RecorderOptions {
  readonly model: string;
  readonly clock: Clock;
  readonly observer: Observer;
  readonly session: Session;
  readonly team: Team;
  /** True for a prober, whose keys do not show which node owns them. */
  readonly isProber?: boolean;
}

/** Performs requests in an open session, and records them as the operations of a history. */
export class Recorder implements Caller {
  /** Number of the round of final reads, once they have begun. */
  round: number | undefined;
  /** The error of the latest operation, if it had one. */
  lastError: string | undefined;
  readonly #options: RecorderOptions;

  constructor(options: RecorderOptions) {
    this.#options = options;
  }

  get node(): string {
    return this.#options.session.node ?? "";
  }

  async perform(request: Request): Promise<Completion> {
    const { model, observer, session, team, isProber = false } = this.#options;
    const { call, f = call, key, value } = request;
    const { node } = session;
    const facts: OperationFacts = {
      model,
      value,
      ...(node !== undefined && { node }),
      ...(this.round !== undefined && { round: this.round }),
      ...(f === "write" && value === null && { isDelete: true }),
    };
    const operation = observer.invoke({ name: f, ...(key !== undefined && { key }), value: facts as Plain });
    const completion = await this.probe(request);
    const { outcome, ...result } = completion;
    this.lastError = completion.error;
    observer.complete(operation, outcome, result);
    if (outcome === "ok" && node !== undefined) team.servers.add(node);
    if (node !== undefined && this.round === undefined && !isProber) team.ownership.add({ node, key }, completion);
    if (node !== undefined && !isConnectionError(completion.error ?? "")) team.responders.add(node);
    if (needsWritableSystem(f, value)) this.noteWrite(completion);
    return completion;
  }

  /** Keeps track of whether the system still answers writes. */
  noteWrite({ error }: Completion): void {
    const { clock, team } = this.#options;
    if (error === undefined) {
      const answeredAtMs = clock.monotonic();
      const measureAgeMs = (): number => clock.monotonic() - answeredAtMs;
      team.lastWrite = { node: this.node, measureAgeMs, isFollowedByFailure: false };
    } else if (team.lastWrite !== undefined) team.lastWrite.isFollowedByFailure = true;
  }

  probe(request: Request): Promise<Completion> {
    const { session, team } = this.#options;
    return session.call(request, (returned) => {
      // A function without `return` would otherwise look like a store that loses everything.
      if (request.isRead === true && request.f !== "txn") {
        team.hasReadResult ||= returned !== undefined;
        if (!team.hasReadResult) return { outcome: "fail", error: "it returned undefined, and never a value" };
      }
      return request.parse?.(returned) ?? OK;
    });
  }
}
