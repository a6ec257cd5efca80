import { expect, test } from 'vitest';
import { readCniArgs, readPodName } from './cniArgs.ts';

test('readCniArgs parses KEY=VALUE pairs, and returns undefined if one is malformed', () => {
  expect(readCniArgs('A=1;B=x=y;')).toEqual([
    { key: 'A', value: '1' },
    { key: 'B', value: 'x=y' },
  ]);
  expect(readCniArgs('A')).toBeUndefined();
});

test.each([
  ['IgnoreUnknown=1;K8S_POD_NAMESPACE=default;K8S_POD_NAME=web-1', 'default/web-1'],
  ['K8S_POD_NAME=web', 'web'],
  ['K8S_POD_NAMESPACE=default', undefined],
  ['K8S_POD_NAME=a b', undefined],
  ['K8S_POD_NAME', undefined],
  ['', undefined],
])('the pod name in CNI_ARGS=%s is %s', (args, pod) => {
  expect(readPodName(args)).toBe(pod);
});
