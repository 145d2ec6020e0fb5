import { Refused } from 'capcheck/runtime';
import { Redis } from 'ioredis';

const HOLD_MILLIS = 500;
const redis = new Redis('redis://redis').on('error', console.error);

/** Reserves a seat for a short time, and then makes the reservation permanent. */
export async function add(seat) {
  await redis.multi().hset('seats', seat, 'taken').call('HPEXPIRE', 'seats', HOLD_MILLIS, 'FIELDS', 1, seat).exec();
  const [status] = await redis.call('HPERSIST', 'seats', 'FIELDS', 1, seat);
  // A command that ioredis sends again finds the field permanent already, and gets -1.
  if (status === -2) throw new Refused('the reservation has expired');
}

export async function read() {
  return (await redis.hkeys('seats')).map(Number);
}
