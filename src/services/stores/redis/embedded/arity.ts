/**
 * Commands grouped by arity, as reported by `COMMAND INFO`: a positive arity is an exact word count, and a negative
 * arity is a minimum. Commands that accept any count are omitted.
 */
const COMMANDS_BY_ARITY: Readonly<Record<number, string>> = {
  1: 'reset time lastsave multi exec discard unwatch dbsize randomkey script|kill',
  2: `select get strlen incr decr getdel type ttl pttl expiretime pexpiretime persist keys hgetall hkeys hvals hlen llen
    scard smembers zcard xlen`,
  3: `append incrby decrby incrbyfloat getset setnx getbit rename renamenx move hget hexists hstrlen lindex rpoplpush
    sismember zscore publish spublish xinfo|groups script|load`,
  4: `setex psetex getrange substr setrange setbit hsetnx hincrby hincrbyfloat lrange lset lrem ltrim smove zincrby
    zremrangebyscore zremrangebyrank zcount zlexcount zremrangebylex xgroup|destroy xinfo|consumers`,
  5: 'linsert lmove xgroup|delconsumer xgroup|createconsumer',
  6: 'blmove',
  [-2]: `client auth acl slowlog config watch mget getex bitcount bitfield bitfield_ro pfadd pfcount pfmerge del unlink
    exists touch sort sort_ro scan hrandfield lpop rpop spop srandmember sdiff sinter sunion zrandmember zpopmin zpopmax
    geopos geohash subscribe ssubscribe psubscribe pubsub xgroup xinfo script function`,
  [-3]: `set mset msetnx bitpos expire pexpire expireat pexpireat copy hscan sscan zscan hdel hmget lpush rpush lpushx
    rpushx lpos blpop brpop sadd srem smismember sintercard sdiffstore sinterstore sunionstore zrem zmscore zrank
    zrevrank bzpopmin bzpopmax zunion zinter zdiff zintercard xdel xpending xinfo|stream xsetid script|exists eval
    evalsha eval_ro evalsha_ro fcall fcall_ro`,
  [-4]: `bitop hset hmset lmpop zadd zrange zrevrange zrangebyscore zrevrangebyscore zrangebylex zrevrangebylex zmpop
    zunionstore zinterstore zdiffstore geodist xrange xrevrange xtrim xread xack`,
  [-5]: `hgetdel hgetex hpersist httl hpttl blmpop zrangestore bzmpop geoadd georadiusbymember georadiusbymember_ro xadd
    xgroup|create xgroup|setid`,
  [-6]: 'hsetex hexpire hpexpire hexpireat hpexpireat georadius georadius_ro xclaim xautoclaim',
  [-7]: 'geosearch xreadgroup',
  [-8]: 'geosearchstore',
};

const ARITY = new Map(
  Object.entries(COMMANDS_BY_ARITY).flatMap(([arity, names]) =>
    names.split(/\s+/).map((name) => [name, Number(arity)] as const),
  ),
);

/**
 * Whether a command has a valid argument count. Redis checks nothing else about the arguments before queueing a command
 * in a transaction.
 */
export function hasValidArity(name: string, args: readonly Buffer[]): boolean {
  const arity = ARITY.get(`${name}|${args[0]?.toString('latin1', 0, 20).toLowerCase()}`) ?? ARITY.get(name) ?? -1;
  return arity > 0 ? args.length + 1 === arity : args.length + 1 >= -arity;
}
