import type { RedisAssumptions } from "./redis-assumptions.ts";

/**
 * Lua scripts of the lock, for real and simulated Redis.
 *
 * `KEYS[1]` is the lock, and its value is the holder's token. `KEYS[2]` is the lock's fence, a decimal text that only
 * grows and has no TTL. `KEYS[3]` names the life of the data, where the client has epochs and such a key ({@link LockServer}).
 * Without epochs, `KEYS[3]` stands in for the uptime of a server that does not tell it.
 *
 * The last argument of a script that grants or extends a lock is a moment, in ms of the server's clock. After that
 * moment the script does nothing. A request may wait in a client's queue, in a buffer of the system or at a stopped
 * server until its sender has given up. The answer begins with the server's time, from which the next such moment is
 * computed ({@link LockServer}).
 */
const IN_TIME = `
local time = redis.call("TIME")
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local is_late = now > tonumber(ARGV[#ARGV])
`;

/**
 * The id of the server's life: a time in which its fences have only grown, and in which no replica has joined it.
 *
 * - `master_replid` is new for each start of a process, and for each replica that becomes a primary.
 * - A flush keeps that id, but deletes `life_key`. Without that key the statistics show a flush, unless they were reset.
 * - An old primary may have given out a later epoch before it became a replica of this server. It then copies all data, which
 *   `sync_full` counts. A replica has its primary's id but a count of its own, which would use up a later name of that primary.
 */
const FIND_LIFE = `
local function find_life(life_key, replication, replid)
  local life, is_reset = replid, false
  if life_key == nil then
    local statistics = redis.call("INFO", "commandstats")
    local reset = string.match(statistics, "cmdstat_config|resetstat:calls=%d+,usec=%d+")
    local marks = reset or ""
    for line in string.gmatch(statistics, "cmdstat_flush%a+:calls=[1-9]%d*,usec=%d+") do
      marks = marks .. line
    end
    life, is_reset = marks == "" and replid or redis.sha1hex(replid .. marks), reset ~= nil
  else
    life = string.match(redis.call("GET", life_key) or "", "^" .. replid .. " (%x+)$")
    if life == nil then
      life = redis.sha1hex(replid .. ARGV[1] .. time[1] .. time[2])
      redis.call("SET", life_key, replid .. " " .. life)
    end
  end
  local is_primary = string.find(replication, "role:master", 1, true)
  local syncs = is_primary and string.match(redis.call("INFO", "stats"), "sync_full:[1-9]%d*")
  return syncs and redis.sha1hex(life .. syncs) or life, is_reset
end
`;

/** Stands for the policy of a server that does not tell it to this user. */
export const UNKNOWN_POLICY = "unknown";

/** The policy by which the server evicts keys; `""` if it evicts none. */
const FIND_EVICTION = `
local function find_eviction()
  local memory = redis.pcall("INFO", "memory")
  if type(memory) ~= "string" then
    return "${UNKNOWN_POLICY}"
  end
  local policy = string.match(memory, "maxmemory_policy:(%S+)") or "${UNKNOWN_POLICY}"
  local is_unlimited = string.match(memory, "\\nmaxmemory:(%d+)") == "0"
  return (is_unlimited or policy == "noeviction") and "" or policy
end
`;

/**
 * The time for which the server has at least been running, in ms; `nil` if that cannot be told without `since_key`.
 *
 * Redis gives its uptime as the difference of two whole seconds of its clock, so it may have started at the very end of the first one.
 * Where it gives none, the age of `since_key` stands in. That key may come from a snapshot, but its idle time begins anew when it is
 * loaded. Only if that is hidden too, its value counts: the time of the first request that did not find it.
 */
const FIND_AGE = `
local function find_age(since_key)
  local server = redis.pcall("INFO", "server")
  local uptime = type(server) == "string" and string.match(server, "uptime_in_seconds:(%-?%d+)")
  if uptime then
    return (uptime - 1) * 1000 + now % 1000
  end
  if since_key == nil then
    return nil
  end
  local idle = redis.pcall("OBJECT", "IDLETIME", since_key)
  if type(idle) == "number" then
    return (idle - 1) * 1000
  end
  local since = tonumber(redis.call("GET", since_key) or "")
  if since == nil or since > now then
    since = now
    redis.call("SET", since_key, string.format("%.0f", now))
  end
  return now - since
end
`;

