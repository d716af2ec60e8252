import { getSystemErrorMap } from "node:util";
import { FaultlineError } from "../../../../system/ports/errors.ts";

/** A socket's door to the operating system. The runtime calls its methods by these names. */
export abstract class Handle {
  /** No file descriptor. */
  readonly fd = -1;

  ref(): void {
    // Nothing keeps a simulated process alive, and nothing has to.
  }
  unref(): void {
    // See `ref`.
  }
  hasRef(): boolean {
    return true;
  }
}

/** Object that the runtime passes to a handle for filling. */
export interface AddressInfo {
  address?: string;
  family?: string;
  port?: number;
}

/** @param isMapped  A server that listens for IPv4 and IPv6 sees every address as IPv6. @returns 0, as a system call that worked. */
export function addressInto(out: AddressInfo, address: string, port: number, isMapped = false): number {
  out.address = isMapped ? `::ffff:${address}` : address;
  out.family = isMapped || address.includes(":") ? "IPv6" : "IPv4";
  out.port = port;
  return 0;
}

const NUMBERS: ReadonlyMap<string, number> = new Map(
  [...getSystemErrorMap()].map(([number, [name]]) => [name, number]),
);

/** @returns the number that this runtime has for a system error, below 0: −111 for `ECONNREFUSED`. */
export function errnoOf(code: string): number {
  return NUMBERS.get(code) ?? -1;
}

/** An error of a system call as the runtime writes it: `read ECONNRESET`. */
export function systemError(syscall: string, code: string): NodeJS.ErrnoException {
  return Object.assign(new Error(`${syscall} ${code}`), { errno: errnoOf(code), code, syscall });
}

/** @returns the error of a call that a simulated node has, given something that it has not. */
export function notSimulated(api: string, given: string, next: string): FaultlineError {
  return new FaultlineError("NOT_SIMULATED", `${api} with ${given} is not simulated. ${next}`, { api, given });
}
