/** The plan of `hedgerow down`. It stops no container and deletes no key. */
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { authorityKeyPath, type Born, livingHere, memberIn } from '../../../agent/index.ts';
import { apiSocketPath, callAgent } from '../../../api/index.ts';
import { removeRouting } from '../../../host/routes/index.ts';
import { moveState } from '../../../store/index.ts';
import { answers } from '../../../support/sockets.ts';
import { listed, plural } from '../../../support/text.ts';
import { say } from '../../answer.ts';
import { waitFor } from '../../ask.ts';
import { type Config, parseDuration } from '../../config/index.ts';
import { withDockerNames } from '../../dockerNames.ts';
import { poolsIn } from '../../doctor/gatherHost.ts';
import { removalOf, waitUntilReady } from '../../readiness.ts';
import { leave } from '../departures.ts';
import type { CommandContext } from '../types.ts';
import { isNeeded } from './cni.ts';
import { stopForwarding } from './forwarding.ts';
import { ownPaths, removeOwn } from './ownFiles.ts';
import { networkName } from './runtime.ts';
import { call, carryOut, exec, hasService, type Step } from './steps.ts';
import { survey } from './survey.ts';

/** `end` is set if it has left, or was forgotten or revoked. */
type Member = Born & { readonly end?: string | undefined };

/** Runs `hedgerow down`. */
export async function takeDown(context: CommandContext): Promise<Result<unknown>> {
  const { config, io } = context;
  const runtimes = await survey(context);
  if (!runtimes.ok) return runtimes;
  const idle = await checkIdle(config);
  const member = idle.ok ? await findMember(config) : idle;
  if (!member.ok) return member;
  const confirmed = member.value?.end ? ok(undefined) : await checkDurable(context);
  if (!confirmed.ok) return confirmed;
  for (const { name, obstacle } of runtimes.value)
    if (obstacle)
      io.err(`warning: a ${name} network may remain: ${obstacle}, and repeat "hedgerow down"`);
  const steps = [
    ...runtimes.value.flatMap(({ name, remove }) =>
      remove ? { text: `Remove the ${name} network ${networkName}`, run: remove } : [],
    ),
    ...(member.value ? await memberSteps(context, member.value) : []),
    ...(ownPaths().length > 0 ? [filesStep(context)] : []),
  ];
  if (steps.length === 0)
    return say(context, { changed: false }, () => 'This host is already down.');
  const done = await carryOut(context, steps, true);
  if (!done.ok || !done.value) return done;
  return say(
    context,
    { changed: true },
    () => 'This host is down. IP forwarding stays on until the next boot.',
  );
}

async function checkIdle({ run }: Config): Promise<Result<void>> {
  const living = livingHere({ runDir: run }).filter((name) => !name.includes('hedgerow-tunnel'));
  if (living.length === 0) return ok(undefined);
  const rows = living.map((text) => ({ text, container: /^docker\/(.+):/.exec(text)?.[1] ?? '' }));
  const names = (await withDockerNames(rows)).map(({ pod, text }) => pod ?? text);
  return refuse(
    'in-use',
    `Containers on this host still have addresses: ${listed(names)}. Remove them, and repeat "hedgerow down". "hedgerow addr ls" lists them.`,
  );
}

/** Refuses before any network is removed. If the agent does not answer now, `leave` refuses later. */
async function checkDurable({ config, command }: CommandContext): Promise<Result<void>> {
  const all = await callAgent(config.run, 'GET /v1/durable');
  const count = all.ok ? all.value.length : 0;
  if (count === 0 || command.opts()['releaseDurable'] === String(count)) return ok(undefined);
  return refuse(
    'durable',
    `This host has ${plural(count, 'durable address')}. Nothing was changed. Once their holders no longer use them, run "hedgerow down --release-durable ${count}".`,
  );
}

/** The member of this host, whether or not its agent runs. */
export async function findMember({ state, run }: Config): Promise<Result<Member | undefined>> {
  const node = await callAgent(run, 'GET /v1/status');
  if (!node.ok) return memberIn({ stateDir: state, runDir: run, ends: [] });
  return ok({ ...node.value, end: removalOf(node.value) });
}

