export const replication = [
  { id: "B45", promise: "A lease from a store only goes to a node that has the last holder's data.", catalogued: true },
  { id: "B49", promise: "A transaction that a new primary lacks is never dropped without a record.", catalogued: true },
  {
    id: "B51",
    promise: "A store never accepts a write from an older epoch than the newest that it has seen.",
    catalogued: true,
  },
  { id: "B89", promise: "A holder stops within its lease, also when the store does not answer.", catalogued: true },
  { id: "B91", promise: "Only the holder of a halt lock commits, and never after it has expired.", catalogued: true },
  { id: "B93", promise: "A session learns when a failover has lost its writes.", catalogued: true },
  { id: "B95", promise: "A session sees its own writes on every node.", catalogued: true },
  {
    id: "halt-one-holder",
    promise: "Only one replica at a time has the halt lock.",
    rule: "halt-exclusive",
    scenario: "ha-async",
    change: [
      "components/replication/halt-lock.ts",
      "else if (lock !== undefined || !this.#options.mayWrite()) {",
      "else if ((lock !== undefined && !bug(this.#options.mayWrite())) || !this.#options.mayWrite()) {",
    ],
  },
  {
    id: "halt-stops-primary",
    promise: "The primary's own writes wait while a replica has the halt lock.",
    rule: "halt-exclusive",
    scenario: "ha-async",
    change: [
      "programs/ha-node/async-store.ts",
      "    if (this.#halt?.isHalted === true) {",
      "    if (this.#halt?.isHalted === true && !bug(true)) {",
    ],
  },
  {
    id: "read-waits",
    promise: "A replica answers a session's read only after it has the session's writes.",
    rule: "read-your-writes",
    scenario: "ryw-sessions",
    change: [
      "components/proxy/read-your-writes-proxy.ts",
      "    const standing = node.standing(mark);",
      '    const found = node.standing(mark);\n    const standing = bug(found === "behind") ? "reached" : found;',
    ],
  },
];
