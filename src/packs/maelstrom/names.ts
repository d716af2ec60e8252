/** The value of a group's key `protocol`. */
export const PROTOCOL = "maelstrom";

export const SERVICES = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"] as const;
export type ServiceName = (typeof SERVICES)[number];

export const DEFAULT_TOPOLOGY = "grid";
export const TOPOLOGIES = ["grid", "line", "total", "tree", "tree2", "tree3", "tree4"] as const;
export type TopologyName = (typeof TOPOLOGIES)[number];

/** Names of the points that bridges and clients record. */
export const POINTS = {
  /** A node has answered `init`, and `topology` if it got one. */
  ready: "maelstrom.ready",
  /** A node broke the protocol: the fields of `Breach`. */
  breach: "maelstrom.breach",
  /** A process received the first message that the network had repeated. */
  repeated: "maelstrom.repeated",
} as const;
