import { must, ok, refuse } from '@hedgerow/core';
import { describe, expect, it } from 'vitest';
import type { MachineIds } from '../../contract/agent.ts';
import { type LastStart, missingIdWarning, type Notes, recordStart } from './start.ts';

/** Notes in memory. */
function notesIn(kept: Map<string, string>): Notes {
  return {
    note: (name) => ok(kept.get(name)),
    putNotes: (notes) => {
      for (const [name, value] of Object.entries(notes)) kept.set(name, String(value));
      return ok(undefined);
    },
  };
}

const here: MachineIds = { machine: 'a1', generation: 'g1' };

/** One life of a store: each call is a start. */
function store(): (
  registered: string,
  next: string,
  machine?: MachineIds,
  adopt?: boolean,
) => LastStart {
  const notes = notesIn(new Map());
  return (registeredNonce, next, machine = here, adopt = false) =>
    must(recordStart(notes, { registeredNonce, next, machine, adopt }));
}

describe('the stored boot nonces', () => {
  it('include every earlier start, whether or not its nonce reached the register', () => {
    const start = store();
    expect(start('', 'n1').nonces).toEqual(['']);
    expect(start('', 'n2').nonces).toEqual(['', 'n1']);
    expect(start('', 'n3').nonces).toEqual(['', 'n1', 'n2']);
    expect(start('n2', 'n4').nonces).toEqual(['n2', 'n1', 'n3']);
    expect(start('n4', 'n5').nonces).toEqual(['n4', 'n1', 'n2', 'n3']);
  });

  it('of a rolled-back store omit the starts after its snapshot', () => {
    const kept = new Map<string, string>();
    const notes = notesIn(kept);
    const at = (registeredNonce: string, next: string): readonly string[] =>
      must(recordStart(notes, { registeredNonce, next, machine: here, adopt: false })).nonces;
    at('', 'n1');
    const snapshot = new Map(kept);
    at('n1', 'n2');
    at('n2', 'n3');
    const restored = notesIn(snapshot);
    const { nonces } = must(
      recordStart(restored, { registeredNonce: 'n1', next: 'n4', machine: here, adopt: false }),
    );
    expect(nonces).toEqual(['n1']);
  });

  it('are bounded in number when starts keep failing', () => {
    const start = store();
    for (let i = 0; i < 1200; i++) start('', `n${i}`);
    const { nonces } = start('', 'last');
    expect(nonces.length).toBe(1001);
    expect(nonces.at(-1)).toBe('n1199');
  });
});

describe('clone detection', () => {
  it("suspects nothing while the machine's ids are unchanged or unknown", () => {
    const start = store();
    expect(start('', 'n1')).not.toHaveProperty('suspicion');
    expect(start('n1', 'n2')).not.toHaveProperty('suspicion');
    expect(start('n2', 'n3', {})).not.toHaveProperty('suspicion');
    expect(start('n3', 'n4')).not.toHaveProperty('suspicion');
  });

  it('suspects a changed machine id at each start, until an operator adopts the node', () => {
    const start = store();
    start('', 'n1', { machine: 'a1' });
    const moved = { machine: 'b2', generation: 'g1' };
    const { suspicion } = start('n1', 'n2', moved);
    expect(suspicion).toBe('the machine id was a1 and is b2');
    expect(start('n2', 'n3', moved).suspicion).toBe(suspicion);
    expect(start('n3', 'n4', moved, true)).not.toHaveProperty('suspicion');
    expect(start('n4', 'n5', moved)).not.toHaveProperty('suspicion');
    expect(start('n5', 'n6', here).suspicion).toBe('the machine id was b2 and is a1');
  });

  it('suspects a changed VM generation id, as after a restored snapshot', () => {
    const start = store();
    start('', 'n1');
    const { suspicion } = start('n1', 'n2', { ...here, generation: 'g2' });
    expect(suspicion).toBe('the vm generation id was g1 and is g2');
    expect(start('n2', 'n3', { machine: 'c3', generation: 'g2' }).suspicion).toMatch(
      /machine id was a1 and is c3, and the vm generation id was g1/,
    );
  });
});

it('a start fails if its boot nonce cannot be stored', () => {
  const full: Notes = {
    note: () => ok(undefined),
    putNotes: () => refuse('storage-full', 'no room'),
  };
  const refused = recordStart(full, {
    registeredNonce: '',
    next: 'n',
    machine: here,
    adopt: false,
  });
  expect(refused).toMatchObject({ ok: false, error: { code: 'storage-full' } });
});

it('a missing machine id is reported if an earlier start had one, or offline blocks depend on it', () => {
  const [fresh, used] = [notesIn(new Map()), notesIn(new Map([['machine id', 'a1']]))];
  expect(missingIdWarning(used, {})).toContain('a1');
  expect(missingIdWarning(fresh, {}, 2)).toContain('offline blocks');
  expect(missingIdWarning(fresh, {})).toBeUndefined();
  expect(missingIdWarning(used, here, 2)).toBeUndefined();
});
