import { formatPosition, parsePosition, type Position } from "../../components/replication/position.ts";
import type { Report } from "./peer-reports.ts";

/** More transactions than a replica that keeps up can lag. */
const LENGTH = 8_192n;

/**
 * Checksums of a file's pages after its last transactions.
 *
 * Copies of one file usually keep equal pages, which proves equal content at no cost. Different pages prove nothing:
 * `VACUUM` or another engine arranges the same rows in another way.
 */
export class PageHistory {
  #entries: ({ readonly position: Position; readonly checksum: string } | undefined)[] = [];

  add(position: Position, checksum: string): void {
    this.#entries[Number(position.txid % LENGTH)] = { position, checksum };
  }

  clear(): void {
    this.#entries = [];
  }

  /** True if a peer has the pages that this file had at the peer's position; `undefined` if that is not known. */
  agreesWith({ pages }: Report): boolean | undefined {
    if (pages === null) return undefined;
    const own = this.#entries[Number(parsePosition(pages.position).txid % LENGTH)];
    return own !== undefined && formatPosition(own.position) === pages.position
      ? own.checksum === pages.checksum
      : undefined;
  }
}
