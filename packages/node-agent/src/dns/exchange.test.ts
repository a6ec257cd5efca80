// The lists of members become hosts files, whatever those lists contain.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import type { NameClaim } from './claims.ts';
import { NameExchange } from './exchange.ts';
import { clearHosts, readHosts, writeHosts } from './hostsFiles.ts';
import { displayNameToDnsName, groupByName, servedRecords, truncateToLimits } from './names.ts';

const json = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const db = ['db', ['10.0.1.1']];

/** Creates the exchange of alder, whose peer birch sends this reply. A list stands for a reply with only these names. */
async function alderWith(reply: unknown, claims: readonly NameClaim[] = []) {
  const birch = { reply, questions: [] as string[] };
  const owners = new Map([
    ['10.0.0.1', 'alder'],
    ['10.0.1.1', 'birch'],
    ['fd00::1', 'birch'],
  ]);
  const exchange = new NameExchange({
    self: 'alder',
    claims: () => claims,
    copies: () => [],
    onChange: () => undefined,
    ownerOf: (address) => owners.get(address),
    async query(_member, question) {
      birch.questions.push(JSON.parse(String(question)).type);
      if (birch.reply === undefined) return 'unreachable';
      return json(Array.isArray(birch.reply) ? { names: birch.reply } : birch.reply);
    },
  });
  onTestFinished(() => exchange.stop());
  exchange.setMembers(['alder', 'birch'], () => groupByName([['stored', '10.0.1.1']]));
  await exchange.refresh('birch');
  const served = (isReachable = true): string[] => {
    const all = new Map([...exchange.byMember()].map(([member, { records }]) => [member, records]));
    return [...servedRecords(all, (member) => isReachable || member === 'alder').values()]
      .flat()
      .map(String);
  };
  return { exchange, birch, owners, served };
}

it("DNS serves a member's name only with the addresses that the member owns at present", async () => {
  const { exchange, owners, served } = await alderWith([
    ['db', ['10.0.0.1', '10.0.1.1', 'fd00::1', '10.0.2.1']],
  ]);
  expect(served()).toEqual(['db,10.0.1.1', 'db,fd00::1']);
  owners.set('10.0.2.1', 'birch').delete('10.0.1.1');
  exchange.ownershipChanged();
  expect(served()).toEqual(['db,fd00::1', 'db,10.0.2.1']);
});

it("after a name query gets no reply, a node fetches the member's names again and notifies it of its own", async () => {
  const { birch, served } = await alderWith(undefined);
  birch.reply = [db];
  await expect.poll(() => served(), { timeout: 30_000 }).toEqual(['db,10.0.1.1']);
  expect(birch.questions).toContain('changed');
}, 60_000);

it("a node ignores a member's DNS names that are not plain labels", async () => {
  const names = [
    'a\n',
    'a\n10.0.0.1 b',
    'a b',
    'a#',
    '',
    'a..b',
    '*',
    '_probe',
    'x'.repeat(64),
    'my_db.1',
  ];
  const { served } = await alderWith(names.map((name) => [name, ['10.0.1.1']]));
  expect(served()).toEqual(['my_db.1,10.0.1.1']);
});

it.each([
  ['no', undefined],
  ['a malformed', [[1, 2]]],
  ['an oversized', Array(2001).fill(db)],
])("a node keeps serving a member's stored DNS names after %s reply", async (_, reply) => {
  expect((await alderWith(reply)).served()).toEqual(['stored,10.0.1.1']);
});

it("a node fetches a member's whole name list again after a change notice, or in the periodic poll", async () => {
  const { exchange, birch, served } = await alderWith([db]);
  birch.reply = [];
  exchange.answer(json({ type: 'changed' }), 'birch');
  await expect.poll(() => served(), { timeout: 30_000 }).toEqual([]);
  birch.reply = [db];
  exchange.refreshNext();
  await expect.poll(() => served(), { timeout: 30_000 }).toEqual(['db,10.0.1.1']);
});

