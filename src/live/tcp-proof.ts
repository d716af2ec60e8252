// How the two ends of a connection prove that they know the cluster's secret, without sending it.
//
//   caller                                   listener
//   hello with a random challenge  ───────▶
//                                  ◀───────  hello with a random challenge
//   HMAC of both, as the caller    ───────▶
//                                  ◀───────  HMAC of both, as the listener
//
// The caller proves first, so a stranger who connects gets nothing with which to test guesses of the secret. A proof names its role and
// both nodes, so it is worthless on any other connection, and cannot be sent back. The messages that follow are not encrypted.
import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { FaultlineError } from "../ports/errors.ts";

const SECRET_LENGTH_MIN = 16;
const CHALLENGE_BYTES = 16;

/** Who may talk to a node. */
export interface PeerAccess {
  /**
   * A random text of at least 16 characters that all nodes of the cluster share. Each end of a connection must prove that it knows it. A
   * node that listens beyond loopback needs it, or else `allowUnauthenticated`.
   */
  readonly secret?: string | undefined;
  /** True to talk to nodes without a secret too: on a private network, or while a cluster gets its secret. Default false. */
  readonly allowUnauthenticated?: boolean | undefined;
}

/** The part of a hello that is about the secret. Both fields are absent on a node without one. */
export interface Challenge {
  readonly challenge?: string;
  readonly needsProof?: boolean;
}

export type ProofFailure = "no-own-secret" | "no-peer-secret" | "other-secret";

/** What a socket does next: send `proof` if there is one, and then wait, open or refuse. */
export type ProofStep = { readonly proof?: string } & (
  | { readonly state: "waiting" | "open" }
  | { readonly state: "refused"; readonly failure: ProofFailure }
);

/** @throws {FaultlineError} `TRANSPORT_SECRET` for a secret that is too easy to guess. */
export function checkSecret({ secret }: PeerAccess): void {
  if (secret === undefined || (typeof secret === "string" && secret.length >= SECRET_LENGTH_MIN)) return;
  const got = typeof secret === "string" ? `${secret.length} characters` : `a ${typeof secret}`;
  throw new FaultlineError(
    "TRANSPORT_SECRET",
    `Invalid secret for the peers; expected a text of at least ${SECRET_LENGTH_MIN} characters, got ${got}. Make one with "openssl rand -hex 32".`,
  );
}

/** The proof of one connection, at one of its ends. */
export class PeerProof {
  readonly #access: PeerAccess;
  readonly #role: "caller" | "listener";
  readonly #challenge: string | undefined;
  /** The names and the challenges of the caller and of the listener. */
  #subject: readonly string[] = [];

  constructor(access: PeerAccess, role: "caller" | "listener") {
    this.#access = access;
    this.#role = role;
    this.#challenge = access.secret === undefined ? undefined : randomBytes(CHALLENGE_BYTES).toString("hex");
  }

  /** The fields for this end's hello. */
  get challenge(): Challenge {
    if (this.#challenge === undefined) return {};
    return { challenge: this.#challenge, needsProof: this.#access.allowUnauthenticated !== true };
  }

  /** Takes the other end's hello, whose names are known to be right. */
  onHello({ from, to, challenge, needsProof }: Challenge & { readonly from: string; readonly to: string }): ProofStep {
    if (this.#challenge === undefined)
      return needsProof === true ? { state: "refused", failure: "no-own-secret" } : { state: "open" };
    if (typeof challenge !== "string")
      return this.#access.allowUnauthenticated === true
        ? { state: "open" }
        : { state: "refused", failure: "no-peer-secret" };
    if (this.#role === "listener") {
      this.#subject = [from, challenge, to, this.#challenge];
      return { state: "waiting" };
    }
    this.#subject = [to, this.#challenge, from, challenge];
    return { state: "waiting", proof: this.#sign("caller") };
  }

  /** Takes the frame after the hello. The listener answers a wrong proof with an empty one, from which the caller learns the reason. */
  onProof(frame: unknown): ProofStep {
    const given = Buffer.from(String((frame as { readonly proof?: unknown } | null)?.proof));
    const expected = Buffer.from(this.#sign(this.#role === "caller" ? "listener" : "caller"));
    const isRight = given.length === expected.length && timingSafeEqual(given, expected);
    const answer = this.#role === "listener" && { proof: isRight ? this.#sign("listener") : "" };
    return isRight ? { state: "open", ...answer } : { state: "refused", failure: "other-secret", ...answer };
  }

  #sign(role: "caller" | "listener"): string {
    const text = JSON.stringify(["faultline peer", role, ...this.#subject]);
    return createHmac("sha256", this.#access.secret ?? "")
      .update(text)
      .digest("hex");
  }
}
