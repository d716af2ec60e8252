export const receipts = [
  { id: "B81", promise: "A receipt counts as synced only if the OFD has stored it.", catalogued: true },
  { id: "B83", promise: "The OFD accepts each key only once.", catalogued: true },
  { id: "B85", promise: "Only the holder of a claim settles a receipt.", catalogued: true },
  { id: "B87", promise: "Receipts arrive in the order of their timestamps.", catalogued: true },
  {
    id: "sends-under-lock",
    promise: "A till sends only while it holds the lock.",
    rule: "no-duplicate-receipt",
    scenario: "pos-redis",
    change: [
      "components/circuit-breaker/circuit-breaker.ts",
      'const onAbort = (): void => giveUp("ignored", caller.signal?.reason);',
      'const onAbort = (): void => (bug(true) ? undefined : giveUp("ignored", caller.signal?.reason));',
    ],
    reason:
      "A call that goes on after its lock sends again only if its answer is late, and the run shows nothing else.",
  },
  {
    id: "releases-last",
    promise: "A sync releases its lock only after its last receipt.",
    rule: "no-duplicate-receipt",
    scenario: "pos-till",
    change: [
      "components/receipts/sync-worker.ts",
      "      if (!lock.isHeld()) throw lock.signal.reason;",
      "      if (bug(true)) void lock.release();\n      else if (!lock.isHeld()) throw lock.signal.reason;",
    ],
  },
  {
    id: "only-failures-count",
    promise: "Only an attempt that failed counts as a retry.",
    rule: "no-early-dead-letter",
    scenario: "pos-till",
    change: [
      "components/receipts/sync-worker.ts",
      'const how: Settlement = { status: "pending", isFailure: false };',
      'const how: Settlement = { status: "pending", isFailure: bug(rest.length > 0) };',
    ],
  },
  {
    id: "retries-end",
    promise: "A till gives a receipt up after retriesMax attempts.",
    rule: "no-early-dead-letter",
    scenario: "pos-till",
    change: [
      "components/receipts/sync-worker.ts",
      "retries < this.#config.retriesMax)) {",
      "(retries < this.#config.retriesMax || bug(true)))) {",
    ],
  },
  {
    id: "receipt-durable",
    promise: "A receipt is acknowledged only after it is on the disk.",
    rule: "no-lost-receipt",
    scenario: "pos-till",
    change: [
      "components/receipts/journal-receipt-buffer.ts",
      "      await this.#disk.append(this.#path, bytes);\n      await this.#disk.sync(this.#path);",
      "      await this.#disk.append(this.#path, bytes);\n      if (!bug(true)) await this.#disk.sync(this.#path);",
    ],
  },
  {
    id: "acceptance-durable",
    promise: "The OFD's answers are durable.",
    rule: "no-lost-receipt",
    scenario: "pos-till",
    change: [
      "components/receipts/ofd-journal.ts",
      "      await this.#disk.sync(this.#path);",
      "      if (!bug(true)) await this.#disk.sync(this.#path);",
    ],
  },
  {
    id: "capacity",
    promise: "At most capacity receipts wait.",
    rule: "no-lost-receipt",
    scenario: "pos-till",
    change: [
      "components/receipts/receipt-table.ts",
      "if (this.#waiting.length >= capacity) return",
      "if (this.#waiting.length >= capacity && !bug(true)) return",
    ],
  },
  {
    id: "stale-token",
    promise: "The OFD never takes a fencing token below the largest so far.",
    rule: "no-stale-epoch",
    scenario: "pos-redis",
    change: [
      "components/receipts/ofd-register.ts",
      "if (this.#checksTokens && fencing < this.#largest)",
      "if (this.#checksTokens && fencing < this.#largest && !bug(true))",
    ],
  },
];
