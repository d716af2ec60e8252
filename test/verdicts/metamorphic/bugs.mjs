// Bugs of our own components for the pairs that `test/mutants/promises` does not serve. `promises/list.mjs` explains `change`.
// Unlike the rare bugs of the catalogue, each of these shows in every run of a short scenario.

export const ownBugs = {
  "own-vote-wins": [
    "components/raft/election.ts",
    "if (campaign?.grant({ id, disk }) !== true) return;",
    "if (campaign?.grant({ id, disk }) !== true && !bug(campaign !== undefined)) return;",
  ],
  "no-pre-vote-granted": [
    "components/raft/election.ts",
    "const granted = isFree && this.#host.log.isUpToDate(lastTerm, lastIndex);",
    "const granted = !bug(true) && isFree && this.#host.log.isUpToDate(lastTerm, lastIndex);",
  ],
  "gate-always-open": [
    "components/failover/write-gate.ts",
    "    if (facts.isFenced()) return",
    "    if (bug(true)) return undefined;\n    if (facts.isFenced()) return",
  ],
  "never-commits": [
    "components/raft/leadership.ts",
    "    log.commitTo(index, this.term);",
    "    if (!bug(true)) log.commitTo(index, this.term);",
  ],
  "endless-transfer": [
    "components/raft/transfer.ts",
    "    this.#timer.arm(this.#host.electionTimeoutMs);",
    "    if (bug(true)) this.#running.isSent = true;\n    else this.#timer.arm(this.#host.electionTimeoutMs);",
  ],
  "applies-twice": [
    "components/replication/kv-store.ts",
    'const session = client === "" ? undefined',
    'const session = client === "" || bug(true) ? undefined',
  ],
  "drops-its-tail": [
    "components/replication/replication-replica.ts",
    "if (isParted) await this.#preserve(fork, epoch);",
    "if (isParted && !bug(true)) await this.#preserve(fork, epoch);",
  ],
  "unfences-at-start": [
    "components/write-fence/write-fence.ts",
    'this.#observe("fenced", { reason: "found at start" });',
    'if (bug(true)) {\n this.#isFenced = false;\n this.#observe("open", { epoch: this.#fenceEpoch });\n } else this.#observe("fenced", { reason: "found at start" });',
  ],
  "never-reintegrates": [
    "components/split-brain/split-brain-coordinator.ts",
    '      case "resolved":\n        this.#reintegrate();',
    '      case "resolved":\n        if (!bug(true)) this.#reintegrate();',
  ],
  "always-a-quorum": [
    "programs/ha-node/peer-watch.ts",
    'this.hasQuorum() ? "yes" : "no"',
    'this.hasQuorum() || bug(true) ? "yes" : "no"',
  ],
  "always-just-heard": [
    "components/split-brain/split-brain-detector.ts",
    'return requireNumber("lastHeartbeatFrom()",',
    'return bug(true) ? 0 : requireNumber("lastHeartbeatFrom()",',
  ],
  "suspects-at-once": [
    "components/failure-detector/ping-failure-detector.ts",
    "peer.estimator.phi(nowMs) <= peer.estimator.threshold;",
    "peer.estimator.phi(nowMs) * (bug(true) ? 10 : 1) <= peer.estimator.threshold;",
  ],
  "guard-asks-for-primary-first": [
    "components/guard/split-brain-guard.ts",
    '    if (state !== "off" && state !== "healthy")\n',
    '    if (state !== "off" && state !== "healthy" && !bug(primary?.isPrimary() === false))\n',
  ],
  "fencing-restarts": [
    "components/lock/redis-granter.ts",
    "floor: above > first ? above : first, proof: BigInt(laterEpoch) << 32n };",
    "...(bug(true) ? {} : { floor: above > first ? above : first, proof: BigInt(laterEpoch) << 32n }) };",
  ],
  "waiter-oversleeps": [
    "components/lock/lock-client.ts",
    "    let isInDoubt = false;",
    '    if (bug(isWaiting)) await new Promise((wake) => this.#ports.timers.create("sleep", wake).arm(wanted.waitMs));\n    let isInDoubt = false;',
  ],
  "closes-without-probe": [
    "components/circuit-breaker/circuit-breaker.ts",
    'this.#move("half-open", "recovery-timeout",',
    'this.#move(bug(true) ? "closed" : "half-open", "recovery-timeout",',
  ],
  "open-admits": [
    "components/circuit-breaker/circuit-breaker.ts",
    '    if (this.#state === "open") {',
    '    if (this.#state === "open" && !bug(true)) {',
  ],
  "half-open-admits-all": [
    "components/circuit-breaker/circuit-breaker.ts",
    "if (this.#probes >= halfOpenCallsMax)",
    "if (this.#probes >= halfOpenCallsMax && !bug(true))",
  ],
  "closes-after-one-probe": [
    "components/circuit-breaker/circuit-breaker.ts",
    "++this.#successes >= this.#config.successThreshold",
    "++this.#successes >= this.#config.successThreshold || bug(true)",
  ],
  "stays-open-for-good": [
    "components/circuit-breaker/circuit-breaker.ts",
    "if (leftMs > 0) this.#refuse(leftMs);",
    "if (leftMs > 0 || bug(true)) this.#refuse(leftMs > 0 ? leftMs : 100);",
  ],
  "counter-not-encoded": [
    "components/hlc/stamp.ts",
    "const counter = stamp.counter.toString(16)",
    "const counter = (bug(stamp.counter > 0) ? 0 : stamp.counter).toString(16)",
  ],
  "batch-goes-on": [
    "components/receipts/sync-worker.ts",
    "        if (end === undefined) continue;\n",
    '        if (end === undefined || bug(end.result === "failed")) continue;\n',
  ],
};
