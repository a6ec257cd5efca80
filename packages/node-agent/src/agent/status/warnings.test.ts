import { expect, test } from 'vitest';
import type { Parts } from '../runtime/parts.ts';
import { membershipWarnings } from './warnings.ts';

test.each([1, 2, 3, 4, 5])(
  '%i authority keys get advice unless the others can replace a lost one',
  (count) => {
    const yes = (): boolean => true;
    const authorities = { current: Array.from({ length: count }, (_, at) => `K${at}`) };
    const admissions = { authorities, isAdmitted: yes, mayAdmit: yes, mayOrder: yes };
    const present = new Map(['alder', 'birch'].map((name) => [name, { name }]));
    const warnings = membershipWarnings({
      env: { replica: { admissions, present } },
    } as unknown as Parts);
    const isMajorityLeft = count - 1 > count / 2;
    expect(warnings).toMatchObject(isMajorityLeft ? [] : [{ code: 'few-keys', severity: 'info' }]);
  },
);
