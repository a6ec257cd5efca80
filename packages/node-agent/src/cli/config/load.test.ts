import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { defaultTuning } from '@hedgerow/core/internal/cluster';
import { parseDuration } from '@hedgerow/core/internal/pool';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { saveRecordedRoutes } from './installedRoutes.ts';
import { loadConfig, parseConfigFile } from './load.ts';
import { allOptions, defaultText } from './options.ts';

let dir: string;
let file: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'hg-config-'));
  file = join(dir, 'config.yaml');
});
afterEach(() => rmSync(dir, { recursive: true }));

function message(result: ReturnType<typeof loadConfig>): string {
  return result.ok ? 'accepted' : result.error.message;
}

describe('a configuration', () => {
  test('has defaults for everything', () => {
    writeFileSync(file, '');
    const loaded = loadConfig({ flags: {}, env: {}, file });
    expect(loaded).toMatchObject({
      ok: true,
      value: {
        warnings: [],
        config: { state: '/var/lib/hedgerow', run: '/run/hedgerow', routes: 'none', tuning: {} },
      },
    });
  });

  test('`routes: installed` is host-gw, unless the pod or an earlier start has recorded vxlan', () => {
    writeFileSync(file, `routes: installed\nstate: ${dir}`);
    const load = (env = {}, flags = {}) => must(loadConfig({ flags, env, file }));
    const env = { HEDGEROW_INSTALLED_ROUTES: 'vxlan' };
    must(saveRecordedRoutes(dir, {}));
    expect(load().config.routes).toBe('host-gw');
    expect(load(env)).toMatchObject({ config: { routes: 'vxlan' }, warnings: [] });
    must(saveRecordedRoutes(dir, env));
    expect(load().config.routes).toBe('vxlan');
    expect(load(env, { routes: 'host-gw' }).config.routes).toBe('host-gw');
  });

  test('forget-after is off unless set, can be turned off again, and is at least three heartbeats', () => {
    const load = (text: string, flags = {}, env = {}) => {
      writeFileSync(file, text);
      const loaded = loadConfig({ flags, env, file });
      return loaded.ok ? loaded.value.config.forgetAfterMs : loaded.error.message;
    };
    expect(load('')).toBeUndefined();
    expect(load('forget-after: 1h')).toBe(3_600_000);
    expect(load('', {}, { HEDGEROW_FORGET_AFTER: '2h' })).toBe(7_200_000);
    expect(load('forget-after: 1h', { 'forget-after': 'off' })).toBeUndefined();
    expect(load('forget-after: 2m')).toMatch(/forget-after.* must be at least 180s/);
    expect(load('forget-after: 2m', { heartbeat: '10s' })).toBe(120_000);
    expect(load('forget-after: 0')).toMatch(/must be a duration/);
  });

  test('prefers a flag to the environment, and the environment to the file', () => {
    writeFileSync(file, 'state: /from/file\nrun: /from/file\nzone: file\nlow-free: 3\n');
    const env = { HEDGEROW_STATE: '/from/env', HEDGEROW_RUN: '/from/env', HEDGEROW_LOW_FREE: '7' };
    const loaded = loadConfig({ flags: { state: '/from/flag' }, env, file });
    expect(loaded).toMatchObject({
      ok: true,
      value: {
        config: { state: '/from/flag', run: '/from/env', zone: 'file', tuning: { lowFree: 7 } },
      },
    });
  });

  test('finds its file by HEDGEROW_CONFIG', () => {
    writeFileSync(file, 'zone: here\n');
    const loaded = loadConfig({ flags: {}, env: { HEDGEROW_CONFIG: file } });
    expect(loaded).toMatchObject({ ok: true, value: { config: { zone: 'here' } } });
  });

  test('splits lists at commas, accepts a single value as a list, and normalizes addresses', () => {
    writeFileSync(file, 'listen: /ip4/127.0.0.1/tcp/4710\n');
    const env = { HEDGEROW_NODE_ADDRESS: '192.0.2.1, 2001:DB8:0::1' };
    expect(loadConfig({ flags: {}, env, file })).toMatchObject({
      ok: true,
      value: {
        config: { listen: ['/ip4/127.0.0.1/tcp/4710'], nodeAddress: ['192.0.2.1', '2001:db8::1'] },
      },
    });
  });
});

