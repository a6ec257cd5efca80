import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/fakeSigner.ts';
import { signAddition, signProperties } from '../entries/clusterEntry.ts';
import { checkEntry } from '../entries/entryShape.ts';
import { signRegister } from '../entries/idsAndSignatures.ts';
import { poolProperties } from '../pool/table.ts';
import type { Pool, Properties } from '../pool/types.ts';
import { FeatureLevels, featureLevel, levelOfEntry, signLevel } from './levels.ts';

const network = `sha256:${'0'.repeat(64)}` as const;
const [alder, birch] = [fakeSigner('alder'), fakeSigner('birch')];
const pool: Pool = { name: 'lan', prefix: '10.0.0.0/24', blockLength: 32, subnet: 'pool' };
const set = (properties: object) =>
  signProperties(alder, {
    network,
    pool: 'lan',
    sequence: 1,
    properties: properties as Properties,
  });

describe('feature levels', () => {
  it('are the highest level that each member has itself signed', () => {
    const levels = new FeatureLevels([pool], fakeVerify);
    const forged = signLevel({ member: birch.member, sign: alder.sign }, network, 5);
    const broken = signRegister(birch, { ...forged.body, certificate: Uint8Array.of(255) });
    const genuine = [2, 1].map((level) => signLevel(alder, network, level));
    for (const entry of [...genuine, forged, broken]) {
      expect(checkEntry(entry).ok).toBe(true);
      levels.add(entry);
    }
    expect([levels.of(alder.member), levels.of(birch.member), levels.needed]).toEqual([2, 0, 0]);
  });

  it('require level 5 for a change to the pool property `isolated`, even one that unsets it', () => {
    const later = { ...pool, isolated: true } as const;
    expect(levelOfEntry(set({ quota: 50, gateway: null }))).toBe(0);
    expect(levelOfEntry(set({ isolated: null }))).toBe(5);
    expect(levelOfEntry(signAddition(alder, { network, sequence: 1, pool }))).toBe(0);
    expect(levelOfEntry(signAddition(alder, { network, sequence: 1, pool: later }))).toBe(5);
    expect(new FeatureLevels([pool, later], fakeVerify).needed).toBe(5);
    const levels = new FeatureLevels([pool], fakeVerify);
    for (const entry of [set({ isolated: true }), set({ quota: 50 })]) levels.add(entry);
    expect(levels.needed).toBe(5);
  });

  it('that known pool properties need are supported by this agent, and an unknown property needs a higher one', () => {
    expect(poolProperties.filter(({ level }) => level > featureLevel)).toEqual([]);
    expect(levelOfEntry(set({ quota: 50, later: null }))).toBeGreaterThan(featureLevel);
  });
});
