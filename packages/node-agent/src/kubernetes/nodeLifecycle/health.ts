/**
 * Examines whether pods can start and talk on each Node.
 *
 * Guarantee: a Node is healthy only if its agent has just reported no outage, and no test of its routes or runtime has failed.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { callAgent } from '../../api/index.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { Nodes } from '../client/index.ts';
import {
  type AdvisedCommands,
  type Finding,
  hasWorkingNetwork,
  type VerdictsByNode,
} from './conditions.ts';
import { type TrafficResult, testTraffic } from './traffic.ts';
import type { ManagerView } from './view.ts';

/** What the examination needs. */
export interface HealthContext {
  readonly runDir: string;
  readonly commands: AdvisedCommands;
  /** The Node that the manager runs on. */
  readonly nodeName: string | undefined;
}

/** What the manager has found out by other means. */
export interface HealthEvidence {
  /** The members that were just asked for their alarms, and whether each answered. */
  readonly pollResults: ReadonlyMap<MemberId, boolean>;
  /** The Nodes that must be examined although their member was not asked. */
  readonly suspects: ReadonlySet<string>;
  readonly runtimes: ReadonlyMap<string, Finding>;
}

/** How many Nodes are examined at once. */
const batchSize = 16;

/** The verdicts while the manager has no view of the members. */
export async function examineWithoutView(
  context: HealthContext,
  nodes: Nodes,
): Promise<VerdictsByNode> {
  const { runDir, commands, nodeName } = context;
  const status = await callAgent(runDir, 'GET /v1/status');
  const message = `The manager cannot ask the agents. Run \`${commands.managerLog}\`.`;
  const unchecked: Finding = { code: 'not-checked', message, isDoubt: true };
  return new Map(
    [...nodes.keys()].map((name) => [
      name,
      name === nodeName && !status.ok ? agentDownFinding(context, name) : unchecked,
    ]),
  );
}

/** The verdicts on the Nodes. In a large cluster, it omits those whose members are not connected and not due. */
export async function examineNodes(
  context: HealthContext,
  view: ManagerView,
  evidence: HealthEvidence,
): Promise<VerdictsByNode> {
  const { status, nodes } = view;
  const unconnected = new Set(
    status.peers.filter((peer) => peer.apart).map(({ member }) => member),
  );
  const members = membersByNode(view);
  const nodesToExamine = [...nodes.keys()].filter((name) => {
    const { member = '' } = members.get(name) ?? {};
    return (
      !unconnected.has(member) || evidence.pollResults.has(member) || evidence.suspects.has(name)
    );
  });
  const verdicts = new Map<string, Finding | 'healthy'>();
  const trafficResults: TrafficResult[] = [];
  const ownHealth = await callAgent(context.runDir, 'GET /v1/node/health', {
    member: status.member,
  });
  const lacksOwnRoute =
    ownHealth.ok && ownHealth.value.outages.some(({ code }) => code === 'no-route');
  const examineNode = async (name: string): Promise<Finding | undefined> => {
    const { member, connected } = members.get(name) ?? {};
    if (member === undefined) return noMemberFinding(context, name);
    if (!connected && !unconnected.has(member)) return agentDownFinding(context, name);
    const health =
      member === status.member
        ? ownHealth
        : await callAgent(context.runDir, 'GET /v1/node/health', { member });
    if (!health.ok)
      return evidence.pollResults.get(member)
        ? agentTooOldFinding
        : agentDownFinding(context, name);
    const knownFinding = health.value.outages[0] ?? evidence.runtimes.get(name);
    if (!hasWorkingNetwork(knownFinding ?? 'healthy') || member === status.member)
      return knownFinding;
    const traffic = await testTraffic(health.value, agentPortOf(view));
    if (lacksOwnRoute && (traffic === 'dropped' || traffic === 'filtered'))
      return untestableFinding(status.name);
    if (traffic !== 'untested') trafficResults.push(traffic);
    return (
      trafficFinding(view, traffic, `from ${status.name} to the pods of ${name}`) ?? knownFinding
    );
  };
  for (let at = 0; at < nodesToExamine.length; at += batchSize) {
    const chunk = nodesToExamine.slice(at, at + batchSize);
    const findings = await Promise.all(chunk.map(examineNode));
    for (const [index, name] of chunk.entries()) verdicts.set(name, findings[index] ?? 'healthy');
  }
  const isCutOff = trafficResults.length > 0 && trafficResults.every((each) => each === 'dropped');
  const ownFinding = isCutOff && trafficFinding(view, 'dropped', 'to the pods of any other node');
  if (ownFinding && hasWorkingNetwork(verdicts.get(status.name)))
    verdicts.set(status.name, ownFinding);
  return verdicts;
}

/** The present member of each Node. Of several with one name, a connected one counts. */
function membersByNode({ members, deleted }: ManagerView): ReadonlyMap<string, MemberReport> {
  const present = members.filter(({ member, isGone }) => !isGone && !deleted.has(member));
  const sorted = present.toSorted((a, b) => Number(a.connected) - Number(b.connected));
  return new Map(sorted.map((each) => [each.name, each]));
}

/** All agents listen on one port. */
function agentPortOf({ status }: ManagerView): number {
  return Number(/\/tcp\/(\d+)/.exec(status.listen.join())?.[1] ?? 0);
}

const agentTooOldFinding: Finding = {
  code: 'not-checked',
  message:
    "This Node's agent or the manager's is too old to report its health. Finish the upgrade.",
  isDoubt: true,
};

function untestableFinding(managerNode: string): Finding {
  const message = `The manager cannot test this Node's traffic, because its own node has no route. Run \`kubectl describe node ${managerNode}\`.`;
  return { code: 'not-checked', message, isDoubt: true };
}

function agentDownFinding({ commands }: HealthContext, name: string): Finding {
  const message = `it has stopped, its machine is off, or the manager's node cannot reach it. Run \`${commands.podsOn(name)}\``;
  return { code: 'agent-down', message };
}

function noMemberFinding({ commands }: HealthContext, name: string): Finding {
  const message = `No agent of this Node has joined. If one should, run \`${commands.podsOn(name)}\`.`;
  return { code: 'no-member', message, isDoubt: true };
}

function trafficFinding(
  { status }: ManagerView,
  traffic: TrafficResult,
  direction: string,
): Finding | undefined {
  if (traffic === 'filtered') {
    const message = `Packets ${direction} reach that node, but get no answer. Unless a NetworkPolicy forbids them, check its firewall.`;
    return { code: 'traffic-filtered', message, isDoubt: true };
  }
  if (traffic !== 'dropped') return undefined;
  const remedy =
    status.tunnel === undefined
      ? "The network may carry only the nodes' own addresses, as a cloud's does. Set `routes: vxlan` (Helm: config.routes)"
      : `Open UDP port ${status.tunnel.port} between the nodes`;
  return { code: 'no-traffic', message: `packets ${direction} get no answer. ${remedy}` };
}
