import { alarms } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { alarmSummary } from './conditions.ts';

test.each(Object.entries(alarms))('a shortened %s alarm keeps its risk', (code, advice) => {
  const summary = alarmSummary(code, [{ code, message: 'x'.repeat(2000) }], 1000);
  expect(summary).toHaveLength(1000);
  expect(summary).toContain(`${advice.risk ?? '.'} See ${advice.runbook}`);
});
