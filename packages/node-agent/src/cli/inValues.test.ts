import { adviceFor, finding } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { inValuesFor } from './inValues.ts';

const pod = { KUBERNETES_SERVICE_HOST: '10.96.0.1' };

test.each([
  [finding('routing', 'off', {}).remedy, /Helm value config.routes=host-gw .* config.routes=vxlan/],
  [
    finding('no-offline-blocks', 'unset', {}).remedy,
    /Helm value config.pin-blocks=on. config.offline-blocks=0/,
  ],
  [adviceFor('waiting', 'space')?.steps.join(), /CIDR` \(with Helm, edit the value pools/],
])("names the Helm value only in the chart's pods: %s", (advice = '', expected) => {
  expect(inValuesFor({ ...pod, HELM_RELEASE: 'hedgerow' })(advice)).toMatch(expected);
  expect(inValuesFor(pod)(advice)).toBe(advice);
});

test('names a runbook by its path in the repository only in a pod', () => {
  const installed = 'Runbook: /usr/share/doc/hedgerow/docs/runbooks/clone.md';
  for (const env of [pod, { ...pod, HELM_RELEASE: 'hedgerow' }])
    expect(inValuesFor(env)(installed)).toBe('Runbook: docs/runbooks/clone.md');
  expect(inValuesFor({})(installed)).toBe(installed);
});
