// Random sequences of Redis commands on several connections.
import seedrandom from 'seedrandom';

export type Step =
  | { readonly kind: 'send'; readonly connection: number; readonly commands: readonly (readonly string[])[] }
  | { readonly kind: 'disconnect'; readonly connection: number }
  | { readonly kind: 'wait' }
  /** A command whose reply has no specified order. It runs on a connection that never blocks. */
  | { readonly kind: 'unordered'; readonly command: readonly string[] }
  /** Fills a collection, and iterates over it while deleting each page. */
  | { readonly kind: 'scan'; readonly command: keyof typeof SCANS; readonly size: number };

export interface Sequence {
  readonly protocol: 2 | 3;
  /** Whether arguments were damaged at random. */
  readonly isMalformed: boolean;
  readonly steps: readonly Step[];
}

/** For each scan, the commands that add and remove an element. */
export const SCANS: Readonly<Record<'scan' | 'sscan' | 'hscan' | 'zscan', (element: string) => string[][]>> = {
  scan: (element) => [
    ['set', element, '1'],
    ['del', element],
  ],
  sscan: (element) => [
    ['sadd', 'big', element],
    ['srem', 'big', element],
  ],
  hscan: (element) => [
    ['hset', 'big', element, '1'],
    ['hdel', 'big', element],
  ],
  zscan: (element) => [
    ['zadd', 'big', '1', element],
    ['zrem', 'big', element],
  ],
};

/** Length of a `wait` step. No timeout or expiry falls near its multiples, since Redis notices timeouts up to 100 ms late. */
export const WAIT_MILLIS = 400;

const CONNECTIONS = 4;
const STEPS = 60;

/** The values of `$name` in a template. */
const VALUES: Readonly<Record<string, string>> = {
  k: 'a b',
  l: 'l m',
  s: 's r',
  z: 'z y',
  h: 'h',
  x: 'x x x w',
  any: 'a b l m s r z y h x w',
  v: 'p q 1 2 10 -3 0.5',
  int: '0 1 2 -1 -2 5 100',
  big: '1 -1 7 9007199254740993 9223372036854775807 -9223372036854775808',
  n: '1 2 3',
  count: '0 1 2 5',
  float: '0.1 0.2 -0.3 1 1e3 10.5 19.99 1234567.891 1e-7',
  score: '1 2 2 3 0.1 -1.5 inf -Infinity 7754755276800001',
  bound: '-inf Infinity 1 (1 2 (3',
  lex: '- + [p (p [q',
  secs: '1 1 3 101',
  ms: '200 600 1000 100200',
  timeout: '0.2 0.6 1',
  at: '1 1893456000600 1893456100200',
  side: 'left right',
  id: '0 1-1 2 2-1 3-0 5-5',
  from: '- - 0 2 (1-1 (2',
  to: '+ + 2 3-0 (3-0',
  g: 'g g g f',
  c: 'c d',
  ch: 'news sport',
  junk: 'junk 1.5 -1 0 nan',
};

