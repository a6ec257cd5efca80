import { layoutVersion } from '@hedgerow/core/internal/claims';
import { expect, test } from 'vitest';
import { createTestNode, envOf } from './testPort.ts';

const sound = { cniVersion: '1.0.0', name: 'pods', ipam: {} };
const blocks = ['10.244.0.4/30'] as const;

test.each([{}, { CNI_COMMAND: '' }])(
  'without a verb (%j), the plugin prints its name and versions as the reference plugins do',
  (env) => {
    const { status, answer, log } = createTestNode().call(env, 'no configuration');
    expect([status, answer]).toEqual([0, undefined]);
    expect(log).toMatch(
      /^CNI hedgerow-ipam plugin v\d+\.\d+\.\d+\nCNI protocol versions supported: 0\.3\.0, .*, 1\.1\.0\n$/,
    );
  },
);

test('ADD reports a missing cniVersion by name', () => {
  const { answer } = createTestNode(...blocks).call(envOf('ADD'), { name: 'pods' });
  expect(answer?.msg).toBe('cniVersion is missing');
});

test('VERSION echoes the version of its input and needs nothing else', () => {
  const node = createTestNode();
  const { status, answer } = node.call({ CNI_COMMAND: 'VERSION' }, { cniVersion: '0.2.0' });
  expect(status).toBe(0);
  expect(answer).toEqual({
    cniVersion: '0.2.0',
    supportedVersions: ['0.3.0', '0.3.1', '0.4.0', '1.0.0', '1.1.0'],
  });
});

test('VERSION succeeds with empty input, as with other plugins', () => {
  expect(createTestNode().call({ CNI_COMMAND: 'VERSION' }, '')).toMatchObject({ status: 0 });
});

test.each([
  ['empty', '', 6],
  ['not JSON', 'hello', 6],
  ['cut short', '{"cniVersion":', 6],
  ['a list', '[]', 6],
  ['null', 'null', 6],
  ['deeply nested', `${'['.repeat(100_000)}`, 6],
  ['10 MB', ' '.repeat(10_000_000), 6],
  ['without a version', { name: 'pods' }, 1],
  ['of an old version', { ...sound, cniVersion: '0.2.0' }, 1],
  ['of a future version', { ...sound, cniVersion: '9.9.9' }, 1],
  ['with a version that is a number', { ...sound, cniVersion: 1 }, 7],
  ['without a name', { cniVersion: '1.0.0' }, 7],
  ['with a name that is a path', { ...sound, name: '../x' }, 7],
  ['with a name that is too long', { ...sound, name: 'n'.repeat(256) }, 7],
  ['ipam is a string', { ...sound, ipam: 'x' }, 7],
  ['pools is a string', { ...sound, ipam: { pools: 'x' } }, 7],
  ['no pools', { ...sound, ipam: { pools: [] } }, 7],
  ['one pool twice', { ...sound, ipam: { pools: ['default', 'default'] } }, 7],
  ['a pool that is a path', { ...sound, ipam: { pools: ['../x'] } }, 7],
  ['an unknown pool', { ...sound, ipam: { pools: ['nope'] } }, 7],
  ['routes without dst', { ...sound, ipam: { routes: [{ gw: '10.0.0.1' }] } }, 7],
  ['routes with host bits', { ...sound, ipam: { routes: [{ dst: '10.0.0.1/8' }] } }, 7],
  ['a gateway that is no address', { ...sound, ipam: { gateway: 'x' } }, 7],
  ['a waitMs above the limit', { ...sound, ipam: { waitMs: 1e9 } }, 7],
  ['exclude is no address', { ...sound, ipam: { exclude: ['x'] } }, 7],
  ['a run directory that is relative', { ...sound, ipam: { runDir: 'run' } }, 7],
  ['a run directory with dots', { ...sound, ipam: { runDir: '/run/../etc' } }, 7],
  ['no run directory yet', { ...sound, ipam: { runDir: '/nowhere' } }, 11],
  ['requested addresses are a string', { ...sound, runtimeConfig: { ips: '10.244.0.4' } }, 7],
  ['unknown keys', { ...sound, more: 1, ipam: { more: 1 }, args: { cni: { labels: [] } } }, 0],
])('ADD validates its standard input: %s', (_, input, code) => {
  const { status, answer, log } = createTestNode(...blocks).call(envOf('ADD'), input);
  expect(answer?.code ?? 0).toBe(code);
  expect(status).toBe(code === 0 ? 0 : 1);
  if (code !== 0) {
    expect(answer).toEqual({
      cniVersion: expect.stringMatching(/^(0\.[34]|1\.[01])\.[01]$/),
      code,
      msg: expect.stringMatching(/./),
      details: expect.stringMatching(/./),
    });
    expect(log).toContain(String(answer?.msg));
  }
});

