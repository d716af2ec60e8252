/** What `start.ts` leaves on the document, so that a page carries the code for gzip only once. */
export interface Starter {
  readonly unpacked: (id: string) => Promise<Uint8Array>;
}

/** The bytes that an element of the page holds. */
export function unpacked(id: string): Promise<Uint8Array> {
  return (document as Document & Starter).unpacked(id);
}