/** Redis 7.0 refuses a command inside a script without naming it. */
const INFO_NEEDED =
  "The option epochOf needs the command INFO inside a script. Give the user of the lock +info, or use a PostgresLock if this server forbids it.";

/**
 * Grants the lock: a free one, or that of a former token without a free moment between. If `ARGV[1]` already has it,
 * because its first answer was lost, the grant is confirmed and its time restarts.
 *
 * Without epochs, a new number is at least the server's time in microseconds. So it is above all earlier ones even if the fence is lost,
 * as long as the clock has not gone back. No server grants one key twice in a microsecond, so the fence does not run ahead of the clock.
 *
 * `ARGV` is built by {@link listGrantArguments}, and ends with the latest moment. The answer is `now` and one of:
 *
 * - `"granted", NUMBER`. Only this one grants the lock. The fence is written first: if that fails, nothing is granted.
 * - `"busy", NUMBER, TOKEN`, with the two tokens of the holder.
 * - `"server", LIFE, POLICY, REPLID, PREDECESSOR, "reset"` in another life than the one that was meant. The predecessor is the
 *   replication id of the primary that this one has replaced. The last word is `""` unless the life rests on statistics that were reset.
 * - `"late", "", POLICY`. This or `"server"` is the first answer to each client.
 * - `"evicts", "", POLICY` if the server may evict keys, and the request does not allow that.
 * - `"young", WAIT_MS` if the lock is free, and the server started less than the TTL ago. It may then have lost a grant whose holder
 *   still counts on it, even if an older snapshot has the fence. `"ageless"` asks for `KEYS[3]`, without which the server cannot tell.
 * - `"behind", ID` if the fence is below the request's `proof`, and `"evicted", ID` if it is missing and may have been evicted.
 *   `epochOf(ID)` gives a new epoch for this life.
 *
 * @remarks Numbers beyond 2^53 are compared as texts, by length and then by digits, because a Lua number would round
 * them.
 */
export const GRANT = `${IN_TIME}${FIND_LIFE}${FIND_EVICTION}${FIND_AGE}
local function is_below(a, b)
  return #a < #b or (#a == #b and a < b)
end
local token, ttl, former, meant_life, floor, proof, is_floor_new, old_fence, eviction, start = unpack(ARGV)
if meant_life ~= "" then
  local replication = redis.pcall("INFO", "replication")
  if type(replication) ~= "string" then
    return redis.error_reply(replication.err .. ". ${INFO_NEEDED}")
  end
  local replid = string.match(replication, "master_replid:(%x+)")
  if replid == nil then
    return redis.error_reply("ERR INFO shows no master_replid. ${INFO_NEEDED}")
  end
  local life, is_reset = find_life(KEYS[3], replication, replid)
  if life ~= meant_life then
    local predecessor = string.match(replication, "master_replid2:(%x+)") or ""
    return {now, "server", life, find_eviction(), replid, predecessor, is_reset and "reset" or ""}
  end
end
if is_late then
  return {now, "late", "", find_eviction()}
end
local last = redis.call("GET", KEYS[2]) or "0"
if is_below(last, proof) then
  return {now, "behind", redis.sha1hex(meant_life .. proof)}
end
local holder = redis.call("GET", KEYS[1]) or ""
if holder == token and is_below(floor, last) then
  redis.call("PEXPIRE", KEYS[1], ttl)
  return {now, "granted", last}
end
if holder ~= token and holder ~= former then
  return {now, "busy", last, holder}
end
local policy = find_eviction()
if policy ~= "" and eviction ~= "allowed" and eviction ~= policy then
  return {now, "evicts", "", policy}
end
if holder == "" and start ~= "first" and (start ~= "durable" or last == "0") then
  local age = find_age(meant_life == "" and KEYS[3] or nil)
  if age == nil then
    return meant_life == "" and {now, "ageless"} or redis.error_reply("ERR INFO shows no uptime. ${INFO_NEEDED}")
  end
  if age < tonumber(ttl) then
    return {now, "young", string.format("%.0f", ttl - age)}
  end
end
if last == "0" and meant_life ~= "" and is_floor_new == "" and string.match(policy, "^allkeys") then
  return {now, "evicted", redis.sha1hex(meant_life .. token .. time[1] .. time[2]), policy}
end
if last == "0" and old_fence ~= "" then
  local old = string.match(tostring(redis.pcall("GET", old_fence)), "^[1-9]%d*$") or "0"
  floor = is_below(floor, old) and old or floor
end
local clock = time[1] .. string.format("%06d", time[2])
if meant_life == "" and is_below(floor, clock) and string.match(last, "^%d+$") then
  floor = clock
end
if is_below(last, floor) then
  redis.call("SET", KEYS[2], floor)
end
redis.call("INCR", KEYS[2])
redis.call("SET", KEYS[1], token, "PX", ttl)
return {now, "granted", redis.call("GET", KEYS[2])}
`;

