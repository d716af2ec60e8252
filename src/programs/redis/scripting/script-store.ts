/** Scripts that a server was given, by their digests. A restart forgets them. */
export class ScriptStore {
  readonly #texts = new Map<string, string>();

  get size(): number {
    return this.#texts.size;
  }
  add(digest: string, text: string): void {
    this.#texts.set(digest, text);
  }
  get(digest: string): string | undefined {
    return this.#texts.get(digest.toLowerCase());
  }
  clear(): void {
    this.#texts.clear();
  }
}
