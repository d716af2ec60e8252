import { CASES } from "./cases.ts";
import type { Conversation } from "./conversation.ts";

const WRITES = `
    SET text "a\\xff\\n\\x00"
    SET lasting v PXAT 99999999999999
    SET brief v PX 30
    INCRBYFLOAT sum 0.1
    RPUSH list a b c d
    HSET hash f 1 g 2
    SADD set 3 1 2
    SADD popped x y z
    EVAL "return #redis.call('SPOP', 'popped', 2)" 0
    ZADD sorted -inf low 0.1 mid inf high
    XADD stream 1-1 a b
    XADD stream 2-1 c d
    XGROUP CREATE stream g 0
    XREADGROUP GROUP g me COUNT 1 STREAMS stream >
    XSETID stream 9-9
    b> BLMOVE later moved LEFT LEFT 0
    b> PING
    RPUSH later x y
    MULTI
    INCR n
    INCR n
    EXEC
    SELECT 3
    SET other 1`;
const READS = `
    MGET text lasting sum n unsaved
    PEXPIRETIME lasting
    LRANGE list 0 -1
    HGETALL hash
    SMEMBERS set
    SCARD popped
    ZRANGE sorted 0 -1 WITHSCORES
    XRANGE stream - +
    XPENDING stream g
    XREADGROUP GROUP g you STREAMS stream >
    XADD stream 9-* e f
    LRANGE later 0 -1
    LRANGE moved 0 -1
    SELECT 3
    MGET other unsaved`;

/** Large enough that one value more or less decides, whatever the server's own memory is. */
const fill = (...keys: string[]): string => keys.map((key) => `SETRANGE ${key} 4000000 x`).join("\n");