it('a node notifies peers only when its names change, and answers only queries about names', async () => {
  const { exchange, birch } = await alderWith([]);
  exchange.publish(groupByName([['web', '10.0.0.1']]), []);
  exchange.publish(groupByName([['web', '10.0.0.1']]), []);
  expect(birch.questions).toEqual(['names', 'changed']);
  expect(exchange.answer(json({ type: 'names' }), 'birch')).toEqual(
    json({ names: [['web', ['10.0.0.1']]], projects: [], copies: [], claims: [] }),
  );
  expect(exchange.answer(json({ type: 'totals' }), 'birch')).toBeUndefined();
});

it('DNS prefers the records of a reachable member, and drops those of a departed one', async () => {
  const { exchange, served } = await alderWith([db, ['cache', ['10.0.1.1']]]);
  exchange.publish(groupByName([['db', '10.0.0.1']]), []);
  expect(served()).toEqual(['db,10.0.0.1', 'db,10.0.1.1', 'cache,10.0.1.1']);
  expect(served(false)).toEqual(['db,10.0.0.1', 'cache,10.0.1.1']);
  exchange.setMembers(['alder'], () => new Map());
  expect(served()).toEqual(['db,10.0.0.1']);
});

it('nodes exchange Compose projects with their names', async () => {
  const projects = [{ name: 'shop', addresses: ['10.0.1.1'], stopped: ['web'] }];
  const { exchange } = await alderWith({ names: [db], projects });
  expect(exchange.byMember().get('birch')).toEqual({
    records: [['db', '10.0.1.1']],
    projects,
    replies: expect.any(Number),
  });
  exchange.publish(groupByName([['db', '10.0.1.1']]), projects);
  const answer = exchange.answer(json({ type: 'names' }), 'birch');
  expect(answer).toEqual(json({ names: [db], projects, copies: [], claims: [] }));
});

it('a node ignores a reported copy of a service whose container name is unsafe in a shell command', async () => {
  const copy = { name: 'db', project: 'shop', member: 'birch', container: 'Shop_db.1' };
  const copies = [copy, { ...copy, container: 'a; b' }, { ...copy, container: '--force' }];
  const { exchange } = await alderWith({ names: [], projects: [], copies });
  expect(exchange.byMember().get('birch')?.copies).toEqual([copy]);
});

it('a node sends name claims with their age, and the receiver processes each once', async () => {
  const goneAt = Date.now() - 600_000;
  const claim = { name: 'db', project: 'blog', members: ['cedar'], wasServed: true, goneAt };
  const sender = (await alderWith([], [claim, { ...claim, name: 'a b' }])).exchange;
  const reply = sender.answer(json({ type: 'names' }), 'birch');
  const { exchange } = await alderWith(JSON.parse(String(reply)));
  expect(exchange.takeClaims()).toEqual([{ ...claim, goneAt: expect.closeTo(goneAt, -5) }]);
  expect(exchange.takeClaims()).toEqual([]);
});

it('a name list is limited in addresses per name, in names and in bytes', () => {
  const numbers = [...Array(2100).keys()];
  expect(groupByName(numbers.map((at) => ['web', `fd00::${at}`])).get('web')).toHaveLength(12);
  expect(truncateToLimits(groupByName(numbers.map((at) => [`c${at}`, '10.0.0.1']))).size).toBe(
    2000,
  );
  const long = truncateToLimits(
    groupByName(numbers.map((at) => ['a.'.repeat(100) + at, '10.0.0.1'])),
  );
  expect(long.size).toBeGreaterThan(1000);
  expect(json([...long]).length).toBeLessThan(256 * 1024);
});

it('a Nomad group gets the DNS name group.job.namespace', () => {
  expect(displayNameToDnsName('default/store/api@global')).toBe('api.store.default');
});

it('the agent reads its hosts files back, and removes those of former members', () => {
  const run = mkdtempSync(`${tmpdir()}/names-`);
  onTestFinished(() => rmSync(run, { recursive: true }));
  writeHosts(run, new Map([['birch', [['db', '10.0.1.1']]]]));
  expect([...readHosts(run, 'birch')]).toEqual([db]);
  writeHosts(run, new Map());
  expect(readdirSync(`${run}/dns/hosts`)).toEqual(['probe']);
  clearHosts(run);
  expect(readdirSync(`${run}/dns/hosts`)).toEqual([]);
});
