import type { NodeId } from "./node-id.ts";
import type { OfdPort } from "./ofd.ts";
import type { RedisPort } from "./redis.ts";
import type { HostIsolationPort } from "./split-brain.ts";

/** {@link HostIsolationPort} that also lets a host back, when that host itself asks for it. */
export interface IsolationService extends HostIsolationPort {
  /** @param epoch Of the host's fence, or 0. */
  release?(node: NodeId, epoch: number): unknown;
}

/**
 * Services beside the cluster that are no nodes, by the names that settings call them: a Redis, an OFD, a device that
 * cuts hosts off.
 *
 * @remarks Each call gives `undefined` for a name that stands for a node, which is asked by messages. On a simulated machine all do.
 */
export interface Services {
  /**
   * @param options.timeoutMs  How long a call waits for its answer, integer ms ≥ 1.
   * @throws {FaultlineError} for a name that stands for nothing.
   */
  redis(name: string, options?: { readonly timeoutMs?: number }): RedisPort | undefined;
  /**
   * @param options.onStamp  Receives the stamp of each answer's sending, as text, before its call settles.
   * @throws {FaultlineError} for a name that stands for nothing.
   */
  ofd(name: string, options?: { readonly onStamp?: (hlc: string) => void }): OfdPort | undefined;
  /** @throws {FaultlineError} for a name that stands for nothing. */
  isolation(name: string): IsolationService | undefined;
}
