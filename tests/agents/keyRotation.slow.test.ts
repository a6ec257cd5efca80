// Rotation of the pre-shared key in a running cluster, and the return of a member that was off meanwhile.
import { must } from '@hedgerow/core';
import { joinCluster } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { applyTokenToMember } from '../../packages/node-agent/src/member/operations/members.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import {
  fastTuning,
  foundAndStart,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
beforeEach(() => {
  cleanup = createCleanup();
});
afterEach(() => cleanup.run());

it('rotating the pre-shared key invalidates the old one, and a member that was off can renew its key', async () => {
  const home = createHome(cleanup);
  const at = (name: string) => quickOptions(home, name);
  const a = await foundAndStart(cleanup, at('a'), 'default=10.9.0.0/22,block=28');
  const old = must(a.createToken());
  const b = await joinAndStart(cleanup, at('b'), old);
  const away = await joinAndStart(cleanup, at('c'), old);
  await until('a knows both by name', () => a.members().every(({ name }) => name !== ''));
  await away.stop();
  expect(b.changeKey()).toMatchObject({ error: { code: 'not-allowed' } });
  expect(a.changeKey(true)).toMatchObject({ error: { code: 'key-change' } });

  expect(must(a.changeKey()).keys).toBe(2);
  expect(a.changeKey()).toMatchObject({ error: { code: 'key-change' } });
  // The rotation cannot end while a member, here c, lacks the new key.
  const lacking = (): readonly string[] => {
    const ended = a.changeKey(true);
    return ended.ok
      ? []
      : (ended.error.message.match(/new key from (.*?), which/)?.[1]?.split(', ') ?? []);
  };
  await until('b has the new key', () => lacking().join() === 'c');
  const fresh = must(a.createToken());
  const d = await joinAndStart(cleanup, at('d'), fresh);
  expect(await joinCluster({ stateDir: at('e').stateDir, token: old })).toMatchObject({ ok: true });
  await until('d has it too', () => lacking().includes('c') && !lacking().includes('d'));

  expect(must(a.changeKey(true, true)).keys).toBe(1);
  expect(await joinCluster({ stateDir: at('f').stateDir, token: old })).toMatchObject({
    error: { code: 'wrong-key' },
  });
  // The members answer c, so its plan removes none of them, however long it has missed them.
  const stale = await start(cleanup, {
    ...at('c'),
    tuning: { ...fastTuning, heartbeatMs: 100, reclaimMs: 500 },
  });
  const plan = await until('c is told to renew its key', () => {
    const { recovery = [], upMs } = stale.status();
    return upMs > 500 && recovery[0]?.summary.includes('hedgerow key renew') === true && recovery;
  });
  expect(plan.map(({ action }) => action)).not.toContain('force-forget');
  await stale.stop();
  must(applyTokenToMember(at('c').stateDir, fresh));
  const back = await start(cleanup, at('c'));
  await until('c is back', () => back.status().peers.some(({ connected }) => connected));
  await d.stop();
  const again = await start(cleanup, at('d'));
  await until('d is back', () => again.status().peers.some(({ connected }) => connected));
});
