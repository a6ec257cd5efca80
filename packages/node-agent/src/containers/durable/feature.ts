/** The durable addresses in a member's own blocks, with their task and their methods. */
import { ok } from '@hedgerow/core';
import type { Agent } from '../../contract/agent.ts';
import { nameMethods } from '../../ipam/methods.ts';
import { createMethodContext } from '../../member/operations/guard.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import type { FeatureSpec } from '../../member/startMember.ts';
import type { DurableAddresses } from '../rundir/durable.ts';
import type { WatchedHost } from '../watchers.ts';
import { withPoolChoice } from './choice.ts';
import { durableMethods } from './methods.ts';
import { openDurableAddresses } from './open.ts';
import { RestoreCheck } from './restore.ts';
import { createDurableTask, type DurableTask } from './task.ts';

/** What a feature needs to keep durable addresses. */
export interface Durable {
  readonly addresses: DurableAddresses;
  readonly restore: RestoreCheck;
  /** Check it after each step of the reducer. */
  readonly task: DurableTask;
  /** The methods for durable names, in the pools with blocks and in the `durable=only` pools. */
  methods(stopSignal: AbortSignal, earlier: Agent): Partial<Agent>;
}

/** Creates the durable addresses of a member, which may gain a run directory later. */
export function openDurable(parts: Parts, currentHost: () => WatchedHost | undefined): Durable {
  const addresses = openDurableAddresses(parts, currentHost, () => task.check());
  const task = createDurableTask(addresses);
  const restore = new RestoreCheck(parts);
  const { departures, env, options, shell } = parts;
  const node = {
    ...{ departures, env, options, restore, shell },
    durable: addresses,
    get host() {
      return currentHost();
    },
    get pools() {
      return currentHost()?.pools ?? [];
    },
  };
  return {
    addresses,
    restore,
    task,
    methods(stopSignal, earlier) {
      const perNode = withPoolChoice(node, durableMethods(node, task, stopSignal));
      return nameMethods(createMethodContext(parts, stopSignal), earlier, perNode);
    },
  };
}

/** The feature for a member without `containers()`, which can still inherit the durable addresses of a forgotten host. */
export function inheritedAddresses(): FeatureSpec {
  return {
    open(parts) {
      const { addresses, task, methods } = openDurable(parts, () => undefined);
      return ok({
        blocks: { ...parts.blocks, durable: addresses },
        methods,
        tasks: () => ({ afterReducer: [task] }),
        onIdle: task.check,
      });
    },
  };
}
