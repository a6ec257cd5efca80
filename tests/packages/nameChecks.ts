// Checks of container names on one host with Docker, Podman and aardvark-dns, after `up`. Each leaves the host as it found it.

import { expect } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import type { Namespace } from '../support/namespaces.ts';
import { shellIn } from '../support/subnets.ts';
import type { BareHost } from './bareHost.ts';

/** Shorter than the agent's periodic refresh of names (120 s), which would hide a missed event. */
const pollOptions = { timeout: 90_000, interval: 500 };
const serverArgs = '--stop-signal KILL busybox httpd -f -h /etc';

/** Returns the options with which Compose starts the service `queue` of a project. */
function queueServiceFlags(project: string): string {
  return `--name ${project}-queue-1 --hostname of-${project} --network-alias queue
    --label com.docker.compose.project=${project} --label com.docker.compose.service=queue`.replace(
    '\n',
    ' ',
  );
}

/** Polls until a script prints this text, on standard output or as an error. */
function expectOutput(host: BareHost, script: string, text: string | RegExp): Promise<void> {
  return expect
    .poll(async () => (await host.try(`exec 2>&1; ${script}`)).stdout, pollOptions)
    .toMatch(text);
}

function fetchFrom(name: string): string {
  return `busybox timeout 5 wget -qO- http://${name}/hostname`;
}

/** One project runs in Docker and one in Podman. The short name never leads to the second, even while the first is stopped. */
export async function checkProjects(host: BareHost): Promise<void> {
  const resolve = (name: string): string => `getent hosts ${name}.hedgerow.internal || echo none`;
  await host.sh(`docker run -d --network hedgerow ${queueServiceFlags('shop')} ${serverArgs}`);
  await expectOutput(host, resolve('queue'), 'queue.hedgerow.internal');
  await host.sh(
    `docker stop shop-queue-1; podman run -d --network hedgerow ${queueServiceFlags('blog')} ${serverArgs}`,
  );
  await expectOutput(
    host,
    `podman run --rm --network hedgerow ${fetchFrom('queue.blog')}`,
    'of-blog',
  );
  await host.sh('systemctl restart hedgerow');
  await expectOutput(
    host,
    'hedgerow names',
    / queue\.hedgerow\.internal .* blog +no: two projects/,
  );
  expect(await host.sh(resolve('queue'))).toBe('none');
  expect(await host.sh('hedgerow status')).toMatch(/"queue".*project shop.*project blog/s);
  await host.sh('podman rm -f -t 0 blog-queue-1; docker start shop-queue-1');
  await expectOutput(host, `podman run --rm --network hedgerow ${fetchFrom('queue')}`, 'of-shop');
  await host.sh('docker rm -f shop-queue-1');
}

/** A name on a Podman container's own network wins over ours, and LAN names resolve without our dnsmasq. */
export async function checkSearchOrder(host: BareHost): Promise<void> {
  await host.sh(`cp /etc/resolv.conf resolv.saved
    printf 'nameserver ${host.address}\\nsearch lan\\n' >/etc/resolv.conf
    systemd-run --unit lan-dns dnsmasq -k -C /dev/null -R -h -z -a ${host.address} -u root --local=/#/ --host-record=nas.lan,192.0.2.7
    podman network create inner
    podman run -d --name own --hostname own --network inner --network-alias cache ${serverArgs}
    docker run -d --name cache --hostname shared --network hedgerow ${serverArgs}`);
  await expectOutput(host, `podman run --rm --network hedgerow ${fetchFrom('cache')}`, 'shared');
  // Podman orders the search domains of the two networks anew at each start.
  const runOnBothNetworks = 'podman run --rm --network inner --network hedgerow';
  // Compare addresses, because Docker's forwarding policy may drop the traffic of Podman's own network.
  const own = await host.sh('podman exec own hostname -i');
  const answers = await host.sh(
    `for start in $(seq 8); do ${runOnBothNetworks} busybox ping -c 1 -W 1 cache | grep '^PING'; done`,
  );
  expect(answers.match(/[\d.]+(?=\))/g)).toEqual(Array(8).fill(own));
  await checkFallback(host);
  await host.sh('systemctl stop hedgerow-dns');
  for (const run of [
    runOnBothNetworks,
    'podman run --rm --network hedgerow',
    'docker run --rm --network hedgerow',
  ])
    await expectOutput(host, `${run} busybox ping -c 1 -W 1 nas`, 'PING nas (192.0.2.7)');
  await host.sh(`systemctl start hedgerow-dns; systemctl stop lan-dns; cat resolv.saved >/etc/resolv.conf
    podman rm -f -t 0 own; podman network rm inner; docker rm -f cache; rm resolv.saved`);
}

