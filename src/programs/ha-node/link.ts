import { FaultlineError } from "../../ports/errors.ts";

/**
 * Connects two parts that need each other. The first one receives the link, and the second one is connected when it
 * exists, before the first one is opened.
 */
export class Link<Part> {
  #part: Part | undefined;

  connect(part: Part): void {
    this.#part = part;
  }

  /** @throws {FaultlineError} `HA_NODE_LINK` before {@link connect}. */
  get part(): Part {
    if (this.#part === undefined) throw new FaultlineError("HA_NODE_LINK", "a part was used before it existed.", {});
    return this.#part;
  }
}
