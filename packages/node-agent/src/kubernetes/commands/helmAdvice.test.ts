import { finding, waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { helmLines } from './helmAdvice.ts';

test.each([
  ['config.routes', finding('routing', 'off', {})],
  ['config.pin-blocks', finding('no-offline-blocks', 'unset', {})],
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
