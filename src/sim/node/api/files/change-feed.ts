import type { Volume } from "../../../disk/volume.ts";

/** `rename` is any change of a name, and `change` one of content or attributes. */
export type ChangeType = "rename" | "change";
export type ChangeListener = (type: ChangeType, path: string) => void;

/** Changes of one disk, as inotify reports them. */
export class ChangeFeed {
  readonly listeners = new Set<ChangeListener>();
  static readonly #known = new WeakMap<Volume, ChangeFeed>();

  static of(volume: Volume): ChangeFeed {
    const feed = ChangeFeed.#known.get(volume) ?? new ChangeFeed();
    ChangeFeed.#known.set(volume, feed);
    return feed;
  }

  emit(type: ChangeType, path: string): void {
    for (const listener of this.listeners) listener(type, path);
  }
}