export const CONVERSATIONS: Readonly<Record<string, Conversation>> = {
  "a password": {
    config: { requirepass: "secret" },
    lines: `
    GET a
    NOSUCH
    GET
    HELLO 3
    MULTI
    EXEC
    AUTH wrong
    AUTH nobody secret
    AUTH a b c
    AUTH secret
    GET a
    AUTH wrong
    ACL WHOAMI
    ACL LIST
    RESET
    PING
    b> HELLO 3 AUTH default wrong
    b> HELLO 3 AUTH default secret
    b> CONFIG SET requirepass other
    b> CONFIG GET requirepass
    AUTH secret
    AUTH default other
    CONFIG SET requirepass ""
    c> PING
    CONFIG SET requirepass third
    c> PING
    d> PING
    d> QUIT`,
  },
  users: {
    config: { user: "app on >pw ~app:* &news.* +@all -@dangerous" },
    lines: `
    b> AUTH app pw
    b> ACL WHOAMI
    b> SET app:1 x
    b> MSET app:1 x other y
    b> KEYS *
    b> CONFIG GET save
    b> ZUNIONSTORE app:z 2 app:a other
    b> XREAD COUNT 1 STREAMS app:s other 0 0
    b> XREAD COUNT 1 STREAMS app:s 0
    b> BLMPOP 1 1 other LEFT
    b> EVAL "return 1" 1 other
    b> EVAL "return redis.call('GET', 'other')" 0
    b> EVAL "return redis.call('FLUSHALL')" 0
    b> EVAL "return redis.pcall('PUBLISH', 'x', 'y')" 0
    b> PUBLISH news.a x
    b> SPUBLISH sport x
    b> PSUBSCRIBE news.a*
    b> MULTI
    b> GET other
    b> EXEC
    b> MULTI
    b> GET app:1
    ACL SETUSER app -get
    b> EXEC
    b> PSUBSCRIBE news.*
    ACL SETUSER app resetchannels
    ACL SETUSER r on nopass allkeys +get +client|id
    ACL SETUSER plain
    ACL GETUSER plain
    ACL GETUSER default
    ACL GETUSER nobody
    ACL USERS
    c> AUTH r anything
    c> GET app:1
    c> SET a 1
    c> CLIENT GETNAME
    ACL SETUSER r off
    c> GET app:1
    d> AUTH r anything
    ACL SETUSER r on +nosuch
    ACL SETUSER r +@nosuch
    ACL SETUSER r ~more
    ACL SETUSER r allchannels &more
    ACL SETUSER r <never
    ACL SETUSER r #abc
    ACL SETUSER r what
    ACL SETUSER r -debug -geoadd
    ACL SETUSER "a b"
    d> AUTH r anything
    ACL DELUSER default
    ACL DELUSER r nobody app
    ACL SETUSER plain on >1 >2 <1 ~a* ~b* &c +@all
    ACL LIST
    ACL CAT
    ACL CAT nosuch
    ACL SETUSER default off
    e> PING`,
  },
  settings: {
    lines: `
    CONFIG SET maxmemory 1gb maxmemory-policy ALLKEYS-LRU
    CONFIG GET maxmemory
    CONFIG SET maxmemory 2k maxmemory-policy nosuch
    CONFIG GET maxmemory
    CONFIG SET maxmemory much
    CONFIG SET maxmemory 0 maxmemory 1
    CONFIG SET maxmemory 0 timeout
    CONFIG SET nosuch 1
    CONFIG SET databases 4
    CONFIG SET timeout -1
    CONFIG SET timeout x
    CONFIG SET appendonly maybe
    CONFIG SET appendfsync never
    CONFIG SET save 60
    CONFIG SET save "60 1 10 1000"
    CONFIG GET save
    CONFIG SET notify-keyspace-events Q
    CONFIG SET notify-keyspace-events xEgn
    CONFIG GET notify-keyspace-events
    CONFIG SET notify-keyspace-events mKEA
    CONFIG GET notify-keyspace-events
    CONFIG SET client-output-buffer-limit "pubsub 1mb"
    CONFIG SET client-output-buffer-limit "nosuch 1 1 1"
    CONFIG SET client-output-buffer-limit "pubsub x 1 1"
    CONFIG SET client-output-buffer-limit "pubsub 1mb 1k 5"
    CONFIG GET client-output-buffer-limit
    CONFIG GET appendfsync
    CONFIG GET stop-writes-on-bgsave-error
    CLUSTER SLOTS
    SENTINEL masters`,
  },
  "a server without persistence": { lines: `SET a 1\n! restart\nGET a` },
  "a snapshot": { lines: `${WRITES}\nSAVE\nSET unsaved 1\n! restart\n${READS}` },
  "a shutdown with save points": { config: { save: "3600 1" }, lines: `${WRITES}\nSHUTDOWN\n! restart\n${READS}` },
  "a shutdown without saving": {
    config: { save: "3600 1" },
    lines: `SET a 1\nSAVE\nSET b 1\nSHUTDOWN SAVE NOSAVE\nSHUTDOWN NOSAVE\n! restart\nMGET a b\nFLUSHALL\n! restart\nGET a`,
  },
  "an append-only file": {
    config: { appendonly: "yes" },
    lines: `${WRITES}\n! restart\n${READS}\n! restart\n${READS}`,
  },
  "an append-only file that is synced at once": {
    config: { appendonly: "yes", appendfsync: "always" },
    lines: `${WRITES}\nBGREWRITEAOF\nSET unsaved 1\n! restart\n${READS}`,
  },
  "a key that expired before a later write": {
    config: { appendonly: "yes" },
    lines: `SET n 5 PX 20\nWAIT 1 60\n! wait 60\nINCR n\nMULTI\nSET m 5 PX 100\nINCR m\nEXEC\nWAIT 1 150\n! wait 150\n! restart\nMGET n m`,
  },
  "full memory": {
    lines: `
    SET a 1
    b> MULTI
    b> SET b 1
    CONFIG SET maxmemory 1
    b> EXEC
    SET a 2
    GET a
    EVAL "return redis.call('SET', 'a', 3)" 0
    EVAL "redis.call('DEL', 'a') return redis.call('SET', 'a', 4)" 0
    MULTI
    GET a
    EXEC
    CONFIG SET maxmemory-policy volatile-lru
    LPUSH l 1
    GET a
    CONFIG SET maxmemory-policy allkeys-random
    GET a
    SET a 1`,
  },
  "eviction by expiry time": {
    config: { "maxmemory-policy": "volatile-ttl", "notify-keyspace-events": "Ee" },
    lines: `
    b> SUBSCRIBE __keyevent@0__:evicted
    ${fill("kept", "late", "soon")}
    EXPIRE late 2000
    EXPIRE soon 1000
    CONFIG SET maxmemory 12mb
    EXISTS kept late
    EXISTS soon
    b> PING`,
  },
  "an output limit": {
    config: { "client-output-buffer-limit": "pubsub 100kb 0 0" },
    lines: `
    b> SUBSCRIBE feed
    PUBLISH feed small
    EVAL "return redis.call('PUBLISH', 'feed', string.rep('x', 200000))" 0
    PUBLISH feed small`,
  },
  "an idle client": { config: { timeout: "1" }, lines: `b> SUBSCRIBE x\nPING\n! wait 2100\nb> PING` },
  "expiry and miss events": {
    config: { "notify-keyspace-events": "KExm" },
    lines: `b> PSUBSCRIBE __key*\nSELECT 2\nSET brief 1 PX 20\n! wait 50\nMGET brief other\nb> PING`,
  },
  ...Object.fromEntries(
    Object.entries(CASES)
      .filter(([name]) => /string|expir|stream|group|list|sorted/.test(name))
      .map(([name, lines]) => [
        `keyspace events of ${name}`,
        { config: { "notify-keyspace-events": "KAn" }, lines: `events> PSUBSCRIBE *${lines.trimEnd()}\nevents> PING` },
      ]),
  ),
  "sharded channels": {
    lines: `
    b> SSUBSCRIBE x y
    b> SUBSCRIBE x
    b> GET a
    c> HELLO 3
    c> PSUBSCRIBE *
    c> SSUBSCRIBE x
    SPUBLISH x one
    PUBLISH y two
    PUBSUB SHARDCHANNELS y*
    PUBSUB SHARDNUMSUB x y z
    PUBSUB NUMSUB x y
    b> SUNSUBSCRIBE x
    b> SUNSUBSCRIBE
    b> SUNSUBSCRIBE
    SPUBLISH y three`,
  },
  "killed clients": {
    lines: `
    b> SUBSCRIBE x
    c> PING
    ACL SETUSER u on nopass +@all
    d> AUTH u x
    CLIENT KILL TYPE nosuch
    CLIENT KILL USER nobody
    CLIENT KILL ID 0
    CLIENT KILL ID 999
    CLIENT KILL 10.0.0.1:1
    CLIENT KILL TYPE normal SKIPME
    CLIENT KILL TYPE master
    CLIENT LIST TYPE replica
    CLIENT UNBLOCK 999
    CLIENT UNBLOCK 999 NOSUCH
    CLIENT KILL TYPE pubsub
    CLIENT KILL USER u TYPE normal
    CLIENT KILL TYPE normal
    CLIENT KILL TYPE normal SKIPME no`,
  },
  pauses: {
    lines: `
    CLIENT PAUSE x
    CLIENT PAUSE -1
    CLIENT PAUSE 1 READ
    b> PING
    c> PING
    d> MULTI
    d> INCR m
    CLIENT PAUSE 100000 WRITE
    b> SET n 1
    c> EVAL "return redis.call('SET', 'e', 1)" 0
    d> EXEC
    MGET n m e
    CLIENT UNPAUSE
    MGET n m e
    CLIENT PAUSE 50
    b> GET n
    ! wait 60`,
  },
  "waiting for replicas": { lines: `WAIT 0 0\nWAIT x 1\nWAIT 1 -1\nWAIT 1 30\n! wait 30\nMULTI\nWAIT 1 0\nEXEC` },
  // Nothing can listen on port 0, so the replica never reaches a primary.
  "a demotion": {
    lines: `
    SET a 1
    b> PING
    c> SUBSCRIBE x
    d> MULTI
    d> SET a 2
    b> BLPOP q 0
    REPLICAOF 127.0.0.1 x
    REPLICAOF 127.0.0.1 0
    REPLICAOF 127.0.0.1 0
    d> EXEC
    SET a 3
    GET a
    BLPOP q 1
    EVAL "return redis.call('GET', 'a')" 0
    EVAL "return redis.call('DEL', 'a')" 0
    PUBLISH x y
    WAIT 0 0
    HELLO 2
    REPLICAOF NO ONE
    SET a 4`,
  },
  "the last id of a stream": {
    lines: `XSETID s 1-1\nXADD s 5-0 a b\nXSETID s 4\nXSETID s x\nXSETID s 9 NOSUCH\nXSETID s 9-1\nXADD s 9-* a b`,
  },
};
