/**
 * Lua scripts of the lock, for real and simulated Redis.
 *
 * `KEYS[1]` is the lock, and its value is the holder's token. `KEYS[2]` is the lock's fence, a decimal text that only
 * grows and has no TTL.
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
 * Grants the lock. If `ARGV[1]` already has it, because its first answer was lost, the grant is confirmed and its
 * time restarts.
 *
 * `ARGV`: token, TTL in ms, minimum for the fencing token (a decimal text without leading zeros), the id of the
 * server's history, and the latest moment. The minimum belongs to that history; {@link ANY_SERVER} stands for any.
 * Results are `{now, "granted", NUMBER}`, `{now, "busy"}`, `{now, "server", ID}` if another server answers, and
 * `{now, "late"}`. Only the first one grants the lock. The fence is written first: if that fails, nothing is granted.
 *
 * The id is that of the replication history (`master_replid`). It is new for each start of a process, and for each
 * replica that becomes a primary.
 *
 * @remarks Numbers beyond 2^53 are compared as texts, by length and then by digits, because a Lua number would round
 * them.
 */
export const ACQUIRE = `${IN_TIME}
if ARGV[4] ~= "" then
  local server = string.match(redis.call("INFO", "replication"), "master_replid:(%x+)")
  if server ~= ARGV[4] then
    return {now, "server", server}
  end
end
if is_late then
  return {now, "late"}
end
local holder = redis.call("GET", KEYS[1])
if holder == ARGV[1] then
  redis.call("PEXPIRE", KEYS[1], ARGV[2])
  return {now, "granted", redis.call("GET", KEYS[2])}
end
if holder then
  return {now, "busy"}
end
local last = redis.call("GET", KEYS[2]) or "0"
local floor = ARGV[3]
if #last < #floor or (#last == #floor and last < floor) then
  redis.call("SET", KEYS[2], floor)
end
redis.call("INCR", KEYS[2])
redis.call("SET", KEYS[1], ARGV[1], "NX", "PX", ARGV[2])
return {now, "granted", redis.call("GET", KEYS[2])}
`;

/** As the server of {@link ACQUIRE}: whichever answers. */
export const ANY_SERVER = "";
/** As the server of {@link ACQUIRE}: none, so that it gives the id of the one that answers. */
export const NO_SERVER = "none";

/**
 * Starts the time of a grant again; never makes one. `ARGV`: token, TTL in ms, latest moment. Gives `{now, "extended"}`, `{now, "late"}`, or
 * `{now, "lost"}` when the lock is not this token's.
 */
export const EXTEND = `${IN_TIME}
if redis.call("GET", KEYS[1]) ~= ARGV[1] then
  return {now, "lost"}
end
if is_late then
  return {now, "late"}
end
redis.call("PEXPIRE", KEYS[1], ARGV[2])
return {now, "extended"}
`;

/** Ends a grant, however late. `ARGV`: token. Gives 1, or 0 when the lock is not this token's. */
export const RELEASE = `
if redis.call("GET", KEYS[1]) == ARGV[1] then
  return redis.call("DEL", KEYS[1])
end
return 0
`;

/**
 * Passes a grant on: the lock changes from the token `ARGV[2]` to the token `ARGV[1]` under a new number, without a
 * free moment between. If the new token already has it, its time restarts, as in {@link ACQUIRE}.
 *
 * `ARGV`: new token, old token, TTL in ms, latest moment. Results are `{now, "granted", NUMBER}`, `{now, "late"}`,
 * and `{now, "busy"}` if the lock does not belong to the old token. The fence is written first: if that fails,
 * nothing changes.
 */
export const TAKE_OVER = `${IN_TIME}
if is_late then
  return {now, "late"}
end
local holder = redis.call("GET", KEYS[1])
if holder == ARGV[1] then
  redis.call("PEXPIRE", KEYS[1], ARGV[3])
  return {now, "granted", redis.call("GET", KEYS[2])}
end
if holder ~= ARGV[2] then
  return {now, "busy"}
end
redis.call("INCR", KEYS[2])
redis.call("SET", KEYS[1], ARGV[1], "PX", ARGV[3])
return {now, "granted", redis.call("GET", KEYS[2])}
`;