/** While `own` is stopped, its name leads to our domain. `status` warns of that, and a search list prevents it. */
async function checkFallback(host: BareHost): Promise<void> {
  const run = 'podman run -d --network inner --network hedgerow';
  await host.sh(
    `${run} --name guarded --dns-search dns.podman ${serverArgs}; ${run} --name exposed ${serverArgs}`,
  );
  await expectOutput(host, 'hedgerow status', 'in exposed, "cache" may lead to');
  await host.sh('podman stop -t 0 own');
  await expectOutput(host, `podman exec exposed ${fetchFrom('cache')}`, 'shared');
  await expectOutput(host, `podman exec guarded ${fetchFrom('cache')}`, 'bad address');
  await expectOutput(host, `podman exec guarded ${fetchFrom('cache.hedgerow.internal')}`, 'shared');
  expect((await host.sh('hedgerow status')).match(/in \w+(?=, "cache")/g)).toEqual(['in exposed']);
  await host.sh('podman rm -f -t 0 guarded exposed');
}

/** `doctor` resolves running containers, also one with its default route on docker0, and names what keeps them from it. */
export async function checkDoctor(host: BareHost): Promise<void> {
  const healthy = 'running containers resolve their own names';
  await host.sh(`docker create --name both --dns ${host.address} ${serverArgs}
    docker network connect hedgerow both; docker start both`);
  expect(await host.sh('docker exec both ip route')).toContain('default via 172.17.');
  await expectOutput(
    host,
    `docker exec both ${fetchFrom('both.hedgerow.internal')}`,
    /^[0-9a-f]{12}$/m,
  );
  await expectOutput(host, 'hedgerow doctor', healthy);
  await host.sh(`podman run -d --name lost --network hedgerow --dns fe80::1 ${serverArgs}`);
  await expectOutput(
    host,
    'hedgerow doctor',
    /PROBLEM .*not in its own container.*fe80::1.*link-local/s,
  );
  await host.sh('podman rm -f -t 0 lost; rm /run/hedgerow/dns/docker.json');
  await expectOutput(host, 'hedgerow doctor', /PROBLEM .*has no name.*restart hedgerow-docker/s);
  await host.sh('systemctl restart hedgerow-docker');
  await expectOutput(host, 'hedgerow doctor', healthy);
  await host.sh('docker rm -f both');
}

/** By the manual, a machine on the host's link resolves the container `web`, and reaches it at that address, on whichever host it runs. */
export async function checkLaptop(host: BareHost, laptop: Namespace, web: string): Promise<void> {
  const page = openPage('reference/host-networking.md');
  const scriptAfter = (end: string): string =>
    page
      .after(end)
      .replaceAll('192.168.1.50', host.address.replace(/\d+$/, '1'))
      .replaceAll('192.168.1.10', host.address)
      .replace('nslookup', 'busybox nslookup');
  const rules = scriptAfter('On the host:');
  await host.sh(rules);
  expect(await shellIn(laptop, scriptAfter('On the laptop:'))).toContain(`Address: ${web}`);
  await shellIn(laptop, `ping -c 1 -w 20 ${web}`);
  await host.sh(rules.replaceAll(' -I ', ' -D '));
  await expect(shellIn(laptop, `ping -c 1 -W 0.3 ${web}`)).rejects.toThrow();
  await shellIn(laptop, 'ip route del 10.245.0.0/16');
}
