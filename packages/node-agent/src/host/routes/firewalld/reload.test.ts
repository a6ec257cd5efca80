import { expect, test } from 'vitest';
import { FakeKernel } from '../testKernel.ts';
import { reloadFirewalld } from './reload.ts';

test('restores a runtime port after a reload whose command timed out', async () => {
  const kernel = new FakeKernel();
  let ports = '22/tcp';
  kernel.run = async (_, [first, second]) => {
    if (first === '--reload') {
      ports = '';
      return { status: 1, stdout: '', stderr: 'timed out' };
    }
    if (first === '--zone=public' && second === '--add-port=22/tcp') ports = '22/tcp';
    return { status: 0, stdout: `public (active)\n  ports: ${ports}\n`, stderr: '' };
  };
  await expect(reloadFirewalld(kernel)).rejects.toThrow('firewall-cmd --reload: timed out');
  expect(ports).toBe('22/tcp');
});
