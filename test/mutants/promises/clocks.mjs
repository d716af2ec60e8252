export const clocks = [
  { id: "B73", promise: "A timestamp is larger than all that its node has received.", catalogued: true },
  { id: "B75", promise: "Timestamps keep increasing after a restart.", catalogued: true },
  { id: "B77", promise: "A call that throws leaves the clock unchanged.", catalogued: true },
  { id: "B79", promise: "Written as text, timestamps sort in the same order.", catalogued: true },
  {
    id: "below-bound",
    promise: "No timestamp reaches the bound on the disk.",
    rule: "hlc-strict",
    scenario: "pos-redis",
    change: ["components/hlc/hlc-clock.ts", "if (ms >= this.#boundMs) {", "if (ms >= this.#boundMs && !bug(true)) {"],
  },
  {
    id: "bound-durable",
    promise: "A bound counts only after it is on the disk.",
    rule: "hlc-strict",
    scenario: "pos-till",
    change: [
      "components/hlc/stored-bound.ts",
      "    await this.#disk.sync(fresh);",
      "    if (!bug(true)) await this.#disk.sync(fresh);",
    ],
  },
  {
    id: "bound-name-durable",
    promise: "The name of the bound's file is on the disk too.",
    rule: "hlc-strict",
    scenario: "pos-till",
    change: [
      "components/hlc/stored-bound.ts",
      "    await this.#disk.syncDirectory(this.#directory);",
      "    if (!bug(true)) await this.#disk.syncDirectory(this.#directory);",
    ],
  },
  {
    id: "near-wall",
    promise: "A timestamp is never behind the wall clock.",
    rule: "hlc-drift",
    scenario: "pos-till",
    change: [
      "components/hlc/hlc-clock.ts",
      "const ms = Math.max(this.#ms, remote.ms, wallMs);",
      "const ms = Math.max(this.#ms, remote.ms, bug(wallMs > Math.max(this.#ms, remote.ms)) ? 0 : wallMs);",
    ],
  },
  {
    id: "never-back",
    promise: "A timestamp is larger than the last one, also after the wall clock was set back.",
    rule: "hlc-strict",
    scenario: "pos-redis",
    change: [
      "components/hlc/hlc-clock.ts",
      "const ms = Math.max(this.#ms, wallMs);",
      "const ms = bug(wallMs < this.#ms) ? wallMs : Math.max(this.#ms, wallMs);",
    ],
  },
  {
    id: "offset-limit",
    promise: "A timestamp from too far ahead is never taken.",
    rule: "hlc-drift",
    scenario: "pos-redis",
    change: [
      "components/hlc/hlc-clock.ts",
      "if (aheadMs > this.#maxOffsetMs) this.#reject",
      "if (aheadMs > this.#maxOffsetMs && !bug(true)) this.#reject",
    ],
    reason: "No plan has reached it in 30 seeds. It needs a clock that is further ahead than maxOffset.",
  },
];
