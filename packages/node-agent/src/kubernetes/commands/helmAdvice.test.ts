import { conditionRenderer, waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { agentFindings } from '../../cli/doctor/messages.ts';
import { networkFindings } from '../../network/doctor/messages.ts';
import { helmLines } from './helmAdvice.ts';

test.each([
  ['config.routes', conditionRenderer(networkFindings)('routing', 'off', {})],
  ['config.pin-blocks', conditionRenderer(agentFindings)('no-offline-blocks', 'unset', {})],
  ['pools', waiting('space', 'no-quorum', { pool: 'default', free: 0 })],
])(
  "advice names the Helm value %s only when it is printed in one of the chart's pods",
  (value, condition) => {
    expect(helmLines({ HELM_RELEASE: 'hedgerow' }, [condition]).join()).toContain(
      `value ${value}.`,
    );
    expect(helmLines({}, [condition])).toEqual([]);
  },
);
