import type { NodeId } from "../../ports/node-id.ts";

/** Content of `/etc/hosts` on every machine, beside the machines' own names. */
export const LOCAL = new Map([["localhost", "127.0.0.1"]]);

/** The names and addresses of all machines of a run, like an `/etc/hosts` that is the same on each. */
export class Hosts {
  readonly #addresses = new Map<string, string>(LOCAL);
  readonly #names = new Map<string, NodeId>();
  readonly #retired = new Set<string>();

  private constructor(names: readonly NodeId[], fixed: ReadonlyMap<string, string>) {
    for (const [name, address] of fixed) {
      this.#addresses.set(name, address);
      this.#names.set(address, name);
    }
    for (const name of names) {
      if (fixed.has(name)) continue;
      let place = deriveAddress(name);
      while (this.#names.has(dotted(place))) place = (place + 1) & 0xff_ffff;
      this.#addresses.set(name, dotted(place));
      this.#names.set(dotted(place), name);
    }
  }

  static readonly #known = new WeakMap<readonly NodeId[], Hosts>();

  /**
   * @param names  Of all machines; the same list always gives the same object.
   * @param fixed  Addresses that the scenario gives, by name. Only the first call for a list reads them.
   */
  static of(names: readonly NodeId[], fixed?: ReadonlyMap<string, string>): Hosts {
    let hosts = Hosts.#known.get(names);
    if (hosts === undefined) Hosts.#known.set(names, (hosts = new Hosts(names, fixed ?? new Map())));
    return hosts;
  }

  /** Address of a machine, or of `localhost`. */
  addressOf(name: string): string | undefined {
    return this.#addresses.get(name) ?? this.#addresses.get(name.toLowerCase());
  }

  /** True for an address that a machine has had before it moved. */
  isRetired(address: string): boolean {
    return this.#retired.has(address);
  }

  /** Gives a machine an address that it has not had. Nobody answers at the old one. @returns the old one. */
  move(name: NodeId): string {
    const old = this.#addresses.get(name) as string;
    this.#retired.add(old);
    let place = deriveAddress(name);
    while (this.#names.has(dotted(place)) || this.#retired.has(dotted(place))) place = (place + 256) & 0xff_ffff;
    this.#names.delete(old);
    this.#addresses.set(name, dotted(place));
    this.#names.set(dotted(place), name);
    return old;
  }

  /** True for an address of the machines' network that none of them has. */
  isVacant(address: string): boolean {
    return this.#retired.has(address) || (address.startsWith("10.") && !this.#names.has(address));
  }

  /** The machine with this address; `undefined` for loopback addresses. */
  machineAt(address: string): NodeId | undefined {
    return this.#names.get(address);
  }
}

/**
 * Derives an address within 10.0.0.0/8 from a name. For `n12` it ends in 12, and the prefix of the name decides the
 * rest.
 */
function deriveAddress(name: string): number {
  const [, prefix = name, digits = ""] = /^(.*?)(\d*)$/.exec(name) ?? [];
  const number = Number(digits);
  return number > 0 && number < 65_535 ? ((hash(prefix) & 255) << 16) | number : hash(name) & 0xff_ffff;
}

/** FNV-1a. */
function hash(text: string): number {
  let hash = 2_166_136_261;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 16_777_619);
  return hash >>> 0;
}

function dotted(place: number): string {
  return `10.${place >>> 16}.${(place >>> 8) & 255}.${place & 255}`;
}
