import { ok, refuse } from '@hedgerow/core';
import { expect, it } from 'vitest';
import type { KubernetesClient } from '../client/index.ts';
import { createEventReporter } from './events.ts';

interface Stored {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly count: number;
}

const minute = 60_000;

/** Events in memory, and a reporter for Nodes of these names. */
function cluster(...names: readonly string[]) {
  const events = new Map<string, Stored>();
  const rejected = new Set<string>();
  const request = async (method: string, path: string, body: Stored) => {
    const [, selector] = decodeURIComponent(path).split('labelSelector=');
    if (selector !== undefined) {
      const [key = '', value] = selector.split('=');
      return ok({ items: [...events.values()].filter((e) => e.metadata.labels[key] === value) });
    }
    const name = method === 'POST' ? body.metadata.name : (path.split('/').at(-1) ?? '');
    if (rejected.has(name)) return refuse('kubernetes', 'invalid');
    if (events.has(name) === (method === 'POST'))
      return refuse(method === 'POST' ? 'conflict' : 'not-found', name);
    if (method !== 'GET') events.set(name, body);
    return ok(events.get(name));
  };
  const client = { namespace: 'hedgerow', request } as unknown as KubernetesClient;
  const facts = { machineId: '', isDraining: false, isOutOfService: false, isLeaving: false };
  const nodes = new Map(names.map((name) => [name, { ...facts, uid: `uid-${name}` }]));
  const start = () => {
    const report = createEventReporter(client, minute);
    return (nowMs: number, codes: Readonly<Record<string, readonly string[]>>) => {
      const alarms = Object.entries(codes).map(
        ([name, all]) => [name, all.map((code) => ({ code, message: `${code} here` }))] as const,
      );
      return report(new Map(alarms), nodes, nowMs);
    };
  };
  const shown = () => [...events.values()].map((e) => `${e.type} ${e.reason} x${e.count}`);
  return { events, rejected, start, shown };
}

it('the controller keeps one Warning Event for each Node and alarm code, refreshes it, and reports its end once', async () => {
  const { events, start, shown } = cluster('a');
  const report = start();
  for (let ms = 0; ms < 25 * minute; ms += 15_000) await report(ms, { a: ['wiped', 'wiped'] });
  expect(shown()).toEqual(['Warning HedgerowWiped x3']);
  expect(events.get('a.hedgerow-wiped')).toMatchObject({
    involvedObject: { kind: 'Node', name: 'a', uid: 'uid-a' },
    message: expect.stringMatching(/^The run directory .*wiped here \(and 1 more.*lost-run-dir/),
  });
  for (const at of [25, 26, 60]) await report(at * minute, { a: [] });
  await start()(0, { a: [] });
  expect(shown()).toEqual(['Warning HedgerowWiped x3', 'Normal HedgerowAlarmCleared x1']);
});

it('an alarm Event is not cleared while its node is silent, and a later controller can clear it', async () => {
  const { start, shown } = cluster('a');
  await start()(0, { a: ['rolled-back'] });
  const next = start();
  await next(0, {});
  expect(shown()).toEqual(['Warning HedgerowRolledBack x1']);
  await next(1, { a: [] });
  expect(shown().at(-1)).toBe('Normal HedgerowAlarmCleared x1');
});

it('a flapping alarm is written once a minute at most', async () => {
  const { start, shown } = cluster('a');
  const report = start();
  for (let at = 0; at < 180; at += 1) await report(at * 1000, { a: at % 2 ? [] : ['storage'] });
  expect(shown()).toEqual(['Warning HedgerowStorage x2', 'Normal HedgerowAlarmCleared x1']);
});

it('unknown alarm codes share one Event, and members without a Node get none', async () => {
  const { start, shown } = cluster('a');
  await start()(0, { a: ['new', '../other'], edge: ['wiped'] });
  expect(shown()).toEqual(['Warning HedgerowAlarm x1']);
});

it('spreads many alarms over several reports, and a rejected Event blocks no other', async () => {
  const names = Array.from({ length: 31 }, (_, at) => `n${at}`);
  const { events, rejected, start } = cluster(...names);
  const report = start();
  const all = Object.fromEntries(names.map((name) => [name, ['dispute']]));
  rejected.add('n0.hedgerow-dispute');
  expect(await report(0, all)).toMatchObject({ ok: false });
  await report(1, all);
  expect(events.size).toBe(20);
  await report(2, all);
  expect(events.size).toBe(30);
});
