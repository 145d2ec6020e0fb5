// Redis adds floats as `long double`, which has 64 significant bits on x86-64, and prints 17 decimals. So 0.1 + 0.2 is 0.3.
import { bulk, type CommandCall, type Corrections, textAsBuffer, textOf } from './call.ts';

const SIGNIFICANT_BITS = 64;
const DECIMALS = 17;
/** Numbers are integers in units of 2^-FRACTION_BITS, which is far below the last decimal. */
const FRACTION_BITS = 256n;
const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,3}))?$/i;

/** Rounds to the nearest integer, and a tie to the even one. The divisor is positive. */
function divide(dividend: bigint, divisor: bigint): bigint {
  if (dividend < 0n) return -divide(-dividend, divisor);
  const quotient = dividend / divisor;
  const excess = 2n * (dividend % divisor) - divisor;
  return excess > 0n || (excess === 0n && quotient % 2n === 1n) ? quotient + 1n : quotient;
}

function toLongDouble(exact: bigint): bigint {
  const bits = (exact < 0n ? -exact : exact).toString(2).length;
  const unit = 1n << BigInt(Math.max(0, bits - SIGNIFICANT_BITS));
  return divide(exact, unit) * unit;
}

function parse(text: string): bigint | undefined {
  const match = DECIMAL.exec(text);
  if (match === null) return undefined;
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = match;
  const digits = BigInt(sign + whole + fraction) << FRACTION_BITS;
  const power = BigInt(Number(exponent) - fraction.length);
  return toLongDouble(power < 0n ? divide(digits, 10n ** -power) : digits * 10n ** power);
}

function format(value: bigint): string {
  const scaled = divide(value * 10n ** BigInt(DECIMALS), 1n << FRACTION_BITS);
  const digits = String(scaled < 0n ? -scaled : scaled).padStart(DECIMALS + 1, '0');
  const fraction = digits.slice(-DECIMALS).replace(/0+$/, '');
  return `${scaled < 0n ? '-' : ''}${digits.slice(0, -DECIMALS)}${fraction === '' ? '' : '.'}${fraction}`;
}

/** Passes the sum to `store`. Without two valid numbers, js-redis-server reports the error. */
function increment(
  call: CommandCall,
  current: string | undefined,
  store: (sum: Buffer) => void,
): ReturnType<Corrections[string]> {
  const left = parse(current ?? '0');
  const right = parse(call.args.at(-1)!);
  if (left === undefined || right === undefined) return call.proceed();
  const sum = format(toLongDouble(left + right));
  store(textAsBuffer(sum));
  return bulk(sum);
}

export const FLOAT_CORRECTIONS: Corrections = {
  incrbyfloat(call) {
    const [key = ''] = call.args;
    return increment(call, textOf(call.run('get', key)), (sum) =>
      call.context.db.setString(textAsBuffer(key), sum, { keepTtl: true }),
    );
  },
  hincrbyfloat(call) {
    const [key = '', field = ''] = call.args;
    return increment(call, textOf(call.run('hget', key, field)), (sum) =>
      call.context.db.updateHash(textAsBuffer(key), (hash) =>
        hash.setField(textAsBuffer(field), sum, { forceDirty: true, keepTtl: true }),
      ),
    );
  },
};
