import * as fc from "fast-check";

/** What stands for a letter of a form: few keys and values, so that commands meet. */
const WORDS: Readonly<Record<string, readonly string[]>> = {
  K: ["a", "b", "c", "d"],
  V: ["x", "y", "1", "2", "-7", "3.5", "", "long text", "9223372036854775807", "0.1"],
  M: ["x", "y", "z", "1", "2", "30"],
  I: ["0", "1", "2", "-1", "-2", "5", "-9", "x"],
  N: ["1", "2", "-3", "10", "0", "1.5", "nan"],
  F: ["0.1", "-2.5", "3", "1e3", "0.30000000000000004", "x"],
  S: ["1", "2", "2", "-1.5", "inf", "-inf", "0.1", "x"],
  B: ["0", "1", "(1", "2.5", "(2", "-inf", "+inf", "x"],
  C: ["0", "1", "2", "-1", "100"],
  E: ["LEFT", "RIGHT", "right"],
};

/**
 * Forms of commands; what stands in brackets may be left out. Not here is what Redis promises nothing of: answers that are drawn at random, and
 * ranges by the alphabet where scores differ.
 */
const FORMS = `
  SET K V [NX] [GET] [KEEPTTL]|SET K V XX GET|SET K V EX 1000|GET K|GETSET K V|GETDEL K|APPEND K V|STRLEN K|SETRANGE K C V|GETRANGE K I I
  INCR K|DECR K|INCRBY K N|DECRBY K N|INCRBYFLOAT K F|MGET K K|MSET K V K V|MSETNX K V K V|SETNX K V
  DEL K|EXISTS K K|TYPE K|RENAME K K|RENAMENX K K|COPY K K [REPLACE]|PERSIST K|EXPIRE K 1000 [NX]
  HSET K M V M V|HSETNX K M V|HGET K M|HMGET K M M|HGETALL K|HDEL K M M|HLEN K|HKEYS K|HVALS K|HEXISTS K M|HINCRBY K M N|HINCRBYFLOAT K M F|HSTRLEN K M
  LPUSH K V V|RPUSH K V V|LPUSHX K V|RPUSHX K V|LPOP K [C]|RPOP K [C]|LLEN K|LRANGE K I I|LINDEX K I|LSET K I V|LINSERT K BEFORE V V|LINSERT K AFTER V V
  LREM K I V|LTRIM K I I|LPOS K V [COUNT C] [RANK I]|LMOVE K K E E|RPOPLPUSH K K|LMPOP 2 K K E [COUNT C]
  SADD K M M|SREM K M M|SMEMBERS K|SISMEMBER K M|SMISMEMBER K M M|SCARD K|SMOVE K K M|SINTER K K|SUNION K K|SDIFF K K|SINTERSTORE K K K|SUNIONSTORE K K K|SDIFFSTORE K K K|SINTERCARD 2 K K [LIMIT C]
  ZADD K S M S M|ZADD K [NX] [XX] [GT] [LT] [CH] [INCR] S M|ZINCRBY K S M|ZREM K M M|ZCARD K|ZSCORE K M|ZMSCORE K M M|ZRANK K M|ZREVRANK K M|ZCOUNT K B B
  ZRANGE K I I [REV] [WITHSCORES]|ZRANGE K B B BYSCORE [REV] [LIMIT C C] [WITHSCORES]|ZREVRANGE K I I [WITHSCORES]
  ZRANGEBYSCORE K B B [WITHSCORES] [LIMIT C C]|ZREVRANGEBYSCORE K B B|ZPOPMIN K [C]|ZPOPMAX K [C]|ZMPOP 2 K K MIN [COUNT C]
  ZREMRANGEBYRANK K I I|ZREMRANGEBYSCORE K B B|ZRANGESTORE K K I I
  ZUNION 2 K K [WITHSCORES]|ZINTER 2 K K WEIGHTS F N WITHSCORES|ZDIFF 2 K K WITHSCORES|ZUNIONSTORE K 2 K K [AGGREGATE MIN]|ZINTERSTORE K 2 K K [AGGREGATE MAX]|ZDIFFSTORE K 2 K K
  MULTI|EXEC|DISCARD|WATCH K|UNWATCH|PING|SELECT 1|SELECT 0
`
  .trim()
  .split(/\n|\|/)
  .map((form) => form.trim());

const wordOf = (letter: string): fc.Arbitrary<string> => {
  const words = WORDS[letter];
  return words === undefined ? fc.constant(letter) : fc.constantFrom(...words);
};

function commandOf(form: string): fc.Arbitrary<string[]> {
  const parts = form.match(/\[[^\]]*\]|\S+/g) ?? [];
  const words = parts.map((part): fc.Arbitrary<string[]> => {
    if (!part.startsWith("[")) return wordOf(part).map((word) => [word]);
    const inner = fc.tuple(...part.slice(1, -1).split(" ").map(wordOf));
    return fc.oneof({ weight: 2, arbitrary: fc.constant<string[]>([]) }, { weight: 1, arbitrary: inner });
  });
  return fc.tuple(...words).map((all) => all.flat());
}

/** Commands of one client, one after the other. */
export const randomCommands = fc.array(fc.oneof(...FORMS.map(commandOf)), {
  minLength: 1,
  maxLength: 120,
  size: "max",
});
