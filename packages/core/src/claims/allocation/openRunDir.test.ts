import { expect, test } from 'vitest';
import type { Attachment } from '../layout/attachment.ts';
import type { Host } from '../messages/host.ts';
import { createTestbed, smallPool } from '../testbed.ts';
import type { FileStat } from '../types.ts';
import { findPlace, holdsNothing } from './openRunDir.ts';

const pod: Attachment = { network: 'pods', containerId: 'a', ifname: 'eth0' };

/** A host with one container, whose run directory `/run` has the given owner and mode. */
function hostWith(root: Partial<FileStat>, uid = 0): Host {
  const bed = createTestbed({ pools: [smallPool('10.244.0.4/30')] });
  bed.add(pod);
  const { files } = bed;
  const lstat: Host['files']['lstat'] = (path) => {
    const stat = files.lstat(path);
    return path === '/run' && typeof stat !== 'string' ? { ...stat, ...root } : stat;
  };
  return {
    files: { ...files, lstat },
    wallMs: bed.nowMs,
    uptimeSeconds: () => 0,
    uid: () => uid,
    bootId: () => 'b00701d0',
  };
}

test.each([
  ['the owner', { uid: 1234 }, 0, 'chown root /run && chmod 755 /run'],
  ['the mode', { mode: 0o777 }, 0, 'chown root /run && chmod 755 /run'],
  ['the owner (for a non-root caller)', { uid: 1234 }, 1000, 'chown 1000 /run && chmod 755 /run'],
])(
  'if %s of the run directory is wrong, the error advises a repair and warns against removal',
  (_, root, uid, advice) => {
    const place = findPlace(hostWith(root, uid), '/run');
    expect(place).toMatchObject({
      error: { code: 'unsafe-run-directory', advice: expect.stringContaining(advice) },
    });
    expect(!place.ok && place.error.advice).toContain('do not remove it');
  },
);

test('holdsNothing recognizes an attachment without claims in an unsafe run directory, but not in an unknown layout', () => {
  const host = hostWith({ mode: 0o777 });
  expect(holdsNothing(host, '/run', pod)).toBe(false);
  expect(holdsNothing(host, '/run', { ...pod, containerId: 'b' })).toBe(true);
  host.files.writeText('/run/agent.json', '{"layout":99}');
  expect(holdsNothing(host, '/run', { ...pod, containerId: 'b' })).toBe(false);
});
