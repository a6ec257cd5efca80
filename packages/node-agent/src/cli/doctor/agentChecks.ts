/** Checks of the agent: its service, directories, ports, peers, clocks and operators. */

import type { Status } from '../../contract/status.ts';
import { plural, timeText } from '../../support/text.ts';
import type { AgentFacts, DirectoryFacts, Facts } from './facts.ts';
import { type Finding, fine, problem, skipped, warning } from './findings.ts';

/** Less room than this and a busy node stops within hours. */
const leastBytes = 100 * 1024 * 1024;
const leastFiles = 10_000;

/** A token is good for minutes at the least, and the clock of whoever lets a node in counts. */
const mostSkewMs = 30_000;

/** Waits that another check speaks of. */
const elsewhere: ReadonlySet<string> = new Set([
  'connection',
  'route',
  'route-refused',
  'forwarding',
  'run-directory',
]);

/** Does it run, and is it well? */
export function checkAgent({ agent, run, version }: Facts): readonly Finding[] {
  const { status } = agent;
  if (status === undefined) {
    const why = agent.problem ?? 'The agent is not responding.';
    const still = ' Containers can still start while the open blocks have free addresses.';
    return [problem(run.isThere ? why + still : why)];
  }
  const troubles = [
    ...serviceFindings(status, agent),
    ...status.alarms.map(({ message }) => problem(message)),
    ...status.waiting
      .filter(({ code }) => !elsewhere.has(code))
      .map(({ message }) => warning(`waiting: ${message}`)),
  ];
  if (status.version !== version) {
    troubles.push(
      warning(
        `the agent has version ${status.version}, and this program is ${version}`,
        'restart the agent, or use a hedgerow command of the same version',
      ),
    );
  }
  const well = fine(`${status.name} is ${status.state}, up ${timeText(status.upMs)}`);
  const disabled = status.pools
    .filter((pool) => pool.disabled === true)
    .map(({ name }) =>
      warning(
        `pool ${name} is disabled, so containers get no new addresses from it`,
        `unless you are retiring it, run: hedgerow pool enable ${name}`,
      ),
    );
  return [...(troubles.length > 0 ? troubles : [well]), ...disabled];
}

/** Are they there, and only ours? */
export function checkDirectories({ config, state, run, isHalfUp }: Facts): readonly Finding[] {
  const makers = { state: 'hedgerow init or hedgerow join', run: 'the agent' };
  return [
    ...(isHalfUp ? [problem('"hedgerow up" did not finish', 'repeat "hedgerow up"')] : []),
    ...aboutDirectory('state directory', config.state, state, makers.state),
    ...aboutDirectory('run directory', config.run, run, makers.run),
  ];
}

function aboutDirectory(
  what: string,
  path: string,
  { isThere, problem: trouble, disk }: DirectoryFacts,
  maker: string,
): readonly Finding[] {
  if (trouble !== undefined) return [problem(trouble)];
  if (!isThere) return [skipped(`the ${what} ${path} does not exist yet: ${maker} will create it`)];
  const { freeBytes = leastBytes, freeFiles = leastFiles } = disk ?? {};
  if (freeBytes >= leastBytes && freeFiles >= leastFiles) return [fine(`${what} ${path}`)];
  const left = freeFiles < leastFiles ? `${freeFiles} files` : `${freeBytes >> 20} MiB`;
  const finding = freeBytes === 0 || freeFiles === 0 ? problem : warning;
  return [
    finding(`the ${what} ${path} has room for ${left} more`, 'free space on its file system'),
  ];
}

/** Is the agent's port its own? */
export function checkPorts({ ports, agent }: Facts): readonly Finding[] {
  return ports.map(({ address, answers }) => {
    if (agent.status !== undefined) {
      return answers
        ? fine(`the agent listens on ${address}`)
        : problem(
            `nothing answers on ${address}, where the agent should listen`,
            'restart the agent',
          );
    }
    if (!answers) return fine(`${address} is free for the agent`);
    const todo =
      'stop the program that uses it (ss -ltnp shows which), or choose another with --listen';
    return problem(`${address} is in use, and no agent answers in the run directory`, todo);
  });
}

