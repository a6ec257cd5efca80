// A container's previous address: it returns to that container, and goes to others last.
import { describe, expect, test } from 'vitest';
import { parseAddress, prefixOf } from '../../address/index.ts';
import { must } from '../../result.ts';
import { drainBlock, publishBlock, removeDrained } from '../agent/publish.ts';
import { formatReuseOrder, probeNetwork, reuseOrderPath } from '../layout/previous.ts';
import {
  addressTexts,
  createTestbed,
  podAttachment,
  smallPool,
  smallPool6,
  type Testbed,
} from '../testbed.ts';

const restMs = 30_000;
const block = prefixOf('10.244.0.4/30');
let ids = 0;

function fourAddresses(): Testbed {
  return createTestbed({ pools: [smallPool('10.244.0.4/30')], restMs });
}

type Options = Parameters<Testbed['add']>[1];

/** Starts a container with a new id, and returns its first address. */
function start(bed: Testbed, previousName?: string, options?: Options): string | undefined {
  const named = previousName === undefined ? {} : { previousName };
  return addressTexts(bed.add(podAttachment(`c${++ids}`), { ...named, ...options }))[0];
}

/** Starts and stops a container, and returns the address that it had. */
function run(bed: Testbed, previousName?: string, options?: Options): string | undefined {
  const address = start(bed, previousName, options);
  bed.del(podAttachment(`c${ids}`));
  return address;
}

describe('a container', () => {
  test('gets its previous addresses back when it restarts, both during and after their cooldown', () => {
    const pools = [smallPool('10.244.0.4/30'), smallPool6('fd00::4/126')];
    const bed = createTestbed({ pools, restMs });
    const first = addressTexts(bed.add(podAttachment('a'), { previousName: 'web' }));
    bed.del(podAttachment('a'));
    expect(addressTexts(bed.add(podAttachment('b'), { previousName: 'web' }))).toEqual(first);
    bed.del(podAttachment('b'));
    bed.advanceClock(10 * restMs);
    bed.sweep();
    expect(addressTexts(bed.add(podAttachment('c'), { previousName: 'web' }))).toEqual(first);
  });

  test('gets another address while its own is in use, or excluded', () => {
    const bed = fourAddresses();
    expect([start(bed, 'web'), run(bed, 'web')]).toEqual(['10.244.0.4', '10.244.0.5']);
    expect(start(bed, 'web', { excluded: [prefixOf('10.244.0.5/32')] })).toBe('10.244.0.6');
  });

  test('does not get an address that another container has had since', () => {
    const bed = fourAddresses();
    const first = run(bed, 'web') ?? '';
    run(bed, undefined, { requested: [must(parseAddress(first))] });
    expect(start(bed, 'web')).not.toBe(first);
  });

  test('waits for the block of its address, and takes another address if that stays closed', () => {
    for (const opens of [true, false]) {
      const bed = createTestbed({ pools: [smallPool('10.244.0.4/30', '10.244.0.8/30')], restMs });
      const first = run(bed, 'web');
      drainBlock(bed.files, bed.place, 'default', block);
      removeDrained(bed.files, bed.place, 'default', block);
      const wait = (): boolean => opens && !publishBlock(bed.files, bed.place, 'default', block);
      expect(start(bed, 'web', { wait })).toBe(opens ? first : '10.244.0.8');
    }
  });

  test('does not ask for a range that its host has given up', () => {
    const pool = { ...smallPool().pool, blockLength: 29, subnet: 'block' } as const;
    const blocks = ['10.244.0.0/29', '10.244.0.8/29'] as const;
    const bed = createTestbed({ pools: [{ pool, blocks }], restMs });
    const former = prefixOf(blocks[0]);
    expect(run(bed, 'web')).toBe('10.244.0.2');
    drainBlock(bed.files, bed.place, 'default', former);
    removeDrained(bed.files, bed.place, 'default', former);
    const wait = (): boolean => !publishBlock(bed.files, bed.place, 'default', former);
    expect(start(bed, 'web', { wait })).toBe('10.244.0.10');
  });

  test('gets its previous address even if it had to wait for the first block to open', () => {
    const bed = fourAddresses();
    run(bed, 'other');
    const first = run(bed, 'web');
    drainBlock(bed.files, bed.place, 'default', block);
    removeDrained(bed.files, bed.place, 'default', block);
    const wait = (): boolean => !publishBlock(bed.files, bed.place, 'default', block);
    expect(start(bed, 'web', { wait })).toBe(first);
  });
});

describe('a new container', () => {
  test("gets an address in cooldown rather than another container's previous address", () => {
    const bed = fourAddresses();
    const first = run(bed, 'web');
    bed.advanceClock(restMs);
    expect(Array.from({ length: 20 }, () => run(bed))).not.toContain(first);
  });

  test("gets an address of a new block rather than another container's previous address", () => {
    const bed = fourAddresses();
    for (const name of 'abcd') run(bed, name);
    bed.advanceClock(restMs);
    const wait = (): boolean =>
      !publishBlock(bed.files, bed.place, 'default', prefixOf('10.244.0.8/30'));
    expect(start(bed, 'e', { wait })).toBe('10.244.0.8');
  });

  test("takes other containers' previous addresses in the order that the agent lists, those of earlier boots last", () => {
    const bed = fourAddresses();
    for (const name of 'abcd') run(bed, name);
    bed.advanceClock(restMs);
    const order = {
      released: ['10.244.0.7', '10.244.0.5'],
      beforeBoot: ['10.244.0.4'],
      hasReserve: false,
    };
    bed.files.writeText(reuseOrderPath(bed.place, 'default'), formatReuseOrder(order));
    expect([...'efgh'].map((name) => start(bed, name)?.at(-1))).toEqual(['7', '5', '6', '4']);
  });
});

describe('the test allocation of `hedgerow doctor`', () => {
  function probe(bed: Testbed): void {
    const attachment = { ...podAttachment(`c${++ids}`), network: probeNetwork };
    expect(addressTexts(bed.add(attachment, { previousName: `probe${ids}` }))).toHaveLength(1);
    bed.del(attachment);
    bed.advanceClock(restMs);
  }

  test("can be repeated without causing new containers to take another container's previous address", () => {
    const bed = fourAddresses();
    const first = run(bed, 'web');
    bed.advanceClock(restMs);
    for (let count = 0; count < 4; count++) probe(bed);
    expect([start(bed), start(bed), start(bed)]).not.toContain(first);
  });

  test("may use a container's previous address, which that container still gets back afterwards", () => {
    const bed = fourAddresses();
    const before = [...'abcd'].map((name) => run(bed, name));
    bed.advanceClock(restMs);
    probe(bed);
    const wait = (): boolean =>
      !publishBlock(bed.files, bed.place, 'default', prefixOf('10.244.0.8/30'));
    expect([...'abcd'].map((name) => start(bed, name, { wait }))).toEqual(before);
  });
});
