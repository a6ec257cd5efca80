// No dead ends (L5): an operator who follows the recovery steps of `status` restores service.
import { readFileSync } from 'node:fs';
import { remediesOf } from '@hedgerow/core/internal/cluster';
import { recoveryStep } from '@hedgerow/core/internal/diagnostics';
import * as testing from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { cutLink, forget } from './forgets.ts';
import { deadEnds } from './mutants/deadEnds.ts';
import { minute, nodeAt } from './mutants/helpers.ts';
import { die, reclaimMs, startCluster } from './scriptedCluster.ts';

/** The plan of a node, as `action member...` for each step. */
function planOf({ state, replica, clock, cluster }: testing.SimNode): readonly string[] {
  if (state === undefined || replica === undefined) throw new Error('the node is down');
  const plan = remediesOf(state, { replica, nowMs: clock.localMs(cluster.nowMs) });
  return plan.map(({ action, members }) => [action, ...members].join(' '));
}

/** The wording of the last step of a node's plan. */
function lastStepOf({ state, replica, clock, cluster }: testing.SimNode): string {
  if (state === undefined || replica === undefined) throw new Error('the node is down');
  const env = { replica, nowMs: clock.localMs(cluster.nowMs) };
  const plan = remediesOf(state, env);
  const context = { nameOf: String, isOperator: true, holdDownMs: 86_400_000 };
  return plan.map((remedy) => recoveryStep(remedy, context).summary).at(-1) ?? '';
}

function guardiansOf({ state, cluster }: testing.SimNode): readonly testing.SimNode[] {
  const set = state?.register.proposing?.proposer.set.members ?? [];
  return set.flatMap(({ member }) => cluster.nodesOf(member));
}

/** A node that is no guardian of the owner: it forwards a forget, and gets a refusal as text. */
function forwarderFor(owner: testing.SimNode): testing.SimNode {
  const found = owner.cluster.nodes.find(
    (node) => node !== owner && !guardiansOf(owner).includes(node),
  );
  if (found === undefined) throw new Error('every node is a guardian');
  return found;
}

describe('the recovery steps', () => {
  it('propose to forget a dead member only after the reclaim delay', () => {
    const cluster = startCluster(1, 5);
    expect(cluster.nodes.flatMap(planOf)).toEqual([]);
    die(nodeAt(cluster, 4));
    cluster.runUntil(cluster.nowMs + reclaimMs - minute);
    expect(planOf(nodeAt(cluster, 0))).toEqual([]);
    cluster.runUntil(cluster.nowMs + 2 * minute);
    expect(planOf(nodeAt(cluster, 0))).toEqual(['reconnect node-4', 'forget node-4']);
  });

  it('propose a force-forget only after three heartbeats without a quorum', () => {
    const cluster = startCluster(2, 5);
    for (const node of cluster.nodes.slice(3)) die(node);
    cluster.runUntil(cluster.nowMs + 15_000);
    expect(planOf(nodeAt(cluster, 0))).toEqual([
      'check-others node-3 node-4',
      'reconnect node-3 node-4',
    ]);
    cluster.runUntil(cluster.nowMs + 61_000);
    expect(lastStepOf(nodeAt(cluster, 0))).toMatch(/force-forget .* hold-down .* pinned blocks/);
    expect(planOf(nodeAt(cluster, 0))).toEqual([
      'check-others node-3 node-4',
      'reconnect node-3 node-4',
      'force-forget node-3 node-4',
    ]);
  });

  it('propose no force-forget after guardians refused to forget a member that they reach', () => {
    const cluster = startCluster(3, 8);
    const victim = nodeAt(cluster, 2);
    const operator = forwarderFor(victim);
    cutLink(cluster, operator, victim);
    forget(operator, victim, false);
    cluster.runUntil(cluster.nowMs + minute);
    expect(operator.forgotten[0]?.message).toContain('is still running');
    cluster.runUntil(cluster.nowMs + reclaimMs);
    expect(planOf(operator)).toEqual(['reconnect node-2', 'forget node-2']);
  });

  it('propose a plain forget again once the guardians that it lacked are back', () => {
    const cluster = startCluster(3, 8);
    const dead = nodeAt(cluster, 3);
    const operator = forwarderFor(dead);
    const away = guardiansOf(dead)
      .filter((each) => each !== dead)
      .filter((each) => !guardiansOf(operator).includes(each));
    die(dead);
    for (const node of away) node.crash('test', false);
    cluster.runUntil(cluster.nowMs + 5_000);
    forget(operator, dead, false);
    cluster.runUntil(cluster.nowMs + reclaimMs + minute);
    expect(operator.forgotten).toMatchObject([{ outcome: 'refused' }]);
    expect(planOf(operator).at(-1)).toMatch(/^force-forget/);
    for (const node of away) node.start();
    cluster.runUntil(cluster.nowMs + 2 * minute);
    expect(planOf(operator)).toEqual(['reconnect node-3', 'forget node-3']);
  });

  it('on a node that was forgotten while cut off, begin with a check of the other members', () => {
    const cluster = startCluster(3, 3);
    cluster.links.divide(new Set([nodeAt(cluster, 2)]));
    cluster.runUntil(cluster.nowMs + 2 * minute);
    forget(nodeAt(cluster, 0), nodeAt(cluster, 2), false);
    cluster.runUntil(cluster.nowMs + minute);
    expect(nodeAt(cluster, 0).forgotten).toMatchObject([{ outcome: 'done' }]);
    expect(planOf(nodeAt(cluster, 2))[0]).toBe('check-others node-0 node-1');
  });

  it('remove no member in a partition, where the operator cannot confirm that it is off', () => {
    const cluster = startCluster(3, 5);
    cluster.links.divide(new Set(cluster.nodes.slice(3)));
    testing.followAdvice(cluster);
    expect(cluster.violation?.invariant).toBe('L5');
    const estates = cluster.registers.all();
    expect(estates.filter(({ sealed, shut }) => sealed || shut !== undefined)).toEqual([]);
  });
});

describe('following the recovery steps restores service', () => {
  it.each(Object.entries(deadEnds))('in the situation %s', (_, play) => {
    expect(play(testing)).toBe(undefined);
  });

  // These runs once found a bug. No mutant shows that they still reach it.
  const outages: readonly { script: testing.Script; options: testing.ClusterOptions }[] =
    JSON.parse(readFileSync(new URL('outages.json', import.meta.url), 'utf8'));
  it.each(sample(outages, 3))('after a mass outage: $what', ({ script, options }) => {
    const faultEvents = testing.survivableFaultEvents;
    expect(testing.simulate(script, { ...options, faultEvents }).violation).toBe(undefined);
  });
});
