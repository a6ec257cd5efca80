// An operator who knows no remedy, and types what `hedgerow status` prints until the cluster is healthy.
// It deletes no state and stops no container, so advice that needs either fails: no fault of the run justifies it.

import type { Status } from '@hedgerow/node-agent';
import { ailments, statusOf } from './health.ts';
import { commandInError, type Knowledge, listedCommand } from './printedCommands.ts';
import { attempt, note, type Server, type Site, settle } from './site.ts';

/** A host has this long to act on a command. If it then advises the same again, the advice is circular. */
const effectMs = 30_000;

/** When each command ended, by host and command. */
type History = Map<string, number>;

/** Rejects if advice is refused or circular, or if the cluster stays unhealthy without any that applies. */
export async function followAdvice(site: Site): Promise<void> {
  const history: History = new Map();
  await settle(site, () => takeOneStep(site, history), 2_000);
  note(site, `the cluster is healthy after ${history.size} command(s)`);
}

/** Types at most one command, because it may change the advice of every host. Returns what was wrong before. */
async function takeOneStep(site: Site, history: History): Promise<readonly string[]> {
  const statuses = await Promise.all(site.servers.map(statusOf));
  const running = statuses.filter((status) => status !== undefined);
  if (new Set(running.map(({ network }) => network)).size > 1)
    throw new Error(`the advice has founded a second cluster: ${[...history.keys()]}`);
  const ill = site.servers
    .map((server, at) => ({ server, problems: ailments(statuses[at], running) }))
    .filter(({ problems }) => problems.length > 0);
  for (const { server } of ill) {
    const { code, stdout, stderr } = await server.try('hedgerow status');
    const known = knowledgeOf(site, running);
    const command = code === 0 ? listedCommand(stdout, known) : commandInError(stderr, known);
    if (command === undefined) continue;
    const place = site.servers.find(({ name }) => stdout.includes(`Run this on ${name}`));
    await typeOnce(site, place ?? server, command, history);
    break;
  }
  return ill.map(({ server, problems }) => `${server.name}: ${problems.join(', ')}`);
}

function knowledgeOf({ servers }: Site, running: readonly Status[]): Knowledge {
  return {
    running: [...servers.map(({ name }) => name), ...running.map(({ member }) => member)],
    isOnlyHost: servers.length === 1,
  };
}

async function typeOnce(
  site: Site,
  server: Server,
  command: string,
  history: History,
): Promise<void> {
  const entry = `"${command}" on ${server.name}`;
  const endedMs = history.get(entry);
  if (endedMs !== undefined) {
    if (performance.now() - endedMs < effectMs) return;
    throw new Error(`the advice leads in a circle: ${[...history.keys(), entry].join(', ')}`);
  }
  const script = await scriptFor(site, server, command);
  const { code, stdout, stderr } = await attempt(site, server, script);
  if (code !== 0) throw new Error(`the advice ${entry} was refused:\n${stdout}${stderr}`);
  history.set(entry, performance.now());
}

const printSubnet = "docker network inspect hedgerow -f '{{(index .IPAM.Config 0).Subnet}}'";

/** Fills in the words in capitals, and confirms the command if it would ask. */
async function scriptFor(site: Site, server: Server, command: string): Promise<string> {
  if (command.startsWith('hedgerow agent ')) return inPlaceOfService(command);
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
function inPlaceOfService(command: string): string {
  return `systemctl stop hedgerow; ${command} &
    until hedgerow status >/dev/null 2>&1; do kill -0 $!; sleep 1; done
    kill $!; wait; systemctl start hedgerow
    until hedgerow status >/dev/null 2>&1; do sleep 1; done`;
}

async function tokenFor(site: Site, joining: Server): Promise<string> {
  for (const server of site.servers.filter((each) => each !== joining)) {
    const { stdout } = await attempt(site, server, 'hedgerow up --json');
    const { token } = JSON.parse(stdout || '{}');
    if (token) return token;
  }
  throw new Error(`no host prints the token that ${joining.name} needs`);
}
