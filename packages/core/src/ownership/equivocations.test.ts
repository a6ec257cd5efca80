// The contenders of a dispute are the members that still own space from the record that was granted twice.
import { describe, expect, test } from 'vitest';
import { recordId } from '../entries/index.ts';
import type { RecordBody } from '../entries/types.ts';
import { signedBy, successorRecord, upperHalf, viewOf, wholePool } from './testRecords.ts';
import type { OwnershipView } from './types.ts';

const fay = successorRecord([wholePool], '10.0.0.0/18', 'fay');
const gus = successorRecord([wholePool], '10.0.0.0/18', 'gus');

/** Ann gave the upper half to bob, and a part of the lower one to fay and to gus. */
function disputed(...more: readonly (readonly [string, RecordBody])[]): OwnershipView {
  const view = viewOf(wholePool);
  for (const record of [signedBy('ann', upperHalf), signedBy('ann', fay), signedBy('ann', gus)])
    view.add(record);
  for (const [writer, body] of more) view.add(signedBy(writer, body));
  return view;
}

function owners(view: OwnershipView, ...distrusted: readonly string[]): readonly string[] {
  const found = view.contenders(new Set(distrusted));
  return found.map(({ owner, byDistrusted }) => `${owner} ${byDistrusted}`).sort();
}

test('a party to a dispute is reported with its record, pool, prefix and kind of transfer', () => {
  const view = disputed();
  expect(view.contenders(new Set(['ann']))).toContainEqual({
    record: recordId(upperHalf),
    pool: 'default',
    prefix: '10.0.128.0/17',
    owner: 'bob',
    kind: 'grant',
    byDistrusted: 1,
  });
});

describe('a party to a dispute', () => {
  const given = successorRecord([upperHalf], '10.0.128.0/17', 'dan');
  const part = successorRecord([upperHalf], '10.0.128.0/18', 'cid');

  test("is any recipient of the equivocating donor's space that has not granted all of it onward", () => {
    expect(owners(disputed())).toEqual(['bob 0', 'fay 0', 'gus 0']);
    expect(owners(disputed(['bob', given]))).toEqual(['dan 0', 'fay 0', 'gus 0']);
  });

  test('remains one if another member forges a grant of its space', () => {
    expect(owners(disputed(['eve', given]))).toEqual(['bob 0', 'fay 0', 'gus 0']);
  });

  test('remains one if a resolution voids its onward grant, whose recipient is not a party', () => {
    const view = disputed(['bob', given], ['bob', part]);
    view.uphold([recordId(part)]);
    expect(owners(view)).toEqual(['bob 0', 'cid 0', 'fay 0', 'gus 0']);
  });

  test('is reported with the highest number of distrusted donors on any path to its space', () => {
    const lent = successorRecord([upperHalf], '10.0.128.0/18', 'eve');
    const back = successorRecord([lent], '10.0.128.0/18', 'bob');
    const joined = successorRecord([upperHalf, back], '10.0.128.0/17', 'dan');
    const view = disputed(['bob', lent], ['eve', back], ['bob', joined]);
    expect(owners(view, 'eve')).toEqual(['dan 1', 'fay 0', 'gus 0']);
  });
});
