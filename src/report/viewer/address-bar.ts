// Keeps the browser's address and history in step with the view.
//
// A choice, such as a selection or a tab, adds an entry to the history, so that Back undoes it. A motion only updates the present
// entry, and so does each further letter of a filter.
import { formatLink, listChangedFields, type Field } from "./link.ts";
import type { ViewState } from "./view-state.ts";

/** Browsers refuse an address that changes with every frame. */
const DELAY_MS = 200;
const MOTIONS: readonly Field[] = ["cursor", "range", "ruler"];
const TYPED: readonly Field[] = ["query", "requestQuery", "variableQuery"];

export class AddressBar {
  readonly #first: ViewState;
  #view: ViewState;
  /** The filter whose text was the last choice. */
  #typed: Field | undefined;
  /** 0 if the address is up to date. */
  #timer = 0;

  /** @param first  The view at which the page opens. */
  constructor(first: ViewState) {
    this.#first = first;
    this.#view = first;
  }

  /** Takes the view that was read from the address. An address that names only a part of it is completed. */
  adopt(view: ViewState, { isWhole }: { readonly isWhole: boolean }): void {
    this.#cancel();
    this.#view = view;
    this.#typed = undefined;
    if (!isWhole) this.#writeSoon();
  }

  /** Takes a change that the page made by itself, and that Back should not undo. */
  amend(change: Partial<ViewState>): void {
    this.#view = { ...this.#view, ...change };
    this.#writeSoon();
  }

  follow(view: ViewState, { isPlaying }: { readonly isPlaying: boolean }): void {
    const changed = listChangedFields(this.#view, view);
    if (changed.length === 0) return;
    const choices = changed.filter((field) => !MOTIONS.includes(field));
    const isNewEntry = choices.some((field) => field !== this.#typed);
    // The entry that is left gets its last motion.
    if (isNewEntry && this.#timer !== 0) this.#write("replaceState");
    this.#view = view;
    if (isNewEntry) {
      this.#typed = choices.find((field) => TYPED.includes(field));
      this.#write("pushState");
    } else if (choices.length > 0 || (changed.includes("cursor") && !isPlaying)) this.#write("replaceState");
    this.#writeSoon();
  }

  /** The whole address of the present view. */
  get href(): string {
    return new URL(formatLink(this.#view, this.#first), location.href).href;
  }

  flush(): void {
    this.#cancel();
    this.#write("replaceState");
  }

  #writeSoon(): void {
    this.#cancel();
    this.#timer = window.setTimeout(() => this.flush(), DELAY_MS);
  }

  #cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = 0;
  }

  #write(method: "pushState" | "replaceState"): void {
    try {
      if (this.href !== location.href) history[method](null, "", this.href);
    } catch {
      // Safari throws if a held key changes the address too often. The delayed write follows.
    }
  }
}
