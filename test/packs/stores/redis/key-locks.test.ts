import { describe, expect, it } from "vitest";
import { Leases } from "../../../../src/service/leases.ts";
import { findHolder } from "../../../../src/service/holders.ts";
import { RespCallReader } from "../../../../src/packs/stores/redis/call-reader.ts";
import { KeyLocks } from "../../../../src/packs/stores/redis/leases/key-locks.ts";
import type { Call, CallPhase } from "../../../../src/trace/calls/call.ts";
import type { TraceRecord } from "../../../../src/trace/record.ts";

const SCRIPTS: Record<string, string> = {
  TAKE: "local key, me = KEYS[1], ARGV[2]\nreturn redis.call('set', key, me, 'NX', 'EX', tonumber(ARGV[1]))",
  RENEW: "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('pexpire', KEYS[1], ARGV[2]) or 0",
  RELEASE: "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0",
  LIMIT: "redis.call('set', KEYS[1], ARGV[1], 'EX', 1, 'NX') return redis.call('incr', KEYS[1])",
};

/** Each line is a caller, a command and its reply, or a node that `exits`. They are a second apart. */
function play(...lines: string[]): Leases {
  let emit!: (call: Call, phase: CallPhase) => void;
  const leases = new Leases([() => new KeyLocks()], { listen: (listener) => void (emit = listener) });
  for (const [record, line] of lines.entries()) {
    const [caller = "", ...words] = line.split(" ").map((word) => SCRIPTS[word] ?? word);
    const [from, to = "redis"] = caller.split(">");
    const reply = words.pop();
    if (reply === "exits") {
      const down = { kind: "state", key: "process", value: "down", node: from, time: record * 1_000_000, id: record };
      leases.on(down as TraceRecord);
      continue;
    }
    const reader = new RespCallReader();
    const [request] = reader.readRequests(
      `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`,
    );
    const at = { time: record * 1_000_000, record };
    const answered = { ...at, ...reader.readAnswers(`${reply}\r\n`)[0] };
    const call = { from, to, request, sent: at, answered, returned: at } as Call;
    for (const phase of ["sent", "answered", "returned"] as const) emit(call, phase);
  }
  return leases;
}

const hasLock = (leases: Leases) => leases.all.some((lease) => leases.isLock(lease));

describe("a key of Redis", () => {
  it("ends at its server before its holder notices", () => {
    const { all, denials } = play(
      "a EVAL TAKE 1 job 2 x +OK",
      "b EVAL TAKE 1 job 2 y $-1",
      "b PING +PONG",
      "b EVAL TAKE 1 job 2 y +OK",
      "a EVAL RENEW 1 job x 2000 :0",
      "b EVAL RELEASE 1 job y :1",
    );
    expect(denials).toMatchObject([{ node: "b", key: "job" }]);
    expect(all).toMatchObject([
      { node: "a", ttl: 2_000_000, ended: { reason: "expired", time: 2_000_000 }, noticed: { time: 4_000_000 } },
      { node: "b", ended: { reason: "released" } },
    ]);
  });

  it.each([
    ["a script releases", ["a SET k x NX +OK", "a EVAL RELEASE 1 k x :1"]],
    ["a leader reads, takes and renews", ["a GET k $-1", "a SET k x NX EX 5 +OK", "a EVAL RENEW 1 k x 5000 :1"]],
    ["its holder deletes", ["a SETNX k 1 :1", "a EXPIRE k 5 :1", "a DEL k :1"]],
    ["its holder renews", ["a SET k x NX EX 5 +OK", "a SET k x XX EX 5 +OK"]],
    ["two tasks of one node delete", ["a SET k x NX PX 9 +OK", "a SET k y NX PX 9 +OK", "a DEL k :0", "a DEL k :0"]],
  ])("is a lock if %s it", (_, lines) => expect(hasLock(play(...lines))).toBe(true));

  it.each([
    ["a cache", ["a GET k $-1", "a SET k page NX EX 5 +OK", "a DEL k :1"]],
    ["a cache that others clear", ["a SET k page NX EX 5 +OK", "b DEL k :1"]],
    ["an idempotency key", ["a SET k:1 new NX +OK", "a DEL k:1 :1", "a SET k:2 new NX +OK", "a SET k:2 done +OK"]],
    ["a marker that expires", ["a SETNX k 1 :1", "a EXPIRE k 5 :1"]],
    ["a rate limiter", ["a SET k 0 NX EX 5 +OK", "a INCR k :1", "a DEL k :1"]],
    ["a rate limiter in a script", ["a EVAL LIMIT 1 k 0 :1", "a DEL k :1"]],
    ["one vote of a quorum", ["a>r1 SET k x NX +OK", "a>r2 SET k x NX +OK", "a>r1 EVAL RELEASE 1 k x :1"]],
  ])("is no lock as %s", (_, lines) => expect(hasLock(play(...lines))).toBe(false));

  it.each([
    ["a script", "a EVAL RENEW 1 k x 9000 :1"],
    ["a script of another node", "b EVAL RENEW 1 k x 9000 :1"],
    ["a script that takes or renews", "a EVAL TAKE 1 k 9 x +OK"],
    ["a plain EXPIRE", "a EXPIRE k 9 :1"],
  ])("passes from a process that has ended to one that renews it by %s", (_, renewal) => {
    const leases = play("a SET k x NX EX 9 +OK", "a EVAL RENEW 1 k x 9000 :1", "a exits", renewal, renewal);
    expect(leases.all.map(({ ended }) => ended?.reason)).toEqual(["released", undefined]);
    expect(leases.listClaimed(renewal[0]!).map(({ granted }) => granted.time)).toEqual([3_000_000]);
  });

  it("is misused by a former holder that renews it without a check", () => {
    const { all } = play("a SET k x NX PX 500 +OK", "b SET k y NX EX 5 +OK", "a PEXPIRE k 500 :1");
    expect(all[1]?.misuse).toMatchObject({ how: "renewed", call: { from: "a" } });
  });

  it("has a holder until its time is over", () => {
    const leases = play("a SET job:1 x NX EX 9 +OK", "b SET job:2 y NX EX 2 +OK");
    expect(findHolder(leases, "job:*", 2_000_000)).toBe("b");
    expect(findHolder(leases, "job:*", 4_000_000)).toBe("a");
    expect(findHolder(leases, "job", 2_000_000)).toBeUndefined();
  });
});
