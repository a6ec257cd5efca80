import { expect, it } from 'vitest';
import { objectToUnlisted } from './unmovableVms.ts';

const running = [{ address: '10.78.1.2', host: 'alder' }];
const listed = (prefix: string) => ({
  addresses: [{ pool: 'plain', prefix, network: 'lan', ifname: 'net1', node: 'alder' }],
});

it("refuses a VM's pod until the lookup has the address with which the VM runs", () => {
  expect(objectToUnlisted({ addresses: [] }, running).refusal?.message).toContain('10.78.1.2');
  expect(objectToUnlisted(listed('10.78.1.20/32'), running).refusal?.message).toContain('alder');
  expect(objectToUnlisted(listed('10.78.1.2/32'), running)).toEqual({});
});
