// Callers without type checking get an error that says what an argument must be.
import { expect, it } from 'vitest';
import { parseAddress, parseCidr, parsePrefix } from './address/index.ts';
import { parseExcluded, parseRequested } from './book/index.ts';
import { checkContainerId, checkIfname, checkNetworkName } from './claims/index.ts';
import { checkPools, parsePoolSpec } from './pool/index.ts';

it.each([
  parseAddress,
  parsePrefix,
  parseCidr,
  parseRequested,
  (text: string) => parseExcluded([text]),
  parsePoolSpec,
  (name: string) => checkPools([{ name, prefix: '10.0.0.0/24', blockLength: 28, subnet: 'pool' }]),
  checkNetworkName,
  checkContainerId,
  checkIfname,
])('%s refuses a value that is not a string', (read) => {
  for (const value of [undefined, null, 5, {}, ['10.0.0.1']]) {
    const error = { message: expect.stringMatching(/` must be a string, not \w/) };
    expect(read(value as unknown as string)).toMatchObject({ ok: false, error });
  }
});
