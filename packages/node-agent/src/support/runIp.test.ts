import { expect, test, vi } from 'vitest';
import { createReadIp } from './runIp.ts';

const answer = { stdout: '[]', stderr: '', status: 0 };

test("the output of ip is cached until the host's network changes", async () => {
  const run = vi.fn(async () => answer);
  let host: string | undefined = 'eth0';
  const read = createReadIp(run, () => host);
  const ask = async (...commands: readonly string[]): Promise<number> => {
    for (const command of commands) expect(await read([command], '')).toBe(answer);
    return run.mock.calls.length;
  };
  expect(await ask('route', 'address', 'route', 'address')).toBe(2);
  host = 'eth0 eth1';
  expect(await ask('route', 'route')).toBe(3);
  // If the kernel's state is unknown, it may have changed before each call.
  host = undefined;
  expect(await ask('route', 'route')).toBe(5);
});

test('a failed ip command is not cached', async () => {
  const run = vi.fn(async () => answer).mockRejectedValueOnce(new Error('no ip'));
  const read = createReadIp(run, () => 'eth0');
  await expect(read(['route'], '')).rejects.toThrow('no ip');
  expect(await read(['route'], '')).toBe(answer);
});

test('a repeated read runs ip only once on the real, unchanged host', async () => {
  const run = vi.fn(async () => answer);
  const read = createReadIp(run);
  await read(['route'], '');
  await read(['route'], '');
  expect(run).toHaveBeenCalledTimes(1);
});
