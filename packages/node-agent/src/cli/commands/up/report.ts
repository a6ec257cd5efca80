/** The end of `hedgerow up`: the findings of `doctor`, what is still to do, and the next commands. */

import { existsSync } from 'node:fs';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { dnsDomain, dnsProbePath } from '@hedgerow/core/internal/claims';
import { callAgent } from '../../../api/index.ts';
import { readHostRanges } from '../../../containers/hostRanges.ts';
import type { Status } from '../../../contract/status.ts';
import { defaultUpMode, routeModeOf, scriptFile, scriptState } from '../../../network/index.ts';
import { networkPools } from '../../../runtimes/setup/networkPools.ts';
import { isCausedByOutage, isUnansweredDial } from '../../../support/outage.ts';
import { formatList, nameOrId, plural } from '../../../support/text.ts';
import { retryAcrossRestart, waitFor } from '../../agentCalls.ts';
import { clearTextFile } from '../../config/paths.ts';
import type { Diagnosis } from '../../doctor/diagnose.ts';
import { diagnoseSetUp, doctorText, gatherFacts } from '../../doctor/index.ts';
import { storedKeyPath } from '../../forgetAdvice.ts';
import { lostRoleLines } from '../../formerOperators.ts';
import { runbookPath } from '../../manual.ts';
import { alreadyPrintedCode, printResult } from '../../output.ts';
import { isFounder, type OutageMembers, readRoster } from '../../roster.ts';
import { binDirs, confDirs } from '../doctor.ts';
import type { CallerContext, CommandContext } from '../types.ts';
import type { UpFacts } from './facts.ts';
import { liveMapLines } from './liveMap.ts';
import { lostHostAdvice, withoutLostHosts } from './lostHosts.ts';
import { shortClusterId } from './membership.ts';
import {
  chooseNextHostToken,
  minSafeClusterSize,
  type NextHostToken,
  nextHostLines,
  runningOperators,
} from './nextHost.ts';
import { hostToDiagnose } from './realHost.ts';
import type { UpRequest } from './request.ts';
import { reuseOrCreateToken } from './savedTokens.ts';

/** How long other members get to install their routes to a new one. */
const routesSettleTimeoutMs = 15_000;

const hiddenTokenNote =
  'With a token from a file or HEDGEROW_TOKEN, "up" prints none, because its output may be logged.';

const notReadyText =
  'This host is not ready for containers. Fix the problems above, and repeat "hedgerow up".';

/** The one step of the set-up that `up` cannot see done. */
const keepKeyStep = 'keep authority.key in a safe place off the hosts';

/** How long the final report of `up` waits for an agent that restarts, in milliseconds. */
const restartTimeoutMs = 60_000;

/** Prints the final report of `up`. Fails if `doctor` finds a problem, or if no runtime got a network. */
export async function printUpReport(
  context: CommandContext,
  facts: UpFacts,
  request: UpRequest,
): Promise<Result<unknown>> {
  const status = await retryAcrossRestart(
    () => callAgent(context.config.run, 'GET /v1/status'),
    restartTimeoutMs,
  );
  if (!status.ok) return status;
  const diagnosis = await runDoctorUntilHealthy(
    context,
    status.value,
    facts.membership.hasAgentRun,
  );
  if (!diagnosis.ok) return diagnosis;
  return printClosingLines(context, facts, request, diagnosis.value);
}

type ReportFacts = Pick<UpFacts, 'runtimes' | 'hasService' | 'membership' | 'isRepeated'>;

