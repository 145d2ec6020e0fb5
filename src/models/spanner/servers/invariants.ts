import { sameValue } from 'capcheck/unstable/checkers';
import type { Host } from 'capcheck/unstable/simulation';
import { type Command, contains, type Handover, type Tablet, type TabletState } from './tablet.ts';

/** Asserts that a tablet's state is internally consistent. O(keys + prepared transactions). */
export function verifyState(host: Host, tablet: Tablet): void {
  const { range, floor, store, prepared, outcomes } = tablet;
  host.always(range.high === '' || range.low < range.high, 'the range of a tablet is not empty', () => ({
    high: range.high,
    low: range.low,
  }));
  for (const key of store.keys()) {
    host.always(contains(range, key), 'a tablet stores only keys of its range', () => ({ range, key }));
    host.always((store.latest(key)?.timestamp ?? 0) <= floor, 'the floor of a tablet covers its versions', () => ({
      key,
      timestamp: store.latest(key)?.timestamp,
      floor,
    }));
  }
  for (const [id, { timestamp }] of prepared) {
    host.always(timestamp <= floor, 'the floor of a tablet covers its prepares', () => ({ timestamp, floor }));
    host.always(!outcomes.has(id), 'a prepared transaction has no outcome yet', () => ({ id }));
  }
  host.always(
    !tablet.isPrepared((key) => !tablet.owns(key)),
    'the keys of a prepared transaction stay in its group',
    () => ({ range }),
  );
}

/** Asserts that installing a snapshot replaced all of the tablet's previous state. */
export function verifyInstalled(host: Host, tablet: Tablet, { isFrozen, handover, prepared }: TabletState): void {
  verifyState(host, tablet);
  const { floor, outcomes, range } = tablet;
  const own = { isFrozen: tablet.isFrozen, floor, prepared: [...tablet.prepared.keys()], outcomes: outcomes.size };
  const ids = prepared.map(({ transaction }) => transaction.id);
  const installed = { isFrozen, floor: handover.floor, prepared: ids, outcomes: handover.outcomes.length };
  host.always(sameValue(own, installed), 'a snapshot replaces the whole state of a tablet', () => ({
    range,
    own,
    installed,
  }));
}

/**
 * Asserts the preconditions of a chosen command. Returns a function that asserts its postconditions.
 *
 * @param written the keys that the command writes if it takes effect
 * @param closed the timestamp that earlier commands and heartbeats have closed
 */
export function verifyCommand(
  host: Host,
  tablet: Tablet,
  command: Command,
  written: readonly string[],
  closed: number,
): (handover: Handover | undefined) => void {
  const { floor } = tablet;
  if (command.type === 'split' || command.type === 'freeze' || command.type === 'absorb') {
    const moved = command.type === 'absorb' ? command.handover.floor : command.floor;
    host.always(
      command.type === 'absorb' || moved > closed,
      'keys move with a floor above the closed timestamp',
      () => ({ type: command.type, moved, closed }),
    );
    const { range } = tablet;
    return (handover) => {
      const next = handover ?? (command.type === 'freeze' || tablet.range !== range ? tablet : undefined);
      host.always((next?.floor ?? Infinity) >= Math.max(floor, moved), 'moved keys keep their floor', () => ({
        nextFloor: next?.floor,
        floor,
        moved,
      }));
      verifyState(host, tablet);
    };
  }
  const id = command.type === 'prepare' ? command.transaction.id : command.id;
  const outcome = tablet.outcomes.get(id);
  if (command.type === 'prepare' || command.type === 'commit')
    host.always(command.timestamp > closed, 'a closed timestamp is never assigned', () => ({
      timestamp: command.timestamp,
      closed,
    }));
  if (command.type === 'decide')
    host.always(outcome === undefined || outcome === command.timestamp, 'all groups learn the same outcome', () => ({
      outcome,
      timestamp: command.timestamp,
    }));
  if (outcome === undefined && (command.type === 'commit' || command.type === 'decide'))
    for (const key of written) {
      host.always(tablet.owns(key), 'a group writes only its own keys', () => ({ key, closed }));
      const latest = tablet.store.latest(key)?.timestamp ?? 0;
      host.always((command.timestamp ?? Infinity) > latest, 'the versions of a key ascend', () => ({
        timestamp: command.timestamp,
        latest,
      }));
    }
  const first = tablet.prepared.get(id);
  return () => {
    host.always(outcome === undefined || tablet.outcomes.get(id) === outcome, 'an outcome never changes', () => ({
      outcome,
      id,
    }));
    host.always(first === undefined || (tablet.prepared.get(id) ?? first) === first, 'a prepare never changes', () => ({
      first,
      id,
    }));
  };
}
