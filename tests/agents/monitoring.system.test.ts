// The alert rules, the dashboard and the metrics reference match the metrics of a real agent.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const docs = fileURLToPath(new URL('../../docs/', import.meta.url));
const cleanup = createCleanup();
let node: TestNode;
let url = '';

beforeAll(async () => {
  node = await createNode(cleanup, createHome(cleanup), 'a');
  await node.init('default=10.92.0.0/24,block=28');
  const port = await freePort();
  url = `http://127.0.0.1:${port}/metrics`;
  await node.start('--http', `127.0.0.1:${port}`).untilReady();
});
afterAll(() => cleanup.run());

const scrape = async (): Promise<string> => (await fetch(url)).text();

it("the metrics count the plugin's ADDs and the addresses in use", async () => {
  const counted = 'hedgerow_add_duration_seconds_count{outcome="given"} 2';
  for (const container of ['one', 'two']) {
    expect(await node.cni('ADD', container)).toMatchObject({ ok: true });
  }
  const used = 'hedgerow_pool_addresses{pool="default",use="used"} 2';
  await until('both are counted', async () => {
    const text = await scrape();
    return text.includes(counted) && text.includes(used);
  });
});

it('the alert rules and the dashboard use only existing metrics, and the reference lists all metrics', async () => {
  const text = await scrape();
  const there = [...text.matchAll(/^# TYPE (\w+) /gm)].map(([, name]) => name);
  const named = (file: string): ReadonlySet<string> =>
    new Set(
      [...readFileSync(`${docs}${file}`, 'utf8').matchAll(/\b(?:hedgerow|process)_[a-z_]+/g)].map(
        ([name]) => name.replace(/_(bucket|count|sum)$/, ''),
      ),
    );
  for (const file of ['monitoring/alerts.yaml', 'monitoring/dashboard.json']) {
    expect(there).toEqual(expect.arrayContaining([...named(file)]));
  }
  expect([...named('reference/metrics.md')].sort()).toEqual([...there].sort());
});

describe.skipIf(requires({ binaries: ['promtool'] }))('Prometheus', () => {
  const promtool = (args: readonly string[], input = ''): string =>
    execFileSync('promtool', args, { input, encoding: 'utf8', stdio: ['pipe', 'pipe', 'pipe'] });

  it('accepts the metrics and the alert rules', async () => {
    expect(promtool(['check', 'metrics'], await scrape())).toBe('');
    expect(promtool(['check', 'rules', `${docs}monitoring/alerts.yaml`])).toContain('SUCCESS');
  });

  it.each([
    ['a pool with 5 of 100 free', 95, 5, 100, 1],
    ['a disabled pool', 95, 0, 0, 0],
    ['a free range beside many static addresses in use', 200, 10, 10, 0],
  ])(
    'fires HedgerowPoolNearlyFull only if few allocatable addresses are free: %s',
    (_, used, free, capacity, alerts) => {
      const input_series = Object.entries({
        'hedgerow_pool_addresses{pool="p",use="used"}': used,
        'hedgerow_pool_addresses{pool="p",use="free"}': free,
        'hedgerow_pool_addresses{pool="p",use="withheld"}': 1000,
        'hedgerow_pool_capacity_addresses{pool="p"}': capacity,
      }).map(([series, value]) => ({ series, values: `${value}x20` }));
      expectAlerts('HedgerowPoolNearlyFull', input_series, alerts);
    },
  );

  it.each([
    ['a full pool', 0, 1024, 1],
    ['one free range', 1, 1024, 0],
    ['a disabled pool', 0, 0, 0],
  ])('fires HedgerowNoFreeRange only for a full pool: %s', (_, free, capacity, alerts) => {
    const input_series = [
      { series: 'hedgerow_pool_ranges{pool="p",use="free"}', values: `${free}x20` },
      { series: 'hedgerow_pool_capacity_addresses{pool="p"}', values: `${capacity}x20` },
    ];
    expectAlerts('HedgerowNoFreeRange', input_series, alerts);
  });

  // One sample a minute. The rules are evaluated in minute 19.
  it.each([
    ['the first refusal', '0x15 1x5', '0x20', 1],
    ['a refusal before the first scrape', '_x15 1x5', '_x15 890x5', 1],
    ['a refusal that a restart hides', '1x20', '0x14 890x5', 1],
    ['no refusal', '_x15 0x5', '_x15 890x5', 0],
    ['an old refusal', '0 1x20', '0x20', 0],
  ])(
    'fires HedgerowNoAddress only for a recent refusal of an ADD: %s',
    (_, refusals, started, alerts) => {
      const input_series = [
        {
          series: 'hedgerow_add_duration_seconds_count{instance="a",outcome="none"}',
          values: refusals,
        },
        { series: 'process_start_time_seconds{instance="a"}', values: started },
      ];
      expectAlerts('HedgerowNoAddress', input_series, alerts);
    },
  );

  it.each([
    ['three slow syncs', '0x15 3x5', '1', 1],
    ['three slow syncs in Prometheus 3', '0x15 3x5', '1.0', 1],
    ['two slow syncs', '0x15 2x5', '1', 0],
    ['old slow syncs', '0 9x20', '1', 0],
  ])(
    'fires HedgerowSlowDisk only for at least three recent slow syncs: %s',
    (_, values, bound, alerts) => {
      const syncs = 'hedgerow_disk_sync_duration_seconds';
      const input_series = [
        { series: `${syncs}_count`, values },
        { series: `${syncs}_bucket{le="${bound}"}`, values: '0x20' },
        { series: `${syncs}_bucket{le="10"}`, values },
      ];
      expectAlerts('HedgerowSlowDisk', input_series, alerts);
    },
  );

  it.each([
    [30, 1],
    [5, 0],
  ])(
    'fires HedgerowSlowEventLoop only for long stalls (%i s a minute, alerts: %i)',
    (seconds, alerts) => {
      const series = 'hedgerow_event_loop_delay_seconds_sum';
      expectAlerts('HedgerowSlowEventLoop', [{ series, values: `0+${seconds}x20` }], alerts);
    },
  );

  function expectAlerts(name: string, input_series: readonly object[], alerts: number): void {
    const expr = `count(ALERTS{alertname="${name}"}) or vector(0)`;
    const promql_expr_test = [
      { expr, eval_time: '19m', exp_samples: [{ labels: '{}', value: alerts }] },
    ];
    const tests = [{ interval: '1m', input_series, promql_expr_test }];
    const file = `${createHome(cleanup)}/test.json`;
    writeFileSync(file, JSON.stringify({ rule_files: [`${docs}monitoring/alerts.yaml`], tests }));
    expect(promtool(['test', 'rules', file])).toContain('SUCCESS');
  }
});
