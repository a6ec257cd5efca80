// A forgotten node whose containers answer the heir's probes, as the main mix stages it.
import {
  forgetRunningNode,
  probedBlocksChecker,
  shortHoldDownMs,
} from '../../../packages/node-agent/src/testing/probes.ts';
import { setupFailed } from './grantHelpers.ts';
import { minute, type Simulator, tuning } from './helpers.ts';

/** Returns what is wrong, or nothing. */
export function probeAnswered({ simulate, action }: Simulator): string | undefined {
  let answers = 0;
  const events = { faults: {}, workload: {}, actions: [action(10_000, forgetRunningNode)] };
  const { violation } = simulate(
    { seed: 1, nodes: 4, lastsMs: 10 * minute, events },
    {
      tuning: { ...tuning, forgetRestMs: shortHoldDownMs },
      probesHoldDowns: true,
      faultEvents: [forgetRunningNode],
      untilMs: 6 * minute,
      checkers: () => [
        probedBlocksChecker(),
        {
          invariant: 'answers',
          says: 'counts the answers to probes',
          stepped(_, input) {
            if (input.type === 'probed') answers += input.answered.length;
            return undefined;
          },
        },
      ],
    },
  );
  return answers === 0 ? `${setupFailed}: no probe is answered` : violation?.message;
}
