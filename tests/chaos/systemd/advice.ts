// An operator who knows no remedy, and types what `hedgerow status` prints until the cluster is healthy.
// It deletes no state and stops no container, so advice that needs either fails: no fault of the run justifies it.

import type { Status } from '@hedgerow/node-agent';
import { healthProblems, statusOf } from './health.ts';
import { commandInError, listedCommand, type OperatorKnowledge } from './printedCommands.ts';
import { logEvent, type Server, type Site, tryCommand, untilNoProblems } from './site.ts';

/** A host has this long to act on a command. If it then advises the same again, the advice is circular. */
const adviceEffectTimeoutMs = 30_000;

/** When each command ended, by host and command. */
type History = Map<string, number>;

/** Rejects if advice is refused or circular, or if the cluster stays unhealthy without any that applies. */
export async function followAdvice(site: Site): Promise<void> {
  const history: History = new Map();
  await untilNoProblems(site, () => takeOneStep(site, history), 2_000);
  logEvent(site, `the cluster is healthy after ${history.size} command(s)`);
}

/** Types at most one command, because it may change the advice of every host. Returns what was wrong before. */
async function takeOneStep(site: Site, history: History): Promise<readonly string[]> {
  const statuses = await Promise.all(site.servers.map(statusOf));
  const running = statuses.filter((status) => status !== undefined);
  if (new Set(running.map(({ network }) => network)).size > 1)
    throw new Error(`the advice has founded a second cluster: ${[...history.keys()]}`);
  const unhealthy = site.servers
    .map((server, at) => ({ server, problems: healthProblems(statuses[at], running) }))
    .filter(({ problems }) => problems.length > 0);
  for (const { server } of unhealthy) {
    const { code, stdout, stderr } = await server.try('hedgerow status');
    const knowledge = operatorKnowledge(site, running);
    const command =
      code === 0 ? listedCommand(stdout, knowledge) : commandInError(stderr, knowledge);
    if (command === undefined) continue;
    const targetServer = site.servers.find(({ name }) => stdout.includes(`Run this on ${name}`));
    await runAdviceOnce(site, targetServer ?? server, command, history);
    break;
  }
  return unhealthy.map(({ server, problems }) => `${server.name}: ${problems.join(', ')}`);
}

function operatorKnowledge({ servers }: Site, running: readonly Status[]): OperatorKnowledge {
  return {
    running: [...servers.map(({ name }) => name), ...running.map(({ member }) => member)],
    isOnlyHost: servers.length === 1,
  };
}

async function runAdviceOnce(
  site: Site,
  server: Server,
  command: string,
  history: History,
): Promise<void> {
  const entry = `"${command}" on ${server.name}`;
  const endedMs = history.get(entry);
  if (endedMs !== undefined) {
    if (performance.now() - endedMs < adviceEffectTimeoutMs) return;
    throw new Error(`the advice leads in a circle: ${[...history.keys(), entry].join(', ')}`);
  }
  const script = await scriptFor(site, server, command);
  const { code, stdout, stderr } = await tryCommand(site, server, script);
  if (code !== 0) throw new Error(`the advice ${entry} was refused:\n${stdout}${stderr}`);
  history.set(entry, performance.now());
}

const printSubnet = "docker network inspect hedgerow -f '{{(index .IPAM.Config 0).Subnet}}'";

/** Fills in the words in capitals, and confirms the command if it would ask. */
async function scriptFor(site: Site, server: Server, command: string): Promise<string> {
  if (command.startsWith('hedgerow agent ')) return manualStartScript(command);
  let line = command.replace('CIDR', `$(${printSubnet})`);
  if (line.includes('FILE')) {
    await server.sh(`umask 077; echo ${site.authorityKey} | base64 -d >authority.key`);
    line = line.replace('FILE', 'authority.key');
  }
  if (line.includes('TOKEN')) line = line.replace('TOKEN', await tokenFor(site, server));
  const help = await server.sh(`${command.split(' && ').at(-1)} --help`);
  return help.includes('--yes') ? `${line} --yes` : line;
}

/** Starts the agent once by hand, and then returns to the service. */
function manualStartScript(command: string): string {
  return `systemctl stop hedgerow; ${command} &
    until hedgerow status >/dev/null 2>&1; do kill -0 $!; sleep 1; done
    kill $!; wait; systemctl start hedgerow
    until hedgerow status >/dev/null 2>&1; do sleep 1; done`;
}

async function tokenFor(site: Site, joining: Server): Promise<string> {
  for (const server of site.servers.filter((each) => each !== joining)) {
    const { stdout } = await tryCommand(site, server, 'hedgerow up --json');
    const { token } = JSON.parse(stdout || '{}');
    if (token) return token;
  }
  throw new Error(`no host prints the token that ${joining.name} needs`);
}
