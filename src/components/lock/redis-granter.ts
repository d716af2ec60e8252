import type { Clock } from "../../ports/clock.ts";
import { FaultlineError, toError } from "../../ports/errors.ts";
import { RedisError } from "../../ports/redis.ts";
import type { Asked, Granter } from "./granter.ts";
import { KnownPrimaries, type Life, type Primary } from "./known-primaries.ts";
import { LIFE_KEY } from "./lock-keys.ts";
import { LockLostError } from "./lock-port.ts";
import { NO_LIFE, type GrantRequest } from "./lock-scripts.ts";
import { evictionError, lateError, youngServerError, type LockReply, type LockServer } from "./lock-server.ts";
import type { OvertakenGrants } from "./overtaken-grants.ts";
import { epochOfToken, fencingEpoch, type ServerEpochs } from "./server-epochs.ts";

/** Epochs that one attempt gets. Each may be of no use by the time at which the server is asked again. */
const EPOCHS_MAX = 4;
/**
 * Time for which a primary of an earlier epoch is refused, unless it is known to be replaced. If the address still leads to it then, the
 * later epoch was that of a stray server, such as an old primary that restarted for a moment.
 */
const REFUSAL_MS = 10_000;

export interface RedisGranterOptions {
  readonly server: LockServer;
  readonly overtaken: OvertakenGrants;
  readonly clock: Clock;
  readonly host: string | undefined;
  /** Missing for a lock without `epochOf`. */
  readonly epochs: ServerEpochs | undefined;
  /** False if a caller's `above` may come from another book of epochs. */
  readonly sharesEpochs: boolean;
  /** Called when the server says that it may evict keys, and again if its policy changes. */
  readonly onEviction: (error: FaultlineError) => void;
}

type Wanted = Pick<GrantRequest, "token" | "ttlMs" | "former"> & { readonly above: bigint };

/**
 * Grants locks in one Redis. With epochs, every grant is bound to one life of the server, and counts in the range of an epoch that
 * only this life has. So no two lives give the same token, and a later one gives larger tokens.
 *
 * A life gets a further epoch where its first one is not enough: for a fence that may have been evicted, for an `above` in the range of
 * a later epoch, and after a stray server has had a later epoch.
 */
export class RedisGranter implements Granter {
  readonly description;
  readonly #options: RedisGranterOptions;
  readonly #primaries = new KnownPrimaries();
  /** The primary that is being refused, since no other has answered. */
  #refused: { readonly primary: Primary; readonly sinceMs: number } | undefined;
  /** An `above` from this epoch on is no token of our book of epochs, but a time, for example. */
  #foreignEpoch: number;
  #eviction = "";

  constructor(options: RedisGranterOptions) {
    this.description = { kind: "redis", server: options.host };
    this.#options = options;
    this.#foreignEpoch = options.sharesEpochs ? Infinity : 0;
  }

  acquire(key: string, token: string, ttlMs: number, above: bigint): Promise<Asked> {
    return this.#grant(key, { token, ttlMs, above });
  }

  findGrant(key: string): Promise<string | undefined> {
    return this.#options.server.findToken(key);
  }

  takeOver(key: string, { from, to }: { from: string; to: string }, ttlMs: number): Promise<Asked> {
    return this.#grant(key, { token: to, ttlMs, former: from, above: 0n });
  }