/** As the life of a {@link GrantRequest}: whichever answers. */
export const ANY_LIFE = "";
/** As the life of a {@link GrantRequest}: none, so that the server names its own. */
export const NO_LIFE = "none";

export interface GrantRequest extends RedisAssumptions {
  readonly token: string;
  readonly ttlMs: number;
  /** The token that must hold the lock now. Default: the lock must be free. */
  readonly former?: string;
  /** The life to which `floor` belongs. Default {@link ANY_LIFE}. */
  readonly life?: string;
  /** The fencing token will be larger. Default 0. */
  readonly floor?: bigint;
  /** The fence must have reached this number already, or nothing is granted. Default 0. */
  readonly proof?: bigint;
  /** True if `floor` has an epoch that was given after the fence was found missing. Default false. */
  readonly isFloorNew?: boolean;
  /** A key from which a missing fence takes its first value, if the server lets the script read it. Default none. */
  readonly oldFence?: string;
}

export function listGrantArguments(request: GrantRequest): string[] {
  const { token, ttlMs, former = "", life = ANY_LIFE, floor = 0n, proof = 0n, oldFence = "" } = request;
  const isFloorNew = request.isFloorNew === true ? "new" : "";
  const assumedPolicy = request.assumeNoEviction === true ? UNKNOWN_POLICY : "";
  const eviction = request.allowEviction === true ? "allowed" : assumedPolicy;
  const start = request.assumeFirstStart === true ? "first" : request.assumeDurable === true ? "durable" : "";
  return [token, String(ttlMs), former, life, String(floor), String(proof), isFloorNew, oldFence, eviction, start];
}

/**
 * Starts the time of a grant again; never makes one. `ARGV`: token, TTL in ms, latest moment. Gives `{now, "extended"}`, `{now, "late"}`, or
 * `{now, "lost"}` when the lock is not this token's.
 *
 * With the further argument `"life"` before the last one, `"extended"` is followed by `LIFE, REPLID, PREDECESSOR` as in {@link GRANT}.
 * `KEYS[2]` then names the life of the data, where the client has such a key.
 */
export const EXTEND = `${IN_TIME}${FIND_LIFE}
if redis.call("GET", KEYS[1]) ~= ARGV[1] then
  return {now, "lost"}
end
if is_late then
  return {now, "late"}
end
redis.call("PEXPIRE", KEYS[1], ARGV[2])
local replication = ARGV[3] == "life" and redis.pcall("INFO", "replication")
local replid = type(replication) == "string" and string.match(replication, "master_replid:(%x+)")
if not replid then
  return {now, "extended"}
end
local life = find_life(KEYS[2], replication, replid)
return {now, "extended", life, replid, string.match(replication, "master_replid2:(%x+)") or ""}
`;

/** Ends a grant, however late. `ARGV`: token. Gives 1, or 0 when the lock is not this token's. */
export const RELEASE = `
if redis.call("GET", KEYS[1]) == ARGV[1] then
  return redis.call("DEL", KEYS[1])
end
return 0
`;

/** Gives `{now, "held", NUMBER, TOKEN}` or `{now, "free"}`. */
export const FIND_HOLDER = `${IN_TIME}
local holder = redis.call("GET", KEYS[1])
if not holder then
  return {now, "free"}
end
return {now, "held", redis.call("GET", KEYS[2]) or "0", holder}
`;
