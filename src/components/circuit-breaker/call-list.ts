/** The places of a call's neighbours, which only its {@link CallList} changes. */
export interface Linked<Call> {
  older: Call | undefined;
  newer: Call | undefined;
}

/** The calls under way, in the order of their start. A `Set` would hash each call, and rebuild its table as it empties. */
export class CallList<Call extends Linked<Call>> {
  #oldest: Call | undefined;
  #newest: Call | undefined;

  get oldest(): Call | undefined {
    return this.#oldest;
  }

  add(call: Call): void {
    call.older = this.#newest;
    if (this.#newest === undefined) this.#oldest = call;
    else this.#newest.newer = call;
    this.#newest = call;
  }

  /** @param call  Is in the list. */
  delete(call: Call): void {
    const { older, newer } = call;
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
    // Work that never ends keeps its call, which must not keep all later ones.
    call.older = undefined;
    call.newer = undefined;
  }
}