/** Prints the report for a diagnosis, and fails like `printUpReport`. */
export async function printClosingLines(
  caller: CallerContext,
  { runtimes, hasService, membership, isRepeated }: ReportFacts,
  request: Pick<UpRequest, 'token' | 'hidesToken'>,
  diagnosis: Diagnosis,
): Promise<Result<unknown>> {
  const { config, io } = caller;
  const membersResult = await retryAcrossRestart(() => readRoster(config.run), restartTimeoutMs);
  if (!membersResult.ok) return membersResult;
  const outageMembers = membersResult.value;
  const nextHostToken = await tokenToShow(caller, outageMembers, request);
  const lostAdvice = await lostHostAdvice(caller, outageMembers);
  const { status } = outageMembers;
  const { member, network, routes } = status;
  const examples = runtimes.flatMap(({ obstacle, example }) => (obstacle ? [] : example));
  const isReady = diagnosis.problems === 0 && (examples.length > 0 || runtimes.length === 0);
  const setupStepsLeft = remainingSetupSteps(outageMembers, await storedKeyPath(caller));
  const joinOutcome = request.token ? 'joined' : 'founded';
  const outcome = membership.state === 'member' ? 'remained' : joinOutcome;
  const hasLostHosts = lostAdvice.lines.length > 0;
  const doctorReport = doctorParagraph(diagnosis, hasLostHosts, io);
  const stateLines = [
    clusterText(outcome, outageMembers),
    ...(isReady ? [await hostIsUpText(config.run, status)] : []),
    ...rangeLines(config.run),
    ...liveMapLines(config, status, request.hidesToken),
    ...(routeModeOf({ routes }).hasTunnel ? [tunnelText(status)] : []),
  ];
  const lines = [
    // A user who repeats `up` knows the basics, and must find the advice at the end.
    ...(isRepeated ? ['', ...stateLines, doctorReport] : [doctorReport, ...stateLines]),
    ...(isReady ? [] : [notReadyText]),
    ...emptyPoolLines(status),
    ...(await lostRoleLines(config.run, outcome === 'joined' ? member : undefined)),
    ...(hasService || scriptState(config.state) !== 'edited'
      ? []
      : [`Run "sh ${scriptFile}" at each boot, after Docker has started.`]),
    ...(hasLostHosts
      ? lostAdvice.lines
      : resilienceLines(outageMembers, setupStepsLeft, isRepeated)),
    '',
    ...nextHostLines(outageMembers, nextHostToken, nextHostFlags(config, status)),
    ...(request.hidesToken ? [hiddenTokenNote] : []),
    ...(isRepeated ? [] : firstStepLines(config.run, examples, isReady)),
  ];
  const result = {
    member,
    network,
    outcome,
    hosts: outageMembers.members.map(nameOrId),
    token: nextHostToken.token,
    forget: lostAdvice.commands,
    todo: setupStepsLeft,
    examples,
    doctor: diagnosis,
  };
  const printed = printResult(caller, result, () => lines.join('\n').replaceAll(/\n{3,}/g, '\n\n'));
  return isReady ? printed : refuse(alreadyPrintedCode, 'the host is not ready');
}

/** The flags of `up` that the next host needs too. */
function nextHostFlags(
  { tunnelPort }: CallerContext['config'],
  { routes }: Status,
): readonly string[] {
  const isDefaultMode = routes === defaultUpMode.name && !existsSync(clearTextFile);
  return [
    ...(isDefaultMode ? [] : [`--routes ${routes}`]),
    ...(tunnelPort === undefined ? [] : [`--tunnel-port ${tunnelPort}`]),
  ];
}

/**
 * If `up` timed out, appends the commands that remove unreachable hosts to its error message, because the node may be
 * waiting for those hosts. If it waits for nothing else, one sentence replaces that message.
 */
export async function explainFailure(
  caller: CallerContext,
  { code, message }: Refusal,
): Promise<Result<never>> {
  if (code !== 'timeout') return refuse(code, message);
  const roster = await readRoster(caller.config.run);
  if (!roster.ok) return refuse(code, message);
  const { lines } = await lostHostAdvice(caller, roster.value);
  const { status, unreachable } = roster.value;
  const cause =
    lines.length > 0 && waitsOnlyForHosts(status)
      ? `This host is not ready. Start ${formatList(unreachable.map(nameOrId))}, then repeat this command.`
      : message;
  return refuse(code, [cause, ...lines].join('\n'));
}

function waitsOnlyForHosts({ state, alarms, waiting }: Status): boolean {
  if (state !== 'joining' || alarms.length > 0) return false;
  return waiting.every((each) => isUnansweredDial(each) || isCausedByOutage(each));
}

/** The findings of `doctor`. Empty if the lines about lost hosts cover them all. */
function doctorParagraph(
  diagnosis: Diagnosis,
  hasLostHosts: boolean,
  io: CallerContext['io'],
): string {
  const shown = hasLostHosts ? withoutLostHosts(diagnosis) : diagnosis;
  if (hasLostHosts && shown.findings.length === 0 && shown.recovery === undefined) return '';
  return `\ndoctor: ${doctorText(shown, io)}\n`;
}

async function hostIsUpText(runDir: string, { pools }: Status): Promise<string> {
  const known = await callAgent(runDir, 'GET /v1/pools');
  const chosenPools = networkPools(known.ok ? known.value : []);
  const poolNamesText = chosenPools.ok
    ? chosenPools.value.map(({ name }) => name).join(' and ')
    : 'none';
  return `This host is up. Pools: ${pools.map(({ name, prefix }) => `${name}=${prefix}`).join(', ')}. The networks that "up" creates here use ${poolNamesText}.`;
}

function rangeLines(runDir: string): readonly string[] {
  return [...readHostRanges(runDir)]
    .filter(([, ranges]) => ranges.length > 0)
    .map(
      ([pool, ranges]) =>
        `This host's ${ranges.length > 1 ? 'ranges' : 'range'} in pool ${pool}: ${ranges.join(', ')}`,
    );
}

/**
 * Returns a warning for each pool in which this node has no free address. Such a node still counts as ready, and for a
 * small pool `doctor` does not report the shortage.
 */
function emptyPoolLines({ pools }: Status): readonly string[] {
  return pools
    .filter(
      ({ free, disabled, outsideZone }) =>
        !disabled && !outsideZone && free.committed + free.reserve === 0,
    )
    .map(
      ({ name }) =>
        `This host has no free address of pool ${name}, so a container starts only if another host can spare some. If the pool is full, remove containers or run "hedgerow pool grow ${name} CIDR".`,
    );
}

