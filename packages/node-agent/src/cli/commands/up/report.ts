/** The end of `hedgerow up`: the findings of `doctor`, what is still to do, and the next commands. */

import { existsSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { authorityKeyPath } from '../../../agent/index.ts';
import { callAgent } from '../../../api/index.ts';
import type { MemberReport } from '../../../contract/members.ts';
import type { Status } from '../../../contract/status.ts';
import { modeOfUp, routeModeOf, scriptFile, scriptState } from '../../../host/routes/index.ts';
import { decodeToken } from '../../../identity/token/index.ts';
import { nameOrId, plural } from '../../../support/text.ts';
import { alreadySaid, say } from '../../answer.ts';
import { waitFor } from '../../ask.ts';
import type { Diagnosis } from '../../doctor/diagnose.ts';
import { diagnose, doctorText, gatherFacts } from '../../doctor/index.ts';
import { binDirs, confDirs } from '../doctor.ts';
import type { CommandContext } from '../types.ts';
import type { UpFacts } from './facts.ts';
import { networkPools } from './pools.ts';

/** Ownership is replicated from this many members up. They all become operators. */
const safeSize = 3;

const fewOperators = `The cluster has fewer than ${safeSize} operators, and only the first host's line adds one. Without it, admit a member ("hedgerow token create") and promote it: hedgerow token create --role operator --for MEMBER_ID --authority-key FILE`;

/** How long other members get to install their routes to a new one. */
const settleMs = 15_000;

/** Fails if `doctor` finds a problem, or if no runtime got a network. `given`: the token of this run. */
export async function report(
  context: CommandContext,
  { runtimes, hasService }: UpFacts,
  given: string | undefined,
): Promise<Result<unknown>> {
  const { config, io } = context;
  const status = await callAgent(config.run, 'GET /v1/status');
  if (!status.ok) return status;
  const doctor = await examineUntilSettled(context, status.value);
  if (!doctor.ok) return doctor;
  const all = await callAgent(config.run, 'GET /v1/members');
  if (!all.ok) return all;
  const members = all.value.filter(({ isGone }) => !isGone);
  const operators = members.filter(({ role }) => role === 'operator');
  const { token, uses } = await nextToken(config.run, operators.length, members.length, given);
  const known = await callAgent(config.run, 'GET /v1/pools');
  const chosen = networkPools(known.ok ? known.value : []);
  const used = chosen.ok ? chosen.value.map(({ name }) => name).join(' and ') : 'none';
  const { member, network, routes, pools } = status.value;
  const flags = [
    ...(routes === modeOfUp.name ? [] : [`--routes ${routes}`]),
    ...(config.tunnelPort === undefined ? [] : [`--tunnel-port ${config.tunnelPort}`]),
  ];
  const examples = runtimes.flatMap(({ obstacle, example }) => (obstacle ? [] : example));
  const isReady = doctor.value.problems === 0 && (examples.length > 0 || runtimes.length === 0);
  const todo = stillToDo(config.state, members, operators);
  const lines = [
    `\ndoctor: ${doctorText(doctor.value, io)}\n`,
    isReady
      ? `This host is up. Pools: ${pools.map(({ name, prefix }) => `${name}=${prefix}`).join(', ')}. The networks that "up" creates here use ${used}.`
      : 'This host is not ready for containers. Fix the problems above, and repeat "hedgerow up".',
    ...(routeModeOf({ routes }).hasTunnel
      ? ['Traffic between hosts uses VXLAN, which is neither encrypted nor authenticated.']
      : []),
    ...(hasService || scriptState(config.state) !== 'edited'
      ? []
      : [`Run "sh ${scriptFile}" at each boot, after Docker has started.`]),
    `To survive the loss of the first host: ${todo.join(', and ')}.`,
    ...(operators.length < safeSize && !uses ? [fewOperators] : []),
    token === undefined
      ? `\nTo add a host, get its line from "hedgerow up" on ${members.length < safeSize ? 'the first host' : `an operator: ${operators.map(nameOrId).join(', ')}`}.`
      : `\nOn ${uses ? `the next ${uses === 1 ? 'host' : `${uses} hosts`}` : 'each further host'}, within 24 h (keep this line secret):\n  hedgerow up ${[...flags, token].join(' ')}`,
    ...(examples.length > 0 ? ['Start a container:', ...examples.map((line) => `  ${line}`)] : []),
  ];
  const result = { member, network, token, todo, examples, doctor: doctor.value };
  const told = say(context, result, () => lines.join('\n'));
  return isReady ? told : refuse(alreadySaid, 'the host is not ready');
}

/** The wait starts after the first examination, which on a busy host can take all of `settleMs` and time out its probes. */
async function examineUntilSettled(
  context: CommandContext,
  status: Status,
): Promise<Result<Diagnosis>> {
  const isHealthy = ({ problems }: Diagnosis): boolean => problems === 0;
  const first = await examine(context, status);
  if (!first.ok || isHealthy(first.value)) return first;
  return waitFor(() => examine(context, status), isHealthy, settleMs);
}

/** Problems and warnings. Those about membership have their own line, and Docker and Podman need no CNI network. */
async function examine({ config }: CommandContext, { routes }: Status): Promise<Result<Diagnosis>> {
  const facts = await gatherFacts({ ...config, routes }, { binDirs, confDirs });
  const cni =
    facts.cni.networks.length > 0 ? facts.cni : { ...facts.cni, binDirs: [], confDirs: [] };
  const all = diagnose({ ...facts, cni });
  const findings = all.findings.filter(
    ({ level, check }) => level === 'problem' || (level === 'warning' && check !== 'operators'),
  );
  return ok({ ...all, findings, warnings: findings.length - all.problems });
}

/** Only the founder can create an operator token, so the second host passes its own on. */
async function nextToken(
  run: string,
  operators: number,
  members: number,
  given = '',
): Promise<{ token?: string; uses?: number }> {
  const uses = safeSize - operators;
  if (uses > 0) {
    const made = await callAgent(run, 'POST /v1/tokens', { role: 'operator', uses });
    if (made.ok) return { token: made.value.token, uses };
    const read = decodeToken(given);
    if (read.ok && read.value.invitation.role === 'operator') return { token: given, uses };
    if (members < safeSize) return {};
  }
  const made = await callAgent(run, 'POST /v1/tokens', {});
  return made.ok ? made.value : {};
}

function stillToDo(
  stateDir: string,
  members: readonly MemberReport[],
  operators: readonly MemberReport[],
): readonly string[] {
  const todo: string[] = [];
  const key = authorityKeyPath(stateDir);
  if (members.length < safeSize) todo.push(`add ${plural(safeSize - members.length, 'more host')}`);
  else if (operators.length < 2) todo.push('add an operator, as "hedgerow status" shows');
  todo.push(
    existsSync(key)
      ? `move ${key} to a safe place off this host`
      : 'keep its authority.key in a safe place elsewhere',
  );
  return todo;
}
