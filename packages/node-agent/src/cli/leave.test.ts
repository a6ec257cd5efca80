import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Diagnostic, refusal, waiting } from '@hedgerow/core/internal/diagnostics';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { AgentHandle } from '../api/index.ts';
import { type ApiServer, startApi } from '../api/server.ts';
import type { AddressReport } from '../contract/addresses.ts';
import type { LeaveReport } from '../contract/departures.ts';
import type { NodeReport, Status } from '../contract/status.ts';
import { tunnelNetwork } from '../support/holderNames.ts';
import { type CommandOutput, envIn, runCommand } from './testCli.ts';

let base: string;
let server: ApiServer | undefined;
let addresses: readonly Partial<AddressReport>[];
beforeEach(() => {
  addresses = [{ network: tunnelNetwork }, { network: 'pods' }];
  base = mkdtempSync(join(tmpdir(), 'hg-leave-'));
  mkdirSync(join(base, 'run'));
  writeFileSync(join(base, 'config.yaml'), '');
});
afterEach(async () => {
  await server?.close();
  server = undefined;
  rmSync(base, { recursive: true, force: true });
});

/** Serves an agent that gives these reports in order, and then repeats the last. `first` is its answer to the leave request. */
async function serve(reports: readonly LeaveReport[], first?: Result<LeaveReport>): Promise<void> {
  let at = 0;
  const leaving = (): LeaveReport => {
    const report = reports[Math.min(at++, reports.length - 1)] as LeaveReport;
    // An agent ends a moment after its node has left.
    if (report.state === 'left') setTimeout(() => server?.close(), 20);
    return report;
  };
  const agent: Partial<AgentHandle> = {
    leave: () => first ?? ok(leaving()),
    leaving,
    listAddresses: async () => addresses as AddressReport[],
  };
  const started = await startApi(join(base, 'run'), agent as AgentHandle);
  if (!started.ok) throw new Error(started.error.message);
  server = started.value;
}

function hedgerow(args: string): Promise<CommandOutput> {
  return runCommand(args.split(' '), envIn(base));
}

describe('leave', () => {
  const leaving = (one: Diagnostic): LeaveReport => ({ state: 'leaving', waiting: [one] });
  const handover = waiting('leaving', 'handover', {});
  const left: LeaveReport = { state: 'left', waiting: [] };

  test('prints each reason for waiting once, and ends when the node has left', async () => {
    const pods = waiting('leaving', 'containers', { blocks: 2 });
    const fewer = waiting('leaving', 'containers', { blocks: 1 });
    await serve([...[pods, pods, fewer, handover].map(leaving), left]);
    const ran = await hedgerow('leave');
    expect(ran.err.split('\n')).toEqual([
      `waiting: ${pods.message}`,
      `waiting: ${handover.message}`,
    ]);
    expect(ran).toMatchObject({ code: 0, out: expect.stringMatching(/has left.* has stopped/) });
    expect(existsSync(join(base, 'run', 'api.sock'))).toBe(false);
  });

  const grant = (isConnected: boolean): Diagnostic =>
    waiting('acknowledgement', 'several', { member: 'birch', count: 9, isConnected });

  test('mentions neither grants nor containers if only the cooldown remains', async () => {
    addresses = [{ network: tunnelNetwork }, { network: 'vpn', durable: true }];
    const blocks = waiting('leaving', 'containers', { blocks: 1 });
    await serve([...[blocks, blocks, grant(true)].map(leaving), left]);
    expect(await hedgerow('leave')).toMatchObject({
      code: 0,
      err: 'waiting: this host is leaving once the cooldown of any released addresses ends',
    });
  });

  test('reports a grant once its recipient has disconnected', async () => {
    await serve([...[true, true, false].map(grant).map(leaving), left]);
    expect((await hedgerow('leave')).err).toBe(`waiting: ${grant(false).message}`);
  });

  test('reports a grant to a connected member at the timeout', async () => {
    await serve([leaving(grant(true))]);
    expect((await hedgerow('leave --timeout 0s')).err).toContain(grant(true).message);
  });

  test('fails with the reason if the node is forgotten meanwhile', async () => {
    const message = 'This node was forgotten: 3 addresses are still in use here';
    await serve([leaving(handover), { state: 'quarantined', waiting: [], message }]);
    const ran = await hedgerow('leave');
    expect(ran).toMatchObject({ code: 1, out: '', err: expect.stringContaining(message) });
  });

  test("reports a timeout, and the agent's refusal to start leaving", async () => {
    await serve([leaving(handover)]);
    const late = await hedgerow('leave --timeout 0s');
    expect(late).toMatchObject({
      code: 1,
      err: `waiting: ${handover.message}\nhedgerow: ${refusal('timeout', 'leave', { timeout: '0s' }).error.message}`,
    });
    await server?.close();
    await serve([], refuse('alone', 'No other member is there.'));
    expect(await hedgerow('leave')).toMatchObject({
      code: 1,
      err: 'hedgerow: No other member is there.',
    });
  });
});

describe.each([
  ['leave', 'alder'],
  ['leave birch', 'birch'],
])('%s', (args, name) => {
  /** Whether the agent was told, and what was printed. */
  async function leave(used: number, typed?: string, more = ''): Promise<[boolean, string]> {
    let isTold = false;
    const tell = () => {
      isTold = true;
      return refuse('alone', 'told');
    };
    const told = { pools: [{ used }] };
    const nodes = ['alder', 'birch'].map((each) => ({ member: each, name: each, told }));
    const agent = {
      status: () => ({ member: 'alder', state: 'ready', peers: [{}] }) as unknown as Status,
      nodes: async () => nodes as unknown as NodeReport[],
      aboutForget: () => ok({ member: 'birch' }),
      listAddresses: async () => addresses,
      leave: tell,
      orderLeave: tell,
    };
    const started = await startApi(join(base, 'run'), agent as unknown as AgentHandle);
    if (started.ok) server = started.value;
    const ran = await runCommand(
      `${args}${more}`.split(' '),
      envIn(base),
      typed === undefined ? {} : { typed },
    );
    await server?.close();
    return [isTold, ran.err];
  }

  test('asks for confirmation on a terminal while containers run', async () => {
    expect(await leave(2, 'no')).toEqual([
      false,
      expect.stringContaining(`${name} use 2 addresses`),
    ]);
    expect(await leave(2, name)).toEqual([true, expect.stringContaining(`Type ${name}`)]);
  });

  test("ignores this node's tunnel address in the count of used addresses only if this node leaves", async () => {
    addresses = [{ network: tunnelNetwork }];
    const [isTold] = await leave(1, 'no');
    expect(isTold).toBe(name === 'alder');
  });

  test('needs no confirmation in a script, with --yes, or without containers', async () => {
    for (const ran of [await leave(2), await leave(2, 'no', ' --yes'), await leave(0, 'no')])
      expect(ran).toEqual([true, 'hedgerow: told']);
  });
});
