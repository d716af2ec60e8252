// A program may print two lines, or receive two messages, before the script has its next turn. A wait that directly follows another
// therefore goes on from the event that ended that one.
import type { SimWorld } from "../../sim/world.ts";
import type { Micros } from "../../trace/record.ts";
import type { Arrival } from "./message-log.ts";
import type { Line } from "./output-reader.ts";
import type { ScriptWriter } from "./script-writer.ts";

export type WaitEvent = Line | Arrival;

export class WaitCursor {
  readonly #world: SimWorld;
  readonly #writer: ScriptWriter;
  #events: WaitEvent[] = [];
  /** Waits that have their event, while the script has not gone on yet. */
  #ending = 0;
  #resumed: { readonly time: Micros; readonly actionCount: number } | undefined;

  constructor(world: SimWorld, writer: ScriptWriter) {
    this.#world = world;
    this.#writer = writer;
  }

  /** The events since the one that ended the last wait; none if time has passed, or the script has started or healed a fault. */
  get missed(): readonly WaitEvent[] {
    const { time, actionCount } = this.#resumed ?? {};
    return time === this.#world.kernel.now && actionCount === this.#writer.actionCount ? this.#events : [];
  }

  /** Receives each event before any wait does. */
  readonly add = (event: WaitEvent): void => {
    if (this.#ending === 0) this.#events.length = 0;
    this.#events.push(event);
  };

  onMatch(): void {
    this.#ending++;
  }

  onResume(event: WaitEvent): void {
    this.#ending--;
    this.#events = this.#events.slice(this.#events.indexOf(event) + 1);
    this.#resumed = { time: this.#world.kernel.now, actionCount: this.#writer.actionCount };
  }
}
