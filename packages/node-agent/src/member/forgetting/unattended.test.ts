import { expect, test } from 'vitest';
import type { PeerStatus } from '../../contract/status.ts';
import {
  type ForgetWatchState,
  forgetInMs,
  observationIntervalMs,
  planUnattendedForgets,
} from './unattended.ts';

const minute = 60_000;
const hour = 60 * minute;

/** Operators that watch the same members. With `direct`, each is connected to only so many, and dials the others. */
class Fleet {
  readonly members = new Set<string>();
  readonly off = new Set<string>();
  /** Members that the operators cannot reach, but their guardians can. */
  readonly guarded = new Set<string>();
  readonly revoked = new Set<string>();
  readonly forgotten: string[] = [];
  readonly ordered: string[] = [];
  isCutOff = false;
  mostDials = 0;
  #nowMs = 0;
  #joins = 0;
  readonly #heardMs = new Map<string, number>();
  readonly #watches: ForgetWatchState[];
  #refused: string[] = [];
  readonly #options: { afterMs: number; direct: number };

  constructor(size: number, { afterMs = hour, direct = size * 1e6, operators = 1 } = {}) {
    this.#options = { afterMs, direct };
    this.#watches = Array.from({ length: operators }, () => ({ gone: {}, forgotten: {} }));
    for (let at = 1; at < size; at++) this.join();
    this.run(minute);
  }

  join(): void {
    this.members.add(`member-${String(this.#joins++).padStart(6, '0')}`);
  }

  /** Turns off the last `count` members that run. */
  stop(count: number): readonly string[] {
    const stopped = [...this.members].filter((each) => !this.off.has(each)).slice(-count);
    for (const member of stopped) this.off.add(member);
    return stopped;
  }

  run(forMs: number): void {
    const stepMs = observationIntervalMs(this.#options.afterMs);
    for (let passed = 0; passed < forMs; passed += stepMs) this.#observe(stepMs);
  }

  #observe(elapsedMs: number): void {
    this.#nowMs += elapsedMs;
    const { afterMs: forgetAfterMs } = this.#options;
    const seen = { peers: this.#peers(), elapsedMs, forgetAfterMs, refused: this.#refused };
    this.#refused = [];
    for (const [at, watch] of this.#watches.entries()) {
      const orders = planUnattendedForgets(watch, seen);
      this.#watches[at] = orders.watch;
      this.isCutOff = orders.isCutOff;
      this.mostDials = Math.max(this.mostDials, orders.dial.length);
      for (const each of orders.dial) if (!this.off.has(each)) this.#heardMs.set(each, this.#nowMs);
      for (const member of orders.forget) {
        this.ordered.push(member);
        if (this.guarded.has(member)) this.#refused.push(member);
        else if (this.members.delete(member)) this.forgotten.push(member);
      }
    }
  }

  /** A further operator starts to watch. */
  addOperator(): void {
    this.#watches.push({ gone: {}, forgotten: {} });
  }

  #peers(): PeerStatus[] {
    return [...this.members].map((member, at) => {
      const apart = at >= this.#options.direct;
      const connected = !apart && !this.off.has(member);
      if (connected) this.#heardMs.set(member, this.#nowMs);
      const heardMs = this.#heardMs.get(member);
      const lastHeardMs = heardMs === undefined ? null : this.#nowMs - heardMs;
      const revoked = this.revoked.has(member);
      return { member, name: 'the-same-name', connected, lastHeardMs, apart, revoked };
    });
  }
}

const meshes = [
  ['a full mesh', {}],
  ['a partial mesh', { direct: 8 }],
] as const;

test.each(meshes)('in %s, only a member that is off is forgotten, and not early', (_, mesh) => {
  const fleet = new Fleet(30, mesh);
  fleet.run(3 * hour);
  const stopped = fleet.stop(1);
  fleet.run(hour);
  expect(fleet.forgotten).toEqual([]);
  fleet.run(15 * minute);
  expect(fleet.forgotten).toEqual(stopped);
});

test.each(meshes)(
  'in %s, the forget countdown restarts if the member was briefly reachable',
  (_, mesh) => {
    const fleet = new Fleet(30, mesh);
    fleet.stop(1);
    fleet.run(55 * minute);
    fleet.off.clear();
    fleet.run(minute);
    fleet.stop(1);
    fleet.run(hour);
    expect(fleet.forgotten).toEqual([]);
  },
);