test('configured durations become tuning values in milliseconds', () => {
  writeFileSync(file, 'rest: 2d\n');
  const env = { HEDGEROW_HEARTBEAT: '2s' };
  const loaded = loadConfig({ flags: { 'reclaim-delay': '6s' }, env, file });
  expect(loaded).toMatchObject({
    value: {
      config: { tuning: { heartbeatMs: 2000, reclaimMs: 6000, forgetRestMs: 172_800_000 } },
    },
  });
});

test('the displayed defaults match those of core and of the schema', () => {
  const told = Object.fromEntries(allOptions.map((option) => [option.key, defaultText(option)]));
  const { heartbeatMs, reclaimMs, forgetRestMs, lowFree } = defaultTuning;
  expect(
    ['heartbeat', 'reclaim-delay', 'hold-down'].map((key) => parseDuration(told[key] ?? '')),
  ).toEqual([heartbeatMs, reclaimMs, forgetRestMs]);
  expect(told).toMatchObject({
    state: '/var/lib/hedgerow',
    listen: '/ip4/0.0.0.0/tcp/4710, /ip6/::/tcp/4710',
    name: 'the host name',
    'low-free': `${lowFree}`,
    json: undefined,
    http: undefined,
  });
});

test("a new cluster's name and pools can be set in the file, and its pools in the environment", () => {
  writeFileSync(file, 'pool: default=10.0.0.0/16,block=28\ncluster: hedge\n');
  expect(loadConfig({ flags: {}, env: {}, file })).toMatchObject({
    value: {
      config: { newCluster: { pools: ['default=10.0.0.0/16,block=28'], cluster: 'hedge' } },
    },
  });
  const env = { HEDGEROW_POOL: 'a=10.0.0.0/16,block=28 b=fd00::/64' };
  expect(loadConfig({ flags: {}, env, file })).toMatchObject({
    value: { config: { newCluster: { pools: ['a=10.0.0.0/16,block=28', 'b=fd00::/64'] } } },
  });
});

describe('an unambiguous configuration value', () => {
  test.each<[string, object]>([
    ['# old line ends\rzone: a\rname:\u00a0b\r', { zone: 'a', name: 'b' }],
    ['zone: 1', { zone: '1' }],
    [
      'zone: 01\nname: 1.10\ncluster: 1e3',
      { zone: '01', name: '1.10', newCluster: { cluster: '1e3' } },
    ],
    ['low-free: "8"\nhigh-free: 1e3', { tuning: { lowFree: 8, highFree: 1000 } }],
    ['http: :4712\nui: :4711', { http: ':4712', ui: '0.0.0.0:4711' }],
    ['http: http://127.0.0.1:9470/', { http: '127.0.0.1:9470' }],
    ['http: false\nui: off\nrejoin: no', { http: undefined, ui: undefined, rejoin: undefined }],
    ['ui:\nzone: ~\npeer:', { ui: undefined, zone: '', peer: [] }],
    ['leak-collection: false\nroutes: off', { leakCollection: 'off', routes: 'none' }],
    ['leak-collection: true\njson: "yes"', { leakCollection: 'on', json: true }],
    [
      'log_level: WARNING\nnodeAddress: 192.0.2.1',
      { logLevel: 'warn', nodeAddress: ['192.0.2.1'] },
    ],
    ['listen: 0.0.0.0:4710', { listen: ['/ip4/0.0.0.0/tcp/4710'] }],
    ['listen: :4800', { listen: ['/ip4/0.0.0.0/tcp/4800', '/ip6/::/tcp/4800'] }],
    ['listen: localhost:1', { listen: ['/ip4/127.0.0.1/tcp/1'] }],
    ['advertise: 192.0.2.1\nlisten: 4800', { advertise: ['/ip4/192.0.2.1/tcp/4800'] }],
    [
      'peer: 192.0.2.1, [fd00::1]:1, birch.example:2',
      { peer: ['/ip4/192.0.2.1/tcp/4710', '/ip6/fd00::1/tcp/1', '/dns/birch.example/tcp/2'] },
    ],
    ['hold-down: 1h30m', { tuning: { forgetRestMs: 5_400_000 } }],
    ['hold-down: 1.5h\nrest: 90 min', { tuning: { forgetRestMs: 5_400_000 } }],
  ])('is accepted: %j', (text, config) => {
    writeFileSync(file, text);
    expect(loadConfig({ flags: {}, env: {}, file })).toMatchObject({ value: { config } });
  });

  test('from a flag or variable overrides the file, even under an alias or as "off"', () => {
    writeFileSync(file, 'rest: 2h\nhttp: :4712\n');
    const loaded = loadConfig({ flags: { http: 'off' }, env: { HEDGEROW_HOLD_DOWN: '1h' }, file });
    const config = { http: undefined, tuning: { forgetRestMs: 3_600_000 } };
    expect(loaded).toMatchObject({ value: { config } });
  });

  test('may have spaces inside a pool of HEDGEROW_POOL', () => {
    writeFileSync(file, '');
    const pools = ['a=10.0.0.0/16, block=28, sticky=90 min', 'b=fd00::/64'];
    const loaded = loadConfig({ flags: {}, env: { HEDGEROW_POOL: pools.join(' ') }, file });
    expect(loaded).toMatchObject({ value: { config: { newCluster: { pools } } } });
  });
});

