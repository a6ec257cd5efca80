import { describe, expect, it } from 'vitest';
import { findUnmetNeed, type Machine, requires } from './requires.ts';

const bare: Machine = {
  isRoot: false,
  has: () => false,
  canMakeNetns: () => false,
};
const full: Machine = {
  isRoot: true,
  has: () => true,
  canMakeNetns: () => true,
};

describe('missing()', () => {
  it("returns nothing if the machine meets all of a test's requirements", () => {
    expect(findUnmetNeed({ root: true, binaries: ['ip'], netns: true }, full)).toBeUndefined();
    expect(findUnmetNeed({}, bare)).toBeUndefined();
  });

  it('names what is missing and the package that has it', () => {
    expect(findUnmetNeed({ root: true }, bare)).toBe('needs root');
    expect(findUnmetNeed({ binaries: ['nft'] }, bare)).toBe('needs nft (Debian: nftables)');
    expect(findUnmetNeed({ binaries: ['/usr/lib/cni/ptp'] }, bare)).toContain(
      'containernetworking-plugins',
    );
    expect(findUnmetNeed({ netns: true }, bare)).toContain('network namespaces');
  });
});

describe('requires()', () => {
  it('finds programs by name and by path', () => {
    expect(requires({ binaries: ['sh', '/bin/sh'] })).toBeUndefined();
  });

  it('throws in CI instead of skipping a test', () => {
    const before = process.env['TESTS_MAY_NOT_SKIP'];
    process.env['TESTS_MAY_NOT_SKIP'] = '1';
    try {
      expect(() => requires({ binaries: ['no-such-program'] })).toThrow('needs no-such-program');
      expect(() => requires({ binaries: ['micromamba'] }, bare)).toThrow('needs micromamba');
      expect(() => requires({ netns: true }, bare)).toThrow('needs network namespaces');
    } finally {
      if (before === undefined) delete process.env['TESTS_MAY_NOT_SKIP'];
      else process.env['TESTS_MAY_NOT_SKIP'] = before;
    }
  });
});
