import type { Micros } from "./record.ts";

/** Nodes whose time bounds a fault breaks while it lasts. */
export type Disturbed = "nobody" | "its-nodes" | "everybody";

/**
 * Effect of a fault on a call. A fault that `delays` lets everything arrive. One that `drops` loses messages, which TCP sends
 * again. One that `breaks` ends connections or processes, or makes operations fail. One that `misleads` lets a server receive
 * what was not meant for it, so that the server answers with an error.
 */
export type Harm = "delays" | "drops" | "breaks" | "misleads";

/**
 * Effect of a fault on rules about time, beyond the records of links, processes and clock rates. Rules tolerate a
 * little delay and loss, so a small amount has no effect.
 */
export interface Disturbance {
  /** `its-nodes` means all nodes if the fault names none. */
  readonly whom: Disturbed;
  /** Maximum additional delay of messages. */
  readonly messagesLateBy?: Micros;
  /** Additional delay of a service's answers. */
  readonly answersLateBy?: Micros;
  /** Share of the messages that are lost, in parts per million. */
  readonly lostPpm?: number;
  /** Its nodes handle late what is due. */
  readonly slowsNodes?: boolean;
  /** The clients rest, so that work which pauses meanwhile is not down. */
  readonly stopsLoad?: boolean;
}
