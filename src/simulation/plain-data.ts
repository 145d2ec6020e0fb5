/**
 * Deeply freezes plain data, so that no two nodes share a mutable value. Frozen objects are not checked again, since
 * models freeze nothing themselves.
 *
 * @throws TypeError for anything but null, undefined, booleans, numbers, strings, arrays and plain objects of those.
 * @throws RangeError for data that contains itself.
 */
export function freezePlainData<T>(value: T): T {
  if (typeof value !== 'object' || value === null) {
    if (typeof value === 'function' || typeof value === 'symbol' || typeof value === 'bigint')
      throw new TypeError(`a ${typeof value} cannot be sent, stored or recorded`);
    return value;
  }
  if (Object.isFrozen(value)) return value;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) freezePlainData(value[i]);
    return Object.freeze(value);
  }
  if (Object.getPrototypeOf(value) !== Object.prototype)
    throw new TypeError(`only plain data can be sent, stored or recorded, not ${describe(value)}`);
  for (const key in value) freezePlainData(value[key]);
  return Object.freeze(value);
}

function describe(value: object): string {
  return typeof value.constructor === 'function' ? `a ${value.constructor.name}` : 'an object without a prototype';
}