function clusterText(
  outcome: 'founded' | 'joined' | 'remained',
  { status, members, unreachable }: OutageMembers,
): string {
  const others = members
    .filter(({ member }) => member !== status.member)
    .map((each) => `${nameOrId(each)}${unreachable.includes(each) ? ' (unreachable)' : ''}`);
  const hosts = formatList([`${nameOrId(status)} (this host)`, ...others]);
  const cluster = `${shortClusterId(status.network)}. Hosts: ${hosts}.`;
  if (outcome === 'joined') return `This host joined the cluster ${cluster}`;
  if (outcome === 'remained') return `This host was already a member of the cluster ${cluster}`;
  return `This host founded a new cluster, ${cluster}\nIf you meant to add it to an existing one, run "hedgerow down", then the line that "hedgerow up" prints there.`;
}

/**
 * Returns the join token that `up` prints. If the user kept a token off the command line, that token is never printed,
 * and another is returned only for `--json`.
 */
async function tokenToShow(
  { config }: CallerContext,
  roster: OutageMembers,
  { token, hidesToken }: Pick<UpRequest, 'token' | 'hidesToken'>,
): Promise<NextHostToken> {
  if (hidesToken && !config.json) return {};
  const ownJoinToken = hidesToken ? undefined : token?.text;
  return chooseNextHostToken(roster, (terms) => reuseOrCreateToken(config, terms), {
    isForScript: config.json,
    ownJoinToken,
  });
}

/**
 * Repeats the checks of `doctor` until they pass, to give other members time to install their routes. The time limit
 * `routesSettleTimeoutMs` begins after the first run, because on a busy host that run alone can use it up and time out its probes.
 */
async function runDoctorUntilHealthy(
  context: CommandContext,
  status: Status,
  hasAgentRun: boolean,
): Promise<Result<Diagnosis>> {
  const isHealthy = ({ problems }: Diagnosis): boolean => problems === 0;
  const firstDiagnosis = await runDoctor(context, status, hasAgentRun);
  if (!firstDiagnosis.ok || isHealthy(firstDiagnosis.value)) return firstDiagnosis;
  return waitFor(() => runDoctor(context, status, hasAgentRun), isHealthy, routesSettleTimeoutMs);
}

async function runDoctor(
  { config, io }: CommandContext,
  { routes }: Status,
  hasAgentRun: boolean,
): Promise<Result<Diagnosis>> {
  const host = hostToDiagnose({ config, io });
  const facts = await gatherFacts({ ...config, routes }, { binDirs, confDirs }, host);
  return ok(diagnoseSetUp(facts, hasAgentRun));
}

function remainingSetupSteps(roster: OutageMembers, key: string | undefined): readonly string[] {
  const members = roster.members.filter(({ ephemeral }) => !ephemeral);
  const todo: string[] = [];
  const operators = members.filter(({ role }) => role === 'operator');
  if (members.length < minSafeClusterSize)
    todo.push(`add ${plural(minSafeClusterSize - members.length, 'more host')}`);
  else if (operators.length < 2) todo.push('add an operator, as "hedgerow status" shows');
  todo.push(key ? `move ${key} to a safe place off this host` : keepKeyStep);
  return todo;
}

/** Lists the steps that are left. A repeated `up` says nothing if it knows of none that is undone. */
function resilienceLines(
  roster: OutageMembers,
  steps: readonly string[],
  isRepeated: boolean,
): readonly string[] {
  if (isRepeated && steps.every((step) => step === keepKeyStep)) return [];
  const host = runningOperators(roster).some(isFounder) ? 'the first' : 'another';
  return [`To prepare for the loss of ${host} host: ${steps.join(', and ')}.`];
}

function tunnelText({ tunnel }: Status): string {
  if (tunnel?.encrypted) return 'Container traffic between hosts is encrypted with WireGuard.';
  const [vpn] = tunnel?.vpn ?? [];
  if (vpn === undefined || tunnel?.endpoints?.some(({ inVpn }) => !inVpn))
    return 'Traffic between hosts uses VXLAN, which is neither encrypted nor authenticated.';
  return `Traffic between hosts uses VXLAN inside the VPN on ${vpn.device}. On every host, give "up" the option --advertise with that host's VPN address.`;
}

/** Shows a new user how to start a container, and how to reach it by name. */
function firstStepLines(
  runDir: string,
  examples: readonly string[],
  isReady: boolean,
): readonly string[] {
  const hasDns = isReady && existsSync(dnsProbePath(runDir));
  return [
    ...(examples.length > 0 ? ['Start a container:', ...examples.map((line) => `  ${line}`)] : []),
    ...(hasDns ? dnsNotes() : []),
  ];
}

function dnsNotes(): readonly string[] {
  const guide = runbookPath('docs/how-to/docker.md#compose');
  return [
    `A container named web on this network resolves as web.${dnsDomain}.`,
    `With Compose, keep each project's own network, and add this one only to services that talk across hosts: see ${guide}.`,
  ];
}
