// Makes Lua scripts handle large integers as they do in Redis. C's `long` has 64 bits in Redis but only 32 in
// WebAssembly, where larger numbers saturate. Lua's libraries are read-only, so corrected versions shadow them as local
// variables.

/**
 * The prefix of a `redis.log` message that reports an unsupported feature. Logging is used because a script could catch
 * an error.
 */
export const REFUSAL = 'unsupported by the embedded engine: ';

/**
 * Replaces `string.format`. A double can't hold every 64-bit integer, so large integers are split into high and low
 * halves.
 */
const FORMAT = `function(template, ...)
  local args, i = {...}, 0
  local function convert(flags, width, precision, kind)
    if kind == '%' then return end
    i = i + 1
    local n = kind:find('[diuoxX]') and tonumber(args[i])
    if not n or (n >= 0 and n < 2^31) then return end
    local isSigned, base = kind:find('[di]'), ({o = 8, x = 16, X = 16})[kind] or 10
    if not (n >= -2^63 and n < (isSigned and 2^63 or 2^64)) then refuse('string.format() of an integer beyond 64 bits') end
    n = math.modf(n)
    if n == 0 then args[i] = 0 return end
    local prefix, digits = '', ''
    if isSigned then prefix, n = n < 0 and '-' or flags:match('+') or flags:match(' ') or '', math.abs(n) end
    local high, low = math.floor(n / 2^32) % 2^32, n % 2^32
    while high + low > 0 do
      low = high % base * 2^32 + low
      digits = string.format('%x', low % base) .. digits
      high, low = math.floor(high / base), math.floor(low / base)
    end
    if flags:find('#') and base == 8 then digits = '0' .. digits end
    if flags:find('#') and base == 16 then prefix = '0x' end
    local length = tonumber(precision:sub(2)) or 0
    if precision == '' and flags:find('0') and not flags:find('-') then length = (tonumber(width) or 0) - #prefix end
    digits = prefix .. string.rep('0', length - #digits) .. digits
    args[i] = kind == 'X' and digits:upper() or digits
    return '%' .. (flags:match('-') or '') .. width .. 's'
  end
  template = string.gsub(template, '%%([-+ #0]*)(%d*)(%.?%d*)(.)', convert)
  return string.format(template, unpack(args, 1, select('#', ...)))
end`;

/** Replaces `tonumber`, which behaves like C's `strtoul` for bases other than 10. */
const TO_NUMBER = `function(...)
  local result, text, base = tonumber(...), ...
  base = tonumber(base or 10)
  if not result or base == 10 then return result end
  local sign, digits = tostring(text):lower():match('([-+]?)(%w+)')
  if base == 16 then digits = digits:gsub('^0x', '') end
  local high, low = 0, 0
  for digit in digits:gmatch('.') do
    low = low * base + tonumber(digit, base)
    high, low = high * base + math.floor(low / 2^32), low % 2^32
    if high >= 2^32 then return 2^64 end
  end
  if sign == '-' and high + low > 0 then return (2^32 - high) * 2^32 - low end
  return high * 2^32 + low
end`;

/** Redis keeps the low 32 bits of an argument that is an `int` in C, such as a time that serves as a seed. */
const NARROWED = `function(original, first)
  return function(...)
    local args, count = {...}, select('#', ...)
    for i = first, count do
      local n = tonumber(args[i])
      if n then args[i] = math.abs(n) < 2^63 and (math.modf(n) % 2^32 + 2^31) % 2^32 - 2^31 or 0 end
    end
    return original(unpack(args, 1, count))
  end
end`;

const CHECKED_STRUCT = `function(original)
  return function(layout, ...)
    local i = 0
    for kind, size in string.gmatch(layout, '([bBhHiIlLTfdcs])(%d*)') do
      i = i + 1
      local n = original == struct.pack and kind:find('[bBhHiI]') and tonumber((select(i, ...))) or 0
      if kind:find('[lLT]') or (kind:find('[iI]') and (tonumber(size) or 4) > 4) or n < -2^31 or n >= 2^32 then
        refuse('struct with an integer beyond 32 bits')
      end
    end
    return original(layout, ...)
  end
end`;

/**
 * Each definition is added only to scripts that match its pattern, because definitions are recompiled on every call.
 */
const DEFINITIONS: readonly (readonly [RegExp, string])[] = [
  [
    /\bformat\b/,
    `local string = extend(string, {format = ${FORMAT}})
    local __formatWith = (function(format)
      return function(...)
        local args, count = {...}, select('#', ...)
        return function(template) return format(template, unpack(args, 1, count)) end
      end
    end)(string.format)`,
  ],
  [
    /\bstruct\b/,
    `local struct = (function(checked)
      return {pack = checked(struct.pack), unpack = checked(struct.unpack), size = checked(struct.size)}
    end)(${CHECKED_STRUCT})`,
  ],
  [
    /\b(random|randomseed|rep|gsub|unpack)\b/,
    `local math, string, unpack = (function(narrowed)
      return extend(math, {random = narrowed(math.random, 1), randomseed = narrowed(math.randomseed, 1)}),
        extend(string, {rep = narrowed(string.rep, 2), gsub = narrowed(string.gsub, 4)}),
        narrowed(unpack, 2)
    end)(${NARROWED})`,
  ],
  [/\btonumber\b/, `local tonumber = ${TO_NUMBER}`],
];

/** Comments, strings and definitions of methods, which are skipped; then calls of the method `format`, and parentheses. */
const TOKEN =
  /(?:--)?\[(=*)\[[^]*?\]\1\]|--.*|"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'|\bfunction\s+[\w.]+\s*:|:\s*format\s*\(|[()]/g;

/**
 * Rewrites `text:format(x)`, since local variables can't shadow string methods. The replacement calls `gsub` to pass
 * the text to the corrected `format`, then `rep` to drop `gsub`'s second result.
 */
function withoutFormatMethod(script: string): string {
  const closers: string[] = [];
  return script.replace(TOKEN, (token) => {
    if (token === ')') return closers.pop() ?? token;
    if (!token.startsWith(':') && token !== '(') return token;
    closers.push(token === '(' ? ')' : ')):rep(1)');
    return token === '(' ? token : `:gsub('^.*$', __formatWith${token.replace(/:|format/g, '')}`;
  });
}

/** Returns a script with the same lines that treats large integers as Redis does, or logs a `REFUSAL`. */
export function withLongIntegers(script: string): string {
  const definitions = DEFINITIONS.flatMap(([words, code]) => (words.test(script) ? [code] : []));
  if (definitions.length === 0) return script;
  // The helpers are parameters, so that the script does not see them.
  const prologue = `local string, math, struct, tonumber, unpack, __formatWith = (function(extend, refuse)
      local __formatWith ${definitions.join(' ')}
      return string, math, struct, tonumber, unpack, __formatWith
    end)(
      function(library, members) return setmetatable(members, {__index = library}) end,
      function(feature) redis.log(redis.LOG_WARNING, '${REFUSAL}' .. feature) error(feature) end
    );`;
  return prologue.replaceAll(/\n\s*/g, ' ') + withoutFormatMethod(script);
}
