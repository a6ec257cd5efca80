/** What kind of system a command runs in. Advice and host checks depend on it. */
import { existsSync } from 'node:fs';

/** `pod` and `container` see their own file system, not the host's. `host` has an init system other than systemd. */
export type Surroundings = 'systemd' | 'pod' | 'container' | 'host';

/** Uses the test of sd_booted(3), a variable of the kubelet, and the variable `container`, which our image and Podman set. */
export function surroundingsOf(
  env: Readonly<Record<string, string | undefined>>,
  exists: (path: string) => boolean = existsSync,
): Surroundings {
  if (exists('/run/systemd/system')) return 'systemd';
  if (env['KUBERNETES_SERVICE_HOST'] !== undefined) return 'pod';
  return env['container'] === undefined ? 'host' : 'container';
}

/** True where the host's files are visible only if they are mounted. */
export function isContained(surroundings: Surroundings): boolean {
  return surroundings === 'pod' || surroundings === 'container';
}