const SCRIPTS = [
  "return redis.call('set', 'a', 1893456000000001 + #KEYS)",
  "return redis.call('zadd', 'z', 1893456000000 * 4096 + redis.call('zcard', 'z'), ARGV[1])",
  "return redis.call('incrby', 'b', 2^53 - 1)",
  "redis.call('rpush', 'l', 1.5, 1e15, -7); return redis.call('lrange', 'l', 0, -1)",
  "redis.call('rpush', KEYS[1], ARGV[1]); return redis.call('lpop', KEYS[1])",
  "redis.call('set', 'a', 'before'); redis.call('expire', 'a', 1.5); redis.call('set', 'a', 'after')",
  "local reply = redis.pcall('incr', KEYS[1]); return {type(reply), type(reply) == 'table' and type(reply.err)}",
  "return {pcall(redis.call, 'llen', KEYS[1]) and 1 or 0}",
  "return {redis.call('get', 'none') == false, redis.call('type', KEYS[1]).ok, redis.call('pttl', KEYS[1])}",
  "return {1, 2.9, -2.9, 'a', false, true, {2}, nil, 3}",
  "return redis.call('zrange', 'z', 0, -1, 'withscores')",
  "return redis.call('zpopmin', 'z')",
  "return redis.call('xread', 'streams', 'x', 0)",
  "return redis.call('set', 'a', true)",
  "redis.replicate_commands(); return redis.call('set', 'b', tostring(2^50))",
  "redis.call('select', 1); return redis.call('incr', 'a')",
  "return cjson.encode(cjson.decode('[1,null,0.5,1893456000000001]'))",
  "return cmsgpack.unpack(cmsgpack.pack({2^40, 'a'}))",
  `local texts = {}
  for _, n in ipairs({0, -0.5, -7, 2^31, -2^31 - 1, 1893456000000.9, 2^53 + 2, -2^63, 2^63 - 1024}) do
    for spec in ('d,i,u,o,x,X,+d, d,025d,-25d,25.22d,.d,#x,#o,#.30o,#024X,-024u'):gmatch('[^,]+') do
      texts[#texts + 1] = string.format('%' .. spec, n) .. ('%s %' .. spec):format(ARGV[1], n)
    end
  end
  return texts`,
  `local hash, texts = redis.sha1hex(ARGV[1]), {}
  for i = 1, 18 do
    texts[i] = ('%.0f %.0f'):format(tonumber(hash:sub(1, i), 16), tonumber(' -' .. hash:sub(1, i), 36))
  end
  return texts`,
  "return {pcall(math.random, 2^31) or 0, string.gsub('aaa', 'a', 'b', 2^32 + 1), unpack({1, 2, 3}, 2, 2^32 + 2)}",
  "return {struct.pack('>I4i2d', 2^32 - 1, -5, 2^40):byte(1, -1)}",
  "return redis.error_reply('MINE no')",
  "return redis.status_reply(redis.sha1hex('a'))",
  'return 1, 2 -- a comment',
  'leak = 1',
  'return +',
];

/**
 * Templates by topic, separated by semicolons or line breaks. `{a|b}` is a choice and `[a|b]` an optional one. `&` joins
 * commands that are sent together, `~` marks a reply without order, and `>` a command of a subscriber. A command with `!` gets a
 * new connection, so that nothing depends on the exact time of its timeout.
 */
