import { NotPrimaryError } from "../../ports/database-errors.ts";
import type { NodeId } from "../../ports/node-id.ts";

export interface PrimaryInfo {
  readonly node: NodeId;
  readonly epoch: number;
}

/** The right to be the primary, for a while. */
export interface Lease {
  /** Names it for {@link Leaser.acquireExisting}. */
  readonly id: string;
  readonly epoch: number;
  /** True while it is valid by this node's own clock. */
  readonly isValid: boolean;
  /** Asks whether it holds still, and for longer. Never resolves later than a quarter of its length. */
  renew(): Promise<boolean>;
  close(): void;
}

/**
 * Decides which node may be primary. This is LiteFS's contract, which has `consul` and `static`; here there are
 * `raft`, `static` and `lease`.
 *
 * @see superfly/litefs `lease.go`.
 */
export interface Leaser {
  readonly type: "raft" | "static" | "lease";
  /** The lease, if this node may have it now. @throws {NotPrimaryError} naming the primary, when one is known. */
  acquire(): Promise<Lease>;
  /** The lease of that id, which was handed to this node. @throws {NotPrimaryError} when it was not, or has ended. */
  acquireExisting(leaseId: string): Promise<Lease>;
  /** `undefined` without a known primary. */
  primaryInfo(): PrimaryInfo | undefined;
  /** `""` while the cluster has no name. */
  clusterId(): string;
  /** Sets the cluster's name if it has none, and returns the stored name. */
  setClusterId(id: string): Promise<string>;
}

/** Of the one leadership there is. */
export const STATIC_EPOCH = 1;

/** A {@link Leaser} with one fixed primary and no failover. While that node is down, there is no primary. */
export class StaticLeaser implements Leaser {
  readonly type = "static";
  readonly #id: NodeId;
  readonly #primary: NodeId;
  #clusterId: string;

  /** @param options.clusterId As this node stored it; `""` for none. */
  constructor(options: { readonly id: NodeId; readonly primary: NodeId; readonly clusterId?: string }) {
    this.#id = options.id;
    this.#primary = options.primary;
    this.#clusterId = options.clusterId ?? "";
  }

  acquire(): Promise<Lease> {
    if (this.#id !== this.#primary) return Promise.reject(new NotPrimaryError(this.#primary, { leaser: this.type }));
    return Promise.resolve({
      id: `${this.#id}@${String(STATIC_EPOCH)}`,
      epoch: STATIC_EPOCH,
      isValid: true,
      renew: () => Promise.resolve(true),
      close: () => undefined,
    });
  }
  /** Nothing is ever handed over. */
  acquireExisting(leaseId: string): Promise<Lease> {
    return Promise.reject(new NotPrimaryError(this.#primary, { leaser: this.type, leaseId }));
  }
  primaryInfo(): PrimaryInfo {
    return { node: this.#primary, epoch: STATIC_EPOCH };
  }
  clusterId(): string {
    return this.#clusterId;
  }
  setClusterId(id: string): Promise<string> {
    if (this.#clusterId === "") this.#clusterId = id;
    return Promise.resolve(this.#clusterId);
  }
}
