// What libcni does with the list of a network: https://www.cni.dev/docs/spec/#section-3-execution-of-network-configurations.
// Container runtimes that are not here call it; replay.system.test.ts has which calls they make.

import { type CniAnswer, type CniCall, callCni } from '../support/cni.ts';
import { type CallerSetup, pluginDir } from './callerSetup.ts';
import type { NetworkList } from './page.ts';

/** One call of a runtime. */
export interface Call {
  readonly id: string;
  /** Path of the network namespace; '' where the runtime has none any more. */
  readonly netns: string;
  /** `CNI_ARGS`, by key. */
  readonly args?: Readonly<Record<string, string>>;
  /** Each goes to the plugins that declare it. */
  readonly capabilities?: Readonly<Record<string, unknown>>;
}

/** A runtime with one network. */
export interface Libcni {
  /** Ends at the first plugin that fails, and takes nothing back. */
  add(call: Call): Promise<CniAnswer>;
  check(call: Call): Promise<CniAnswer>;
  /** In the other order. */
  del(call: Call): Promise<CniAnswer>;
}

/** Calls the plugins of the list. */
export function createLibcni({ host }: Pick<CallerSetup, 'host'>, list: NetworkList): Libcni {
  const results = new Map<string, unknown>();
  const run = (
    verb: CniCall['verb'],
    plugin: NetworkList['plugins'][number],
    call: Call,
    prevResult: unknown,
  ): Promise<CniAnswer> => {
    const { cniVersion, name } = list;
    const declared = Object.keys(plugin['capabilities'] ?? {});
    const capabilities = Object.entries(call.capabilities ?? {});
    const runtimeConfig = Object.fromEntries(
      capabilities.filter(([key]) => declared.includes(key)),
    );
    return callCni({
      plugin: `${pluginDir}/${String(plugin['type'])}`,
      verb,
      config: { ...plugin, cniVersion, name, runtimeConfig, prevResult },
      containerId: call.id,
      netns: call.netns,
      args: Object.entries(call.args ?? {})
        .map((pair) => pair.join('='))
        .join(';'),
      path: pluginDir,
      prefix: host.enter,
    });
  };
  const emptySuccess: CniAnswer = { ok: true, answer: undefined, stderr: '', ms: 0 };
  const runChain = async (
    verb: CniCall['verb'],
    plugins: NetworkList['plugins'],
    call: Call,
  ): Promise<CniAnswer> => {
    let last = emptySuccess;
    for (const plugin of plugins) {
      const previousResult = verb === 'ADD' ? last.answer : results.get(call.id);
      last = await run(verb, plugin, call, previousResult);
      if (!last.ok) return last;
    }
    return last;
  };
  return {
    async add(call) {
      const added = await runChain('ADD', list.plugins, call);
      if (added.ok) results.set(call.id, added.answer);
      return added;
    },
    check: (call) => runChain('CHECK', list.plugins, call),
    async del(call) {
      const deleted = await runChain('DEL', list.plugins.toReversed(), call);
      if (deleted.ok) results.delete(call.id);
      return deleted;
    },
  };
}