const TOPICS: Readonly<Record<string, string>> = {
  strings: `set $k $v [nx|xx] [get] [ex $secs|px $ms|pxat $at|keepttl]; {get|getdel|strlen|incr|decr} $k; {setnx|getset|append} $k $v
    {incrby|decrby} $k $big; incrbyfloat $k $float; incrbyfloat $k $float; {mset|msetnx} $k $v $k $v; mget $k $any
    getex $k [persist|px $ms]; setex $k $secs $v; psetex $k $ms $v; getrange $k $int $int; setrange $k $count $v`,
  bits: 'setbit $k $count {0|1}; getbit $k $count; bitcount $k [$int $int]; bitop {and|or|xor} $k $k $k; set $k $v [px $ms]',
  lists: `{lpush|rpush} $l $v [$v $v]; {lpush|rpush|lpushx|rpushx} $l $v; {lpop|rpop} $l [$count]; llen $l; {lrange|ltrim} $l $int $int
    lindex $l $int; {lset|lrem} $l $int $v; linsert $l {before|after} $v $v; lpos $l $v [rank $int] [count $count]
    rpoplpush $l $l; lmove $l $l $side $side; lmpop 2 $l $l $side [count $n]; pexpire $l $ms; sort $l alpha [desc] [store $l]`,
  sets: `sadd $s $v [$v $v]; sadd $s $v; {srem|sismember|smismember} $s $v; scard $s; smove $s $s $v; ~smembers $s; ~spop $s 100
    ~{sunion|sinter|sdiff} $s $s; {sunionstore|sinterstore|sdiffstore} {$s|$any} $s $s; sintercard 2 $s $s; pexpire $s $ms`,
  sorted: `zadd $z [nx|xx] [gt|lt] [ch] [incr] $score $v; zadd $z $score $v $score $v; zincrby $z $score $v; {zrem|zscore|zmscore|zrank|zrevrank} $z $v
    {zrange|zrevrange} $z $int $int [withscores]; {zrangebyscore|zrevrangebyscore} $z $bound $bound [withscores] [limit $int $int]
    zrange $z $bound $bound byscore [rev] [limit $count $int]; {zcount|zremrangebyscore} $z $bound $bound; zremrangebyrank $z $int $int
    {zpopmin|zpopmax} $z [$count]; zmpop 2 $z $z {min|max} [count $n]; zrangestore {$z|$any} $z $int $int; zdiffstore {$z|$any} 2 $z $z
    {zunionstore|zinterstore} {$z|$any} 2 $z {$z|$s} [weights $int $int] [aggregate {min|max}]; {zunion|zinter|zdiff} 2 $z $z [withscores]
    zadd lex 0 $v & {zrangebylex|zlexcount|zremrangebylex} lex $lex $lex; pexpire $z $ms`,
  hashes: `{hset|hmset} $h $v $v [$v $v]; hsetnx $h $v $v; {hget|hdel|hexists|hstrlen} $h $v; hmget $h $v $v; hlen $h; hincrby $h $v $big
    hincrbyfloat $h $n $float; hincrbyfloat $h $v $float; ~{hgetall|hkeys|hvals} $h; pexpire $h $ms`,
  streams: `xadd $x [nomkstream] [maxlen [=|~] $n|minid [=|~] $id] {*|*|$id|2-*} $v $v; xadd $x * $v $v; xlen $x; xdel $x $id
    xrange $x $from $to [count $count]; xrevrange $x $to $from [count $n]; xtrim $x {maxlen [=|~] $count|minid [=|~] $id}
    xread [count $count] streams x w {$id|$} $id`,
  groups: `xgroup create $x $g {0|$} [mkstream]; xgroup create x g 0 mkstream & xadd x {1-1|2-1|3-0|5-5} $v $v; xadd $x {*|$id} $v $v
    xgroup create x g 0 mkstream & xadd x 1-1 $v $v & xadd x 2-1 $v $v & xadd x 3-0 $v $v & xreadgroup group g $c streams x >
    xreadgroup group $g $c [count $count] [noack] streams $x >; xreadgroup group g $c [count $n] streams x {>|0|$id}; xack $x $g $id [$id]
    xpending $x $g; xpending $x $g [idle $ms] $from $to $count [$c]; xdel $x $id; xtrim $x maxlen $count
    xclaim $x $g $c {0|$ms} $id [$id] [idle $ms] [retrycount $count] [justid]; xautoclaim $x $g $c {0|$ms} {0|$from|$id} [count $n] [justid]
    xgroup createconsumer $x $g e; xgroup delconsumer $x $g {$c|e}; xgroup setid $x $g {$id|$}; xgroup destroy $x $g`,
  blocking: `{blpop|brpop} $l [$l] 0; blmove $l $l $side $side 0; blmpop 0 2 $l $l $side [count $n]; {bzpopmin|bzpopmax} $z [$z] 0
    bzmpop 0 1 $z min; !{blpop $l|bzpopmin $z|blmove $l $l left right} $timeout; multi & {blpop $l|blmove $l $l left left} 0 & exec
    rpush $l $v [$v]; rpush $l $v & lpop $l; zadd $z $n $v [$n $v]
    multi & rpush $l $v & {rpush $l $v|del $l|zadd $z 1 $v} & exec; rpush n $v & rename n $l`,
  blockingStreams: `xread [count $n] block 0 streams $x {$|$id}; xreadgroup group g $c [count $n] block 0 streams x >
    !{xread block $ms streams x $|xreadgroup group g $c block $ms streams x >}
    xgroup create x g $ mkstream; xadd $x * $v $v; xadd x * $v $v & xadd x * $v $v; {del x|xgroup destroy x g|xlen x|xlen x}`,
  transactions: `multi; exec; exec; discard; unwatch; watch $any [$any]; multi & incr $k & exec; multi & incr $k & expire $k {1.5|101} & exec
    set $k $v px $ms & watch $k; watch $any; multi & exec; watch $any & multi & get $k`,
  scripts: 'eval $script 1 $any $v',
  messages: `>subscribe $ch [$ch]; >unsubscribe $ch; >psubscribe n*; >punsubscribe n*; >{ping|get a|reset}; publish $ch $v; publish $ch $v
    pubsub numsub $ch`,
};