async function memberSteps(context: CommandContext, member: Member): Promise<readonly Step[]> {
  const archive = join(context.config.state, `down-${member.member.slice(-8)}`);
  const leaving = { text: await leaveText(context), run: () => leaveCluster(context) };
  const stopping = {
    text: `Stop the agent, remove its routes, and move its state and keys to ${archive}`,
    run: () => retire(context.config, member, archive),
  };
  return member.end ? [stopping] : [leaving, stopping];
}

async function leaveText({ config, command }: CommandContext): Promise<string> {
  const count = Number(command.opts()['releaseDurable']);
  const release = count > 0 ? `, and release ${plural(count, 'durable address')}` : '';
  const members = await callAgent(config.run, 'GET /v1/members');
  const leaving = `Leave the cluster permanently${release}, after the address cooldown (30 s by default)`;
  if (!members.ok) return `${leaving}. If the stopped agent knows no other node, the cluster ends`;
  const others = members.value.filter(({ isGone }) => !isGone).length - 1;
  if (others > 0) return `${leaving}. The cluster continues with ${plural(others, 'node')}`;
  return `End the cluster, because this is its last node${release}`;
}

async function leaveCluster(context: CommandContext): Promise<Result<unknown>> {
  const { config, command } = context;
  const { timeout, releaseDurable } = command.opts<{ timeout: string; releaseDurable?: string }>();
  const isRunning = (): Promise<boolean> => answers(apiSocketPath(config.run));
  // Only a running agent knows that it is the last. Without systemd, the user stops it between two runs.
  const lastMarker = join(config.run, 'last-node');
  if (hasService()) {
    const started = await exec('systemctl', 'start', 'hedgerow');
    if (!started.ok) return started;
    await waitFor(async () => ok(await isRunning()), Boolean, parseDuration(timeout) ?? 0);
  } else if (existsSync(lastMarker) && !(await isRunning())) {
    return ok(undefined);
  }
  const tryLeave = (): Promise<Result<unknown>> =>
    call(leave, context, { yes: true, timeout, releaseDurable });
  const first = await tryLeave();
  if (first.ok || first.error.code !== 'alone') return first;
  // A node that has only just joined knows no other member either, until it is ready.
  const ready = await waitUntilReady(config.run, timeout);
  const left = ready.ok ? await tryLeave() : ready;
  if (left.ok || left.error.code !== 'alone') return left;
  writeFileSync(lastMarker, '');
  return ok(undefined);
}

/** The state moves last: until then, a repeated run finds the member and comes here again. */
async function retire(
  config: Config,
  { network }: Member,
  archive: string,
): Promise<Result<unknown>> {
  const stopped = hasService()
    ? await exec('systemctl', 'stop', 'hedgerow', 'hedgerow-docker.service')
    : ok(undefined);
  if (!stopped.ok) return stopped;
  if (await answers(apiSocketPath(config.run)))
    return refuse('agent-runs', 'Stop "hedgerow agent", and repeat "hedgerow down" to finish.');
  const idle = await checkIdle(config);
  if (!idle.ok) return idle;
  await removeRouting(network, poolsIn(config.run));
  rmSync(config.run, { recursive: true, force: true });
  mkdirSync(archive, { recursive: true, mode: 0o700 });
  const key = authorityKeyPath(config.state);
  if (existsSync(key)) renameSync(key, authorityKeyPath(archive));
  return moveState(config.state, archive);
}

function filesStep({ io }: CommandContext): Step {
  const paths = ownPaths().filter((path) => !isNeeded(path));
  return {
    text: ['Remove the firewall rules, and these files unless you edited them:', ...paths].join(
      '\n       ',
    ),
    async run() {
      const stopped = await stopForwarding();
      if (!stopped.ok) return stopped;
      removeOwn(io, paths);
      return hasService() ? exec('systemctl', 'daemon-reload') : stopped;
    },
  };
}