test.each([10 * minute, hour, 6 * hour])(
  'with a delay of %i ms, automatic forgetting keeps up with one replacement every 10 minutes among 30 nodes',
  (afterMs) => {
    const fleet = new Fleet(30, { afterMs, direct: 8 });
    for (let round = 0; round < 12 * 6; round++) {
      fleet.off.add([...fleet.members].find((each) => !fleet.off.has(each)) ?? '');
      fleet.join();
      fleet.run(10 * minute);
      const waiting = fleet.off.size - fleet.forgotten.length;
      expect(waiting).toBeLessThanOrEqual(afterMs / (10 * minute) + 3);
    }
    expect(fleet.forgotten.filter((each) => !fleet.off.has(each))).toEqual([]);
  },
);

test('in a partition, any number of operators forget at most a tenth of the members in an hour', () => {
  const fleet = new Fleet(30, { operators: 3 });
  fleet.stop(12);
  fleet.run(10 * minute);
  fleet.addOperator();
  fleet.run(110 * minute);
  expect(fleet.forgotten).toHaveLength(2);
});

test('members that join meanwhile raise the hourly limit on automatic forgets, up to a quarter of the members', () => {
  const fleet = new Fleet(30);
  fleet.stop(14);
  fleet.run(50 * minute);
  for (let count = 0; count < 10; count++) fleet.join();
  fleet.run(55 * minute);
  expect(fleet.forgotten).toHaveLength(8);
});

test.each(meshes)('in %s, a node that lost half of the cluster forgets no member', (_, mesh) => {
  const fleet = new Fleet(30, mesh);
  const [late = ''] = fleet.stop(15);
  fleet.run(5 * hour);
  expect([fleet.isCutOff, fleet.forgotten]).toEqual([true, []]);
  // The time of the partition does not count against a member that returns later than the others.
  fleet.off.clear();
  fleet.off.add(late);
  fleet.run(55 * minute);
  expect([fleet.isCutOff, fleet.forgotten]).toEqual([false, []]);
  fleet.run(10 * minute);
  expect(fleet.forgotten).toEqual([late]);
});

test('a refused forget restarts the countdown, and does not count towards the hourly limit', () => {
  const fleet = new Fleet(7);
  const [alive = '', dead] = fleet.stop(2);
  fleet.guarded.add(alive);
  fleet.run(110 * minute);
  expect(fleet.ordered).toEqual([alive, dead]);
});

test('a revoked member is not forgotten', () => {
  const fleet = new Fleet(5);
  for (const member of fleet.stop(1)) fleet.revoked.add(member);
  fleet.run(3 * hour);
  expect(fleet.ordered).toEqual([]);
});

test('among 1,000 members, automatic forgetting finds all that are off, and dials at most 32 at a time', () => {
  const fleet = new Fleet(1000, { afterMs: 20 * minute, direct: 8 });
  const stopped = fleet.stop(20);
  fleet.run(40 * minute);
  expect([fleet.forgotten.sort(), fleet.mostDials]).toEqual([stopped, 32]);
});

test('the displayed forget countdown reaches zero exactly when the forget is ordered', () => {
  const [forgetAfterMs, elapsedMs] = [hour, observationIntervalMs(hour)];
  const running = ['b', 'c'].map((member) => ({
    member,
    name: '',
    connected: true,
    lastHeardMs: 0,
  }));
  const dead = (lastHeardMs: number) => ({ member: 'd', name: '', connected: false, lastHeardMs });
  let watch: ForgetWatchState = { gone: {}, forgotten: {} };
  const predicted: number[] = [];
  let nowMs = 0;
  for (; nowMs < 2 * hour; nowMs += elapsedMs) {
    const orders = planUnattendedForgets(watch, {
      peers: [...running, dead(nowMs)],
      elapsedMs,
      forgetAfterMs,
    });
    watch = orders.watch;
    predicted.push(
      nowMs + (forgetInMs(watch, dead(nowMs), { forgetAfterMs, elapsedMs: 0 }) ?? Number.NaN),
    );
    if (orders.forget.length > 0) break;
  }
  expect([...new Set(predicted)]).toEqual([nowMs]);
  for (const other of [{ connected: true }, { revoked: true }, { apart: true, lastHeardMs: 0 }])
    expect(
      forgetInMs(watch, { ...dead(nowMs), ...other }, { forgetAfterMs, elapsedMs }),
    ).toBeUndefined();
});