/** These are mixed into each sequence. */
const KEYS = `{del|unlink|exists} $any [$any]; {type|ttl|pttl|persist} $any; expire $any {$secs|0|-1} [nx|xx|gt|lt]; pexpire $any $ms
  pexpireat $any $at; {pexpiretime|touch} $any;   {rename|renamenx} $any $any; copy $any $any [replace]; ~keys {*|?}; {flushdb|select 1|select 0|move $any 1}`;

/** A sequence with commands of one to three topics. A third of the sequences have malformed commands. */
export function randomSequence(seed: number): Sequence {
  const random = seedrandom(`seed ${seed}`);
  const below = (bound: number): number => Math.floor(random() * bound);
  const pick = <T>(items: readonly T[]): T => items[below(items.length)]!;
  const topics = Array.from({ length: 1 + below(3) }, () => pick(Object.values(TOPICS)));
  let lastConnection = CONNECTIONS + 1;
  const isMalformed = below(3) === 0;

  function expand(template: string): string {
    const innermost = /\{([^{}[\]]*)\}|\[([^{}[\]]*)\]/;
    const text = template.replace(innermost, (_, required?: string, optional: string = '') =>
      required === undefined && below(2) === 0 ? '' : pick((required ?? optional).split('|')),
    );
    return text === template ? text : expand(text);
  }

  const valueOf = (word: string): string =>
    word === '$script' ? pick(SCRIPTS) : /^\$\w/.test(word) ? pick(VALUES[word.slice(1)]!.split(' ')) : word;
  const wordsOf = (text: string): string[] => text.trim().split(/\s+/).map(valueOf);

  function commandOf(text: string): string[] {
    const words = wordsOf(text);
    if (!isMalformed || words.length < 3 || below(5) > 0) return words;
    // The second word stays, since it can be a subcommand or a script.
    return words.toSpliced(2 + below(words.length - 1), below(2), ...pick([[], [valueOf('$junk')]]));
  }

  function step(): Step {
    const connection = below(CONNECTIONS);
    const subscriber = CONNECTIONS + below(2);
    const dice = below(200);
    if (dice < 14) return { kind: 'wait' };
    if (dice < 24)
      return { kind: 'disconnect', connection: dice < 21 ? connection : pick([subscriber, lastConnection]) };
    if (dice < 25)
      return { kind: 'scan', command: pick(['scan', 'sscan', 'hscan', 'zscan']), size: pick([5, 40, 600]) };
    const text = expand(pick((dice < 50 ? KEYS : pick(topics)).split(/\s*[;\n]\s*/)));
    if (text.startsWith('~')) return { kind: 'unordered', command: wordsOf(text.slice(1)) };
    if (text.startsWith('!'))
      return { kind: 'send', connection: ++lastConnection, commands: [commandOf(text.slice(1))] };
    if (text.startsWith('>')) return { kind: 'send', connection: subscriber, commands: [commandOf(text.slice(1))] };
    return { kind: 'send', connection, commands: text.split('&').map(commandOf) };
  }

  return { protocol: below(4) === 0 ? 3 : 2, isMalformed, steps: Array.from({ length: STEPS }, step) };
}