test.each([
  ['an unknown command', { CNI_COMMAND: 'MOVE' }, 4, /"MOVE" is not known/],
  ['no container id', { CNI_CONTAINERID: '' }, 4, /CNI_CONTAINERID/],
  [
    'several missing variables',
    { CNI_CONTAINERID: '', CNI_IFNAME: '' },
    4,
    /CNI_CONTAINERID, CNI_IFNAME/,
  ],
  ['no namespace', { CNI_NETNS: '' }, 4, /CNI_NETNS/],
  ['a container id with slashes', { CNI_CONTAINERID: '../../etc' }, 4, /CNI_CONTAINERID/],
  ['a container id that is too long', { CNI_CONTAINERID: 'c'.repeat(300) }, 4, /CNI_CONTAINERID/],
  [
    'a container id that is too long together with the interface',
    { CNI_CONTAINERID: 'c'.repeat(252) },
    4,
    /CNI_CONTAINERID/,
  ],
  ['an interface with a slash', { CNI_IFNAME: 'a/b' }, 4, /CNI_IFNAME/],
  ['an interface that is too long', { CNI_IFNAME: 'i'.repeat(16) }, 4, /CNI_IFNAME/],
  ['malformed CNI_ARGS', { CNI_ARGS: 'nonsense' }, 4, /CNI_ARGS/],
  ['CNI_PATH may be empty', { CNI_PATH: '' }, undefined, /^$/],
])('ADD validates its environment: %s', (_, env, code, message) => {
  const { answer } = createTestNode(...blocks).call(envOf('ADD', 'c1', env), sound);
  expect(answer?.code).toBe(code);
  expect(String(answer?.msg ?? '')).toMatch(message);
});

test('a verb that the requested CNI version lacks fails with code 1', () => {
  const input = { ...sound, cniVersion: '0.3.1', prevResult: {} };
  const { answer } = createTestNode(...blocks).call(envOf('CHECK'), input);
  expect(answer).toMatchObject({ cniVersion: '0.3.1', code: 1 });
});

test.each([
  [1, undefined],
  [layoutVersion + 1, 102],
])(
  'ADD refuses a run directory of layout %i, and DEL fails only if that layout is newer (error code: %s)',
  (layout, code) => {
    const node = createTestNode(...blocks);
    node.files.writeText('/run/hedgerow/agent.json', JSON.stringify({ layout }));
    expect(node.call(envOf('ADD'), sound).answer).toMatchObject({ code: 102 });
    expect(node.call(envOf('DEL'), sound).answer).toEqual(
      code && expect.objectContaining({ code }),
    );
  },
);

test('ADD fails with code 5 on damaged files in the run directory, and DEL still succeeds', () => {
  const node = createTestNode(...blocks);
  node.files.writeText(`${node.place.boot}/pools/default/pool.json`, `{"layout":${layoutVersion}}`);
  expect(node.call(envOf('ADD'), sound).answer?.code).toBe(5);
  node.files.writeText('/run/hedgerow/agent.json', 'x');
  expect(node.call(envOf('ADD'), sound).answer?.code).toBe(5);
  expect(node.call(envOf('DEL'), sound).status).toBe(0);
});

test("with a damaged agent.json, ADD works only while the agent's heartbeat is recent", () => {
  const node = createTestNode(...blocks);
  const texts = ['', 'x', '{"layout":', '[]', JSON.stringify({ reasons: 'x'.repeat(100_000) })];
  for (const [at, text] of texts.entries()) {
    node.files.writeText('/run/hedgerow/agent.json', text);
    expect(
      node.call(envOf('ADD', `c${at}`), { ...sound, ipam: { pools: ['default'], waitMs: 0 } }),
    ).toMatchObject(at < 4 ? { status: 0 } : { answer: { code: 11, msg: /no free/ } });
  }
  node.clock.passedMs += 13 * 3_600_000;
  for (const text of texts) {
    node.files.writeText('/run/hedgerow/agent.json', text);
    expect(node.call(envOf('ADD', 'late'), sound).answer).toMatchObject({
      code: 11,
      msg: expect.stringContaining('has sent no heartbeat'),
    });
  }
  node.files.unlink(`${node.place.boot}/heartbeat`);
  expect(node.call(envOf('ADD', 'late'), sound).answer?.code).toBe(5);
});

test('ADD lists the known pools for an unknown one, or asks for a retry if the agent has never been ready', () => {
  const node = createTestNode(...blocks);
  const input = { ...sound, ipam: { pools: ['nope'] } };
  expect(node.call(envOf('ADD'), input).answer?.details).toContain('classic, default, lan, six');
  node.writeAgent({ wasReady: false, ready: false, reasons: ['waiting for a first peer'] });
  expect(node.call(envOf('ADD'), input).answer).toMatchObject({
    code: 11,
    details: 'waiting for a first peer',
  });
});