/** Can the others be reached? One end is enough to connect two. */
export function checkPeers({ agent, tries }: Facts): readonly Finding[] {
  const others = agent.nodes?.filter(({ state }) => state !== 'here') ?? [];
  if (agent.status === undefined && tries.length === 0) {
    return [skipped('skipped: the addresses of other nodes are known only while the agent runs')];
  }
  if (tries.length === 0) {
    return [fine(others.length === 0 ? 'no other node is known' : 'all other nodes are connected')];
  }
  return tries.map(({ name, address, problem: why }) => {
    const who = name === '' ? address : `${name} at ${address}`;
    if (why === undefined) {
      const isMeant = agent.status === undefined;
      return isMeant
        ? fine(`${who} answers`)
        : warning(`${who} answers, but is not connected`, refusalOf(agent, name));
    }
    const todo =
      'start the agent there, or open its TCP port in the firewalls between the two hosts';
    return warning(`${who} cannot be reached: ${why}`, todo);
  });
}

/** Why the agent's last dial of the member with this name failed. */
function refusalOf({ status, nodes = [] }: Facts['agent'], name: string): string {
  const members = nodes.filter((node) => node.name === name).map(({ member }) => member);
  const failed = status?.waiting.find(
    ({ code, args }) => code === 'connection' && members.includes(String(args?.['target'])),
  );
  return failed?.message ?? 'run "hedgerow status" for the reason';
}

/** Do the clocks agree? Tokens run out by them. */
export function checkClocks({ agent }: Facts): readonly Finding[] {
  const heard = agent.nodes?.filter(({ state, told }) => state !== 'here' && told) ?? [];
  if (heard.length === 0) return [skipped('no other node has reported its time')];
  const wrong = heard.filter(({ told }) => Math.abs(told?.clockAheadMs ?? 0) > mostSkewMs);
  if (wrong.length === 0)
    return [fine(`the clock agrees with that of ${plural(heard.length, 'other node')}`)];
  const names = wrong.map(({ name, told }) => {
    const ahead = told?.clockAheadMs ?? 0;
    return `${name} is ${timeText(Math.abs(ahead))} ${ahead > 0 ? 'ahead' : 'behind'}`;
  });
  const isOurs = wrong.length > heard.length / 2;
  const todo = `set the clock ${isOurs ? 'of this host' : 'there'}, and keep it synchronized with chrony or systemd-timesyncd`;
  return [
    warning(
      `join tokens may be rejected, or accepted after they expire: ${names.join(', ')}`,
      todo,
    ),
  ];
}

/** Waiting codes under which a node opens no block. */
const blocking: ReadonlySet<string> = new Set(['start', 'quorum', 'storage', 'leaving']);

/** Findings about a running agent. Empty if containers get addresses and no member is due to be forgotten. */
function serviceFindings(status: Status, agent: AgentFacts): readonly Finding[] {
  const todo =
    status.recovery === undefined
      ? 'resolve what the agent waits for; "hedgerow status" has the details'
      : 'follow the recovery steps below';
  return [
    ...outages(status, agent).map((message) => problem(message, todo)),
    ...heldSpace(status, agent).map((message) => warning(message, todo)),
  ];
}

function outages(status: Status, { unconfirmed }: AgentFacts): readonly string[] {
  const { hasOpenBlock, waiting } = status;
  const none = 'no container can start on this node';
  if (unconfirmed === true) return [`${none}: the agent has not confirmed which blocks it owns`];
  if (hasOpenBlock === false && waiting.some(({ code }) => blocking.has(code)))
    return [`${none}: it has no open block and cannot open one`];
  return waiting
    .filter(({ code, args }) => code === 'space' && args?.free === 0)
    .map(({ pool }) => `no container can get an address of pool ${pool} on this node`);
}

function heldSpace({ recovery = [] }: Status, { nodes = [] }: AgentFacts): readonly string[] {
  const due = new Set(
    recovery.flatMap(({ action, members }) =>
      action === 'forget' || action === 'force-forget' ? members : [],
    ),
  );
  const holders = nodes.filter(({ member, owned }) => due.has(member) && owned.length > 0);
  const byPool = new Map<string, number>();
  for (const { pool, addresses } of holders.flatMap(({ owned }) => owned))
    byPool.set(pool, (byPool.get(pool) ?? 0) + addresses);
  if (byPool.size === 0) return [];
  const amounts = [...byPool].map(([pool, addresses]) => `${addresses} of pool ${pool}`);
  return [
    `addresses are held by ${plural(holders.length, 'unreachable member')}: ${amounts.join(', ')}`,
  ];
}

/** Does membership depend on one node or one key? */
export function checkOperators({ agent: { status } }: Facts): readonly Finding[] {
  const warnings = status?.membershipWarnings;
  if (warnings === undefined) return [];
  if (warnings.length > 0) return warnings.map((message) => warning(message));
  if (status?.peers.length === 0) return [];
  return [fine('membership depends on no single node or key')];
}
