import { Command } from 'commander';
import { expect, it } from 'vitest';
import { detectEnvironment, startAdvice } from './environment.ts';

const unit = '/usr/lib/systemd/system/hedgerow.service';
const booted = '/run/systemd/system';

it.each([
  ['systemd with the unit', {}, [unit, booted], /^systemctl start hedgerow$/],
  ['systemd without the unit', {}, [booted], /^hedgerow agent$/],
  ['another init system', {}, [unit], /^hedgerow agent$/],
  ['a container', { container: 'oci' }, [unit], /^hedgerow agent$/],
  ['a pod', { KUBERNETES_SERVICE_HOST: 'api' }, [unit], /^Kubernetes starts the agent/],
])('the advice on how to start the agent fits the environment: %s', (_name, env, files, start) => {
  const exists = (path: string): boolean => files.includes(path);
  expect(startAdvice(new Command(), detectEnvironment(env, exists), exists).start).toMatch(start);
});