describe('a configuration error names its source:', () => {
  const bad: readonly (readonly [
    string,
    Record<string, unknown>,
    Record<string, string>,
    RegExp,
  ])[] = [
    ['relative path', { state: 'here' }, {}, /--state: must be an absolute path.*"here"/],
    [
      'log level',
      {},
      { HEDGEROW_LOG_LEVEL: 'loud' },
      /LOG_LEVEL: must be debug, .* or silent .*"loud"/,
    ],
    ['multiaddr', { listen: ['127.0.0.300:80'] }, {}, /--listen: must be HOST:PORT or a multiaddr/],
    [
      'multiaddr host',
      { listen: ['/ip4/1.2.3/tcp/80'] },
      {},
      /--listen: must be HOST:PORT or a multiaddr/,
    ],
    [
      'port',
      { listen: ['/ip4/1.2.3.4/tcp/99999'] },
      {},
      /--listen: must be HOST:PORT or a multiaddr/,
    ],
    ['node address', {}, { HEDGEROW_NODE_ADDRESS: '10.0.0.1/24' }, /without a prefix length/],
    [
      'invalid number',
      {},
      { HEDGEROW_LOW_FREE: 'many' },
      /HEDGEROW_LOW_FREE: must be a number .*"many"/,
    ],
    [
      'high-free below low-free',
      { 'high-free': 10, 'low-free': 50 },
      {},
      /--low-free: .*below 50.*above 10/,
    ],
    ['low-free above the default high-free', { 'low-free': 500 }, {}, /--low-free: .*above 160/],
    [
      'too many reserve blocks',
      { 'reserve-blocks': 99999 },
      {},
      /--reserve-blocks: must be 256 or less/,
    ],
    ['offline blocks', {}, { HEDGEROW_OFFLINE_BLOCKS: '257' }, /_BLOCKS: must be 256 or less/],
    ['invalid duration', { heartbeat: '1y' }, {}, /--heartbeat: must be a duration/],
    ['short time', {}, { HEDGEROW_REST: '0s' }, /HEDGEROW_REST: must be .* at least 1s/],
    [
      'reclaim delay below three heartbeats',
      { 'reclaim-delay': '2m' },
      {},
      /--reclaim-delay: .*120s.*3 heartbeats of 60s/,
    ],
    [
      'short hold-down, given under its former name',
      {},
      { HEDGEROW_REST: '3s' },
      /HEDGEROW_REST: must be at least 4s: the plugin stops/,
    ],
    ['slow heartbeat', {}, { HEDGEROW_HEARTBEAT: '1h' }, /HEDGEROW_HEARTBEAT: .*3600s/],
    ['no unit', { heartbeat: '60' }, {}, /--heartbeat: must be a duration/],
    ['a port alone', { ui: '4711' }, {}, /--ui: must be HOST:PORT/],
    ['no such port', { http: ':99999' }, {}, /--http: must have a port from 0 to 65535/],
    ['no host to dial', { peer: [':4710'] }, {}, /--peer: must be HOST:PORT/],
    ['IPv6 without brackets', { peer: ['fd00::1:4710'] }, {}, /--peer: must be HOST:PORT/],
    ['short hold-down', { 'hold-down': '3s' }, {}, /--hold-down: must be at least 4s/],
    [
      'conflicting variables',
      {},
      { HEDGEROW_HOLD_DOWN: '1h', HEDGEROW_REST: '2h' },
      /HEDGEROW_REST .* conflict/,
    ],
    ['invalid boolean', {}, { HEDGEROW_JSON: 'maybe' }, /HEDGEROW_JSON: must be true or false/],
  ];
  test.each(bad)('%s', (_name, flags, env, expected) => {
    writeFileSync(file, '');
    expect(message(loadConfig({ flags, env, file }))).toMatch(expected);
  });

  test('an unknown key of the file is refused with a suggestion', () => {
    writeFileSync(file, 'log-levle: info\n');
    expect(message(loadConfig({ flags: {}, env: {}, file }))).toMatch(
      /Unknown key "log-levle" in .*Did you mean "log-level"\?/,
    );
  });

  test('an unknown key without a similar one is refused with a list of all keys', () => {
    const parsed = parseConfigFile('subnet-manager: etcd', 'x.yaml');
    expect(parsed.ok ? '' : parsed.error.message).toMatch(/Known keys: state, run/);
  });

  test('an unknown variable is only a warning, because Kubernetes sets such variables', () => {
    writeFileSync(file, '');
    const env = { HEDGEROW_SERVICE_HOST: '10.0.0.1', HEDGEROW_STAT: '/x' };
    const loaded = loadConfig({ flags: {}, env, file });
    expect(loaded.ok && loaded.value.warnings).toEqual([
      'Ignored HEDGEROW_SERVICE_HOST: no option has that name.',
      'Ignored HEDGEROW_STAT: no option has that name. Did you mean HEDGEROW_STATE?',
    ]);
  });

  test.each([
    ['not YAML', 'a: [', /is not valid YAML/],
    ['an alias that contains itself', 'peer: &a [*a]', /peer in .* has a nested list or mapping/],
    ['full of keys', 'key: 1\n'.repeat(90_000), /too many entries/],
    ['deeply nested', `peer: ${'['.repeat(900_000)}`, /too many entries/],
    ['full of blank lines', '\n'.repeat(900_000), /too many entries or lines/],
    ['one endless list', `peer: ${'a,'.repeat(9000)}`, /peer in .* is too long/],
    ['a list', '- a', /must contain "key: value" lines/],
  ])('a file that is %s', (_name, text, expected) => {
    writeFileSync(file, text);
    expect(message(loadConfig({ flags: {}, env: {}, file }))).toMatch(expected);
  });

  const huge = 'x y'.repeat(50_000);
  test.each([
    ['key', `? ${huge}\n: 1`, /Unknown key "x yx y.*\.\.\." in .* Known keys/],
    ['value', `routes: ${huge}`, /routes in .* \(got "x yx y.*\.\.\.\)/],
    ['alias', `zone: *${'x'.repeat(150_000)}`, /is not valid YAML/],
    ['value under two names', `rest: ${huge}\nhold-down: 1h`, /conflict/],
  ])('a huge %s is repeated only in part', (_name, text, expected) => {
    writeFileSync(file, text);
    const refusal = message(loadConfig({ flags: {}, env: {}, file }));
    expect(refusal.length).toBeLessThan(2000);
    expect(refusal).toMatch(expected);
  });

  test('a named file that is missing', () => {
    expect(message(loadConfig({ flags: {}, env: {}, file: join(dir, 'none.yaml') }))).toMatch(
      /Cannot read the configuration file .*ENOENT/,
    );
  });
});
