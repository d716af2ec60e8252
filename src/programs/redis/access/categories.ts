import type { CommandFacts } from "../commands/command-facts.ts";

const names = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Commands of Redis 7.0 by ACL category, also those that this server lacks. A name includes its subcommands. */
const LISTED: Readonly<Record<string, ReadonlySet<string>>> = {
  keyspace: names(`copy dbsize del dump exists expire expireat expiretime flushall flushdb keys migrate move object
    persist pexpire pexpireat pexpiretime pttl randomkey rename renamenx restore scan swapdb touch ttl type unlink`),
  set: names(`sadd scard sdiff sdiffstore sinter sintercard sinterstore sismember smembers smismember smove sort sort_ro
    spop srandmember srem sscan sunion sunionstore`),
  sortedset: names(`bzmpop bzpopmax bzpopmin zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore
    zlexcount zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem
    zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore
    zunion zunionstore`),
  list: names(`blmove blmpop blpop brpop brpoplpush lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange lrem
    lset ltrim rpop rpoplpush rpush rpushx`),
  hash: names(`hdel hexists hget hgetall hincrby hincrbyfloat hkeys hlen hmget hmset hrandfield hscan hset hsetnx
    hstrlen hvals`),
  string: names(`append decr decrby get getdel getex getrange getset incr incrby incrbyfloat lcs mget mset msetnx psetex
    set setex setnx setrange strlen substr`),
  bitmap: names("bitcount bitfield bitfield_ro bitop bitpos getbit setbit"),
  hyperloglog: names("pfadd pfcount pfdebug pfmerge pfselftest"),
  geo: names(`geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch
    geosearchstore`),
  stream: names(`xack xadd xautoclaim xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup xrevrange xsetid
    xtrim`),
  pubsub: names("psubscribe publish pubsub punsubscribe spublish ssubscribe subscribe sunsubscribe unsubscribe"),
  admin: names("lastsave role"),
  dangerous: names("flushall flushdb info keys lastsave role"),
  connection: names("asking auth client command echo hello ping quit readonly readwrite reset select wait"),
  transaction: names("discard exec multi unwatch watch"),
  scripting: names("eval eval_ro evalsha evalsha_ro fcall fcall_ro function script"),
};

const OTHER_COMMANDS = names(`acl bgrewriteaof bgsave cluster config debug failover latency lolwut memory module monitor
  psync replconf replicaof restore-asking save shutdown slaveof slowlog sync time`);

/** Categories that follow from a flag of the command. */
const FLAGS: Readonly<Record<string, string>> = {
  read: "readonly",
  write: "write",
  admin: "admin",
  dangerous: "admin",
  fast: "fast",
  blocking: "blocking",
};

/** In the order of `ACL CAT`. */
export const CATEGORIES: readonly string[] = [
  ...names(`keyspace read write set sortedset list hash string bitmap hyperloglog geo stream pubsub admin fast slow
    blocking dangerous connection transaction scripting`),
];

/** The command of a subcommand: `client` for `client|id`. */
export function toParentName(name: string): string {
  return name.split("|", 1)[0] ?? name;
}

export function isCommandName(name: string): boolean {
  const parent = toParentName(name);
  return OTHER_COMMANDS.has(parent) || Object.values(LISTED).some((listed) => listed.has(parent));
}

export function isInCategory(command: CommandFacts, category: string): boolean {
  if (category === "all") return true;
  if (category === "slow") return !isInCategory(command, "fast");
  if (category === "read" && isInCategory(command, "scripting")) return false;
  const flag = FLAGS[category];
  if (flag !== undefined && command.flags.includes(flag)) return true;
  return LISTED[category]?.has(toParentName(command.name)) === true;
}
