// The ARP cache of one machine, with the defaults of arp(7).
//
// An example. n1 loses power at 10 s, just after it has answered n2. n2 trusts that entry until 40 s, and then asks in vain for 8 s.
// Until then its segments are lost in silence. The next one starts a new resolution, and a pending connect fails 3 s later.
//
// Omits: the ARP packets themselves. So only a machine that is gone leaves them unanswered, and a cut link does not.

import type { MachineEnv } from "../../ports/machine.ts";
import type { Timer } from "../../ports/timers.ts";

/** The mean of `base_reachable_time`: how long a segment of a peer confirms its entry. */
const REACHABLE_MS = 30_000;
/** `delay_first_probe_time`, and then `ucast_solicit` requests of one second each. */
const PROBING_MS = 5_000 + 3_000;
/** `mcast_solicit` requests of one second each. */
const RESOLVING_MS = 3_000;

interface Entry {
  /** Time of the peer's last segment, by the monotonic clock. */
  confirmedAt: number;
  /** When the entry is given up; absent until a segment is sent to a peer that is gone. */
  expiresAt: number | undefined;
}

/** A peer is the name of a machine, or an address that no machine has. */
export class Neighbours {
  readonly #env: MachineEnv;
  readonly #onUnreachable: (peer: string) => void;
  readonly #entries = new Map<string, Entry>();
  readonly #resolutions = new Map<string, Timer>();

  /** @param onUnreachable  Called when a resolution fails. */
  constructor(env: MachineEnv, onUnreachable: (peer: string) => void) {
    this.#env = env;
    this.#onUnreachable = onUnreachable;
  }

  /** A segment of the peer has arrived. */
  confirm(peer: string): void {
    const entry = this.#entries.getOrInsertComputed(peer, createEntry);
    entry.confirmedAt = this.#env.clock.monotonic();
    entry.expiresAt = undefined;
    if (this.#resolutions.size === 0) return;
    this.#resolutions.get(peer)?.cancel();
    this.#resolutions.delete(peer);
  }

  /** A segment is sent to a peer that has not answered yet. */
  use(peer: string): void {
    if (!this.#isGone(peer) || this.#resolutions.has(peer)) return;
    const now = this.#env.clock.monotonic();
    const entry = this.#entries.get(peer);
    if (entry !== undefined) {
      entry.expiresAt ??= Math.max(now, entry.confirmedAt + REACHABLE_MS) + PROBING_MS;
      if (now < entry.expiresAt) return;
    }
    const timer = this.#env.timers.create("arp", () => {
      this.#resolutions.delete(peer);
      if (this.#isGone(peer)) this.#onUnreachable(peer);
    });
    this.#resolutions.set(peer, timer);
    timer.arm(RESOLVING_MS);
  }

  /** The entry of a machine stays with the address that it has left. */
  rename(peer: string, oldAddress: string): void {
    const entry = this.#entries.get(peer);
    if (entry !== undefined) this.#entries.set(oldAddress, entry);
    this.#entries.delete(peer);
  }

  #isGone(peer: string): boolean {
    return this.#env.isGone?.(peer) === true;
  }
}

function createEntry(): Entry {
  return { confirmedAt: 0, expiresAt: undefined };
}
