/** The plan of `hedgerow up`. Each step looks at the host rather than at a log, so a repeated run completes a killed one. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { apiSocketPath, callAgent } from '../../../api/index.ts';
import type { PoolReport } from '../../../contract/pools.ts';
import { defaultSocket } from '../../../integrations/docker/places.ts';
import { textOrEmpty } from '../../../support/files.ts';
import { answers } from '../../../support/sockets.ts';
import { scriptFile, upConfigFile } from '../../config/places.ts';
import { givenToken } from '../../joining.ts';
import { waitUntilReady } from '../../readiness.ts';
import type { CommandContext } from '../types.ts';
import { cniRanges } from './cni.ts';
import { startForwarding } from './forwarding.ts';
import { memberOutcome, membershipStep, removed } from './membership.ts';
import { isUsers, writeOwn } from './ownFiles.ts';
import { checkStored, networkPools } from './pools.ts';
import { checkFree, type UsedRange } from './ranges.ts';
import { report } from './report.ts';
import { networkName, type Runtime } from './runtime.ts';
import { settingsOf, settingsText } from './settings.ts';
import { call, carryOut, exec, hasService, isInstalled, type Step } from './steps.ts';
import { survey } from './survey.ts';

/** Runs `hedgerow up`. */
export async function bringUp(context: CommandContext): Promise<Result<unknown>> {
  const { command, io } = context;
  const runtimes = await survey(context);
  if (!runtimes.ok) return runtimes;
  const missing = ['ip', 'nft', 'iptables'].filter((program) => !isInstalled(program));
  if (missing.length > 0)
    return refuse(
      'install',
      `This host lacks ${missing.join(' and ')}. On Debian, run "apt install iproute2 nftables iptables". Nothing was changed.`,
    );
  const settings = settingsOf(context);
  if (!settings.ok) return settings;
  const hasToken = command.args.length > 0 || 'tokenFile' in command.opts();
  const token = hasToken ? await givenToken(command, io) : ok(undefined);
  if (!token.ok) return token;
  const used = [...cniRanges(), ...runtimes.value.flatMap(({ ranges }) => ranges)];
  const membership = await membershipStep(context, token.value, used);
  if (!membership.ok) return membership;
  for (const { name, obstacle } of runtimes.value)
    if (obstacle) io.err(`warning: ${name} gets no network: ${obstacle}, and repeat "hedgerow up"`);
  const usable = runtimes.value.filter(({ obstacle }) => obstacle === undefined);
  const steps = [
    membership.value,
    ...settingsSteps(context, settings.value),
    agentStep(context, usable),
    ...networkSteps(context, usable, used),
  ];
  const done = await carryOut(context, steps, io.ask !== undefined);
  return done.ok && done.value ? report(context, runtimes.value, token.value) : done;
}

function settingsSteps(
  { config, io }: CommandContext,
  settings: Record<string, unknown>,
): readonly Step[] {
  const text = settingsText(settings);
  if (textOrEmpty(upConfigFile) === text || isUsers(upConfigFile)) return [];
  const values = Object.entries(settings).map(([key, value]) => `${key}: ${value}`);
  const run = async (): Promise<Result<unknown>> => {
    // The agent stops first: after a kill, the next run could not tell that it still has the old options.
    const stopped = hasService() ? await exec('systemctl', 'stop', 'hedgerow') : ok(undefined);
    if (!stopped.ok) return stopped;
    const written = writeOwn(io, { [upConfigFile]: text });
    if (!written.ok || !(await answers(apiSocketPath(config.run)))) return written;
    return refuse(
      'agent-runs',
      'The options have changed. Restart "hedgerow agent", and repeat "hedgerow up".',
    );
  };
  return [
    { text: `Write the agent's options to ${upConfigFile} (${values.join(', ') || 'none'})`, run },
  ];
}

function agentStep(context: CommandContext, runtimes: readonly Runtime[]): Step {
  const { config, command } = context;
  const start = async (): Promise<Result<unknown>> => {
    if (hasService()) return exec('systemctl', 'enable', '--now', 'hedgerow');
    const sockets = new Map([['"hedgerow agent"', apiSocketPath(config.run)]]);
    if (runtimes.some(({ name }) => name === 'Docker'))
      sockets.set('"hedgerow docker"', defaultSocket);
    const listening = await Promise.all([...sockets.values()].map(answers));
    if (listening.every(Boolean)) return ok(undefined);
    return refuse(
      'agent-down',
      `This host is a member, but has no systemd service for Hedgerow. Run ${[...sockets.keys()].join(' and ')} in the background or from your init system. Then repeat "hedgerow up" to finish.`,
    );
  };
  return {
    text: hasService()
      ? 'Start the service hedgerow, and wait until the node is ready'
      : 'Check that "hedgerow agent" runs; without systemd, you start it',
    async run() {
      const started = await start();
      if (!started.ok) return started;
      const ready = await waitUntilReady(config.run, command.opts()['timeout'], {
        unlessRemoved: true,
      });
      if (!ready.ok && ready.error.code === 'forgotten') return removed;
      if (ready.ok || !hasService()) return ready;
      return refuse(
        ready.error.code,
        `${ready.error.message} See "journalctl -u hedgerow", then repeat "hedgerow up".`,
      );
    },
  };
}

function networkSteps(
  { config, io }: CommandContext,
  runtimes: readonly Runtime[],
  used: readonly UsedRange[],
): readonly Step[] {
  const withPools = async (
    use: (all: readonly PoolReport[]) => Promise<Result<unknown>>,
  ): Promise<Result<unknown>> => {
    const pools = await callAgent(config.run, 'GET /v1/pools');
    return pools.ok ? use(pools.value) : pools;
  };
  const create = async (runtime: Runtime, all: readonly PoolReport[]): Promise<Result<unknown>> => {
    const pools = networkPools(all);
    if (!pools.ok) return pools;
    // One refusal names the networks of all runtimes.
    const usable = runtime === runtimes[0] ? checkStored(io, runtimes, all) : pools;
    const free = usable.ok ? checkFree(pools.value, used, memberOutcome) : usable;
    const node = free.ok ? await callAgent(config.run, 'GET /v1/status') : free;
    return node.ok ? runtime.create(pools.value, node.value.network) : node;
  };
  return [
    ...runtimes.map((runtime) => ({
      text: `Create the ${runtime.name} network ${networkName}, unless it exists`,
      run: () => withPools((pools) => create(runtime, pools)),
    })),
    {
      text: `Turn on forwarding, let containers through the firewall, and masquerade their outbound traffic (${scriptFile})`,
      run: () => withPools((pools) => startForwarding(io, pools)),
    },
  ];
}
