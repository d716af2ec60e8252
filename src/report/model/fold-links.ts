// Collects the states of all links into one table, which `reachability.ts` reads.
import { LINK_STATES, type Interval, type LinkPeriod } from "../../trace/annotations.ts";
import type { FaultRecord, Micros, RecordId, StateRecord } from "../../trace/record.ts";
import type { Trace } from "../../trace/trace.ts";
import type { LinkPeriods } from "./model.ts";
import { joinIntervals } from "./state-at.ts";

export class LinkFold {
  /** The record at which each fault started, by its id. */
  readonly starts = new Map<string, RecordId>();
  readonly #cuts: LinkPeriod[] = [];
  readonly #open = new Map<string, LinkPeriod>();

  state({ node: sender, key, value, time, fields }: StateRecord): void {
    const link = `${sender} ${key}`;
    const open = this.#open.get(link);
    if (value === "cut" && open === undefined) {
      const receiver = key.slice("link>".length);
      const cut: LinkPeriod = { sender, receiver, state: "cut", fault: String(fields["fault"] ?? ""), from: time };
      this.#cuts.push(cut);
      this.#open.set(link, cut);
    } else if (value !== "cut" && open !== undefined) {
      open.to = time;
      this.#open.delete(link);
    }
  }

  fault({ id, fault, phase }: FaultRecord): void {
    if (phase === "start" && !this.starts.has(fault)) this.starts.set(fault, id);
  }

  /** The times in which one fault cut any link. Another fault may keep a link cut beyond `end`. */
  listCuts(id: string, end: Micros): Interval[] {
    const own = this.#cuts.filter(({ fault }) => fault === id);
    return joinIntervals(own.map(({ from, to = end }) => ({ from, to: Math.min(to, end) })));
  }

  fold({ annotations }: Trace, names: readonly string[], endTime: Micros): LinkPeriods {
    const places = new Map(names.map((name, place) => [name, place]));
    const periods = [...this.#cuts, ...annotations.links]
      .filter(({ sender, receiver, state }) => places.has(sender) && places.has(receiver) && state !== "up")
      .sort((a, b) => a.from - b.from);
    return {
      sender: periods.map(({ sender }) => places.get(sender) as number),
      receiver: periods.map(({ receiver }) => places.get(receiver) as number),
      state: periods.map(({ state }) => LINK_STATES.indexOf(state)),
      from: periods.map(({ from }) => from),
      to: periods.map(({ to = endTime }) => Math.min(to, endTime)),
    };
  }
}