  /** An overtaken grant is left for its holder to release, whose work may still rely on the time that it was promised. */
  async extend(key: string, token: string, ttlMs: number, fencing = 0n): Promise<boolean> {
    const { server, epochs, overtaken } = this.#options;
    if (epochs === undefined || server.isCluster) return await server.extend(key, token, ttlMs);
    // Both commands are sent at once, so an extension takes one round trip.
    const isOvertaken = overtaken.isOvertaken(
      { key, token, fencing },
      this.#primaries.guessLife(0)?.primary.epoch ?? 0,
    );
    const isOurs = await server.extend(key, token, ttlMs, (named) => {
      if (named.id === this.#primaries.guessLife(0)?.id) return;
      // A slow store of epochs must not hold up the extension. The next one acts on its answer, or asks again.
      epochs.find(named.id).then(
        (epoch) => this.#primaries.meet(0, named, epoch),
        () => undefined,
      );
    });
    if (isOurs && (await isOvertaken)) throw new LockLostError(key, token, "overtaken");
    return isOurs;
  }

  release(key: string, token: string): Promise<boolean> {
    return this.#options.server.release(key, token);
  }

  /** Asks the server that answers, whichever that is by now. */
  async #grant(key: string, wanted: Wanted): Promise<Asked> {
    const { server, epochs } = this.#options;
    let life = this.#primaries.guessLife(server.findSlot(key));
    let isFloorNew = false;
    let wasOvertaken = false;
    for (let asked = 0; ; asked++) {
      const epoch = life?.primary.epoch ?? 0;
      const latestEpoch = this.#primaries.findLatestEpoch(life?.primary);
      const isOld = epoch < latestEpoch;
      let reply: LockReply;
      try {
        reply = await server.grant(key, { ...this.#bind(wanted, life), isFloorNew });
      } catch (error) {
        return unavailable(error, !(error instanceof RedisError && error.definite));
      }
      this.#noteEviction();
      const { word, values } = reply;
      if (word === "late") return unavailable(lateError(key), false);
      if (word === "evicts") return unavailable(evictionError(server.eviction), false);
      if (word === "young") return unavailable(youngServerError(key, Number(values[0])), false);
      if (word === "granted" || word === "busy") {
        // Other clients, and holders above all, need a later epoch too.
        if (wasOvertaken) server.endLife();
        this.#compareTokens(key, reply);
        return this.#read(reply, life, epoch);
      }
      if (word === "behind" && isOld && life !== undefined && this.#isRefused(life.primary))
        return unavailable(oldServerError(key, epoch, latestEpoch), false);
      if (epochs === undefined || asked === EPOCHS_MAX)
        return unavailable(new FaultlineError("LOCK_SERVER", "the lock's server changed while it was asked."), false);

      const [id = "", , replid = "", predecessor = ""] = values;
      let next: number;
      try {
        next = await epochs.find(id);
      } catch (error) {
        return unavailable(error, false);
      }
      isFloorNew = word === "evicted";
      if (word === "server" || life === undefined)
        life = this.#primaries.meet(server.findSlot(key), { id, replid, predecessor }, next);
      else life.primary.epoch = Math.max(life.primary.epoch, next);
      if (word !== "behind") continue;
      // A new epoch is above all that the book has given.
      const aboveEpoch = epochOfToken(wanted.above);
      if (isOld || next > aboveEpoch) wasOvertaken = true;
      else if (next < aboveEpoch) this.#foreignEpoch = Math.min(this.#foreignEpoch, aboveEpoch);
    }
  }

  /**
   * A life must not count in the range of a later epoch, which another server may have too. So the request asks for proof that the
   * fence is in that range already. It is after another client has given this life a further epoch, and after a cluster has moved the key.
   */
  #bind({ above, ...request }: Wanted, life: Life | undefined): GrantRequest {
    if (this.#options.epochs === undefined) return { ...request, floor: above };
    if (life === undefined) return { ...request, life: NO_LIFE };
    const { epoch } = life.primary;
    const aboveEpoch = epochOfToken(above) < this.#foreignEpoch ? epochOfToken(above) : 0;
    const laterEpoch = [this.#primaries.findLatestEpoch(life.primary), aboveEpoch].find((other) => other > epoch) ?? 0;
    const first = fencingEpoch(epoch);
    return { ...request, life: life.id, floor: above > first ? above : first, proof: BigInt(laterEpoch) << 32n };
  }

  #compareTokens(key: string, { word, values: [fencing = "", holder = ""] }: LockReply): void {
    const { server, epochs, overtaken } = this.#options;
    if (epochs === undefined || server.isCluster) return;
    if (word === "granted") overtaken.noteOwnGrant(key, BigInt(fencing));
    // Only a grant proves that the fence is a number.
    else if (/^\d+$/.test(fencing)) overtaken.noteHolder({ key, token: holder, fencing: BigInt(fencing) });
  }

  #read(
    { word, values: [fencing = "", holder = ""], askedAtMs }: LockReply,
    life: Life | undefined,
    epoch: number,
  ): Asked {
    // The primaries of a cluster have different epochs, and each stops by itself once it has been replaced.
    if (life !== undefined && !this.#options.server.isCluster)
      this.#primaries.noteAnswer(life.primary, epoch, word === "granted");
    if (life?.primary !== this.#refused?.primary) this.#refused = undefined;
    return word === "busy"
      ? { outcome: "busy", grant: holder }
      : { outcome: "granted", fencing: BigInt(fencing), askedAtMs };
  }

  /** Whether a primary of an earlier epoch than the latest is still refused. */
  #isRefused(primary: Primary): boolean {
    const nowMs = this.#options.clock.monotonic();
    if (this.#refused?.primary !== primary) this.#refused = { primary, sinceMs: nowMs };
    return this.#primaries.isReplaced(primary) || nowMs - this.#refused.sinceMs < REFUSAL_MS;
  }

  #noteEviction(): void {
    const { eviction } = this.#options.server;
    if (eviction === this.#eviction) return;
    this.#eviction = eviction;
    if (eviction !== "") this.#options.onEviction(evictionError(eviction));
  }
}

function unavailable(error: unknown, mayBeGranted: boolean): Asked {
  return { outcome: "unavailable", error: toError(error), mayBeGranted };
}

function oldServerError(key: string, epoch: number, latestEpoch: number): FaultlineError {
  return new FaultlineError(
    "LOCK_OLD_SERVER",
    `the Redis that was asked for the lock "${key}" has epoch ${epoch}, but another has answered this client in epoch ${latestEpoch}. ` +
      "The lock works again once one of the two is a replica of the other. " +
      `If the other is gone and this error lasts, delete the key ${LIFE_KEY} to begin a new epoch.`,
    { key, epoch, latestEpoch },
  );
}
