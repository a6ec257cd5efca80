import { alarms } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { alarmSummary } from './conditions.ts';

test.each(Object.entries(alarms))(
  'the truncated summary of a %s alarm keeps its risk and its runbook',
  (code, advice) => {
    const summary = alarmSummary(code, [{ code, message: 'x'.repeat(2000) }], 1000);
    expect(summary).toHaveLength(1000);
    expect(summary).toContain(`${advice.risk ?? '.'} See ${advice.runbook}`);
  },
);
