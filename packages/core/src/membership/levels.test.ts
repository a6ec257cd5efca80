import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../crypto/fakeSigner.ts';
import { signAddition, signProperties } from '../entries/clusterEntry.ts';
import { checkEntry } from '../entries/entryShape.ts';
import { signRegister } from '../entries/idsAndSignatures.ts';
import type { SignedEntry } from '../entries/types.ts';
import { poolProperties } from '../pool/table.ts';
import type { Pool, Properties } from '../pool/types.ts';
import { FeatureLevels, featureLevel, highestLevel, signLevel } from './levels.ts';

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
function levelOfEntry(entry: SignedEntry): number {
  const levels = new FeatureLevels([], fakeVerify);
  levels.add(entry);
  return levels.needed;
}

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

  it("rise to the highest level on a member's own announcement, but not on a forged one, and never above it", () => {
    const levels = new FeatureLevels([pool], fakeVerify);
    levels.add(signLevel(alder, network, 5));
    levels.add(signLevel({ member: birch.member, sign: alder.sign }, network, highestLevel));
    expect(levels.wanted).toBe(featureLevel);
    levels.add(signLevel(birch, network, highestLevel + 1));
    expect([levels.wanted, levels.needed]).toEqual([highestLevel, 0]);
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
    expect(poolProperties.filter(({ level }) => level > highestLevel)).toEqual([]);
    expect(levelOfEntry(set({ quota: 50, later: null }))).toBeGreaterThan(highestLevel);
  });
});
