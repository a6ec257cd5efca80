import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sha256Hex, toHex, utf8 } from '../crypto/index.ts';
import { emptyTrie, trieAdd, trieEntries, trieGet, trieHash, trieSliceHash } from './trie.ts';

/** Ids, some with long common prefixes. */
const ids = fc
  .uniqueArray(fc.record({ stem: fc.nat(3), shared: fc.nat(62), tail: fc.nat(40) }), {
    selector: ({ stem, shared, tail }) => idOf(stem, shared, tail),
    maxLength: 60,
  })
  .map((list) => list.map(({ stem, shared, tail }) => idOf(stem, shared, tail)));

function idOf(stem: number, shared: number, tail: number): string {
  return sha256Hex(utf8(`${stem}`)).slice(0, shared) + sha256Hex(utf8(`${tail}`)).slice(shared);
}

interface Named {
  readonly id: string;
  readonly value?: string;
}

const named = (id: string): Named => ({ id, value: `value of ${id}` });

function trieOf(list: readonly string[]) {
  return list.reduce((trie, id) => trieAdd(trie, named(id)), emptyTrie<Named>());
}

test('a trie holds exactly the added entries, in order of their ids', async () => {
  await fc.assert(
    fc.property(ids, (list) => {
      const trie = trieOf(list);
      const sorted = [...list].sort();
      expect([...trieEntries(trie)]).toEqual(sorted.map(named));
      for (const id of list) expect(trieGet(trie, id)).toEqual(named(id));
      for (const other of ['', 'zz', '{}', '0'.repeat(64), `${list[0]}0`]) {
        expect(trieGet(trie, other)).toBeUndefined();
      }
    }),
  );
});

test('the hash of a trie does not depend on the order of insertion, or on earlier hash queries', async () => {
  await fc.assert(
    fc.property(ids, fc.nat(59), (list, at) => {
      const other = [...list].reverse();
      let grown = emptyTrie<Named>();
      other.forEach((id, index) => {
        grown = trieAdd(grown, { id });
        if (index === at) trieHash(grown);
      });
      expect(trieHash(grown)).toEqual(trieHash(trieOf(list)));
    }),
  );
});

test('a trie lists the ids with a given prefix, and their hash depends on no other id', async () => {
  await fc.assert(
    fc.property(ids, ids, fc.integer({ min: 1, max: 63 }), (one, other, digits) => {
      const [a, b] = [trieOf(one), trieOf(other)];
      const prefixes = new Set(
        [...one, ...other, 'f0'.repeat(32)].map((id) => id.slice(0, digits)),
      );
      for (const prefix of prefixes) {
        const [inOne, inOther] = [one, other].map((list) =>
          list.filter((id) => id.startsWith(prefix)).sort(),
        );
        expect(Array.from(trieEntries(a, prefix), ({ id }) => id)).toEqual(inOne);
        const equal = JSON.stringify(inOne) === JSON.stringify(inOther);
        expect(trieSliceHash(a, prefix) === trieSliceHash(b, prefix)).toBe(equal);
      }
    }),
  );
});

test('every addition changes the hash, and leaves the previous trie unchanged', async () => {
  await fc.assert(
    fc.property(ids, (list) => {
      const seen = new Set<string>();
      let trie = emptyTrie<Named>();
      for (const id of list) {
        const before = toHex(trieHash(trie));
        seen.add(before);
        const next = trieAdd(trie, { id });
        expect(trieGet(trie, id)).toBeUndefined();
        expect(toHex(trieHash({ ...trie, hash: undefined }))).toBe(before);
        trie = next;
      }
      seen.add(toHex(trieHash(trie)));
      expect(seen.size).toBe(list.length + 1);
    }),
  );
});

test('a trie throws on a duplicate or malformed id', () => {
  const id = 'a'.repeat(64);
  expect(() => trieAdd(trieAdd(emptyTrie(), { id }), { id })).toThrow('in the trie already');
  expect(() => trieHash(trieAdd(emptyTrie(), { id: 'abc' }))).toThrow('not an entry id');
});
