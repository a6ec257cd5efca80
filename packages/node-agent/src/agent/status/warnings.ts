/** The warnings of `status` and `doctor` about membership, foreign machines and VMs. */
import { bitsOf, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import { isFollowing } from '@hedgerow/core/internal/names';
import { isLauncher, lastingName } from '@hedgerow/core/internal/podNames';
import type { Pool } from '@hedgerow/core/pool';
import { forcedReleaseCommand, promotionCommand, twoKeysWarning } from '../../contract/advice.ts';
import type { ForeignStatus } from '../../contract/status.ts';
import type { NamedClaim } from '../../host/leaks/claimList.ts';
import { listed, shortId } from '../../support/text.ts';
import type { Parts } from '../runtime/parts.ts';

// The warning for a cluster with a single authority key.

const oneKey =
  'the cluster has only one authority key. If it is lost, pools cannot be changed and members cannot be revoked or promoted. Create two ' +
  'more with "hedgerow authority create FILE", add them with "hedgerow authority set KEY KEY KEY", and keep the three in different places';

/**
 * Warns if the loss of one node or key would leave the cluster unable to manage its members. A cluster whose only
 * member is an operator gets no warning, because it ends with that member anyway.
 */
export function membershipWarnings({ env }: Pick<Parts, 'env'>): readonly string[] {
  const { admissions, present } = env.replica;
  const members = [...present.keys()].filter((member) => admissions.isAdmitted(member));
  const nameOf = (member: MemberId): string => present.get(member)?.name || shortId(member);
  const sponsors = members.filter((member) => admissions.mayAdmit(member));
  const operators = sponsors.filter((member) => admissions.mayOrder(member));
  if (members.length < 2 && operators.length === members.length) return [];
  const few = [oneKey, twoKeysWarning][admissions.authorities.current.length - 1];
  const keys = few === undefined ? [] : [few];
  const candidate = members.find((member) => !operators.includes(member));
  if (operators.length > 1 || candidate === undefined) return keys;
  const risk = riskOf(operators.map(nameOf), sponsors.map(nameOf));
  return [
    `${risk}. To make ${nameOf(candidate)} an operator, run "${promotionCommand(candidate)}"`,
    ...keys,
  ];
}

/** Describes the risk of having at most one operator. `sponsors` includes the operator. */
function riskOf([operator]: readonly string[], sponsors: readonly string[]): string {
  if (operator !== undefined) {
    return sponsors.length === 1
      ? `${operator} is the only operator: if it is lost, no member may admit nodes or forget members, and no token works`
      : `${operator} is the only operator: if it is lost, no member may forget members`;
  }
  if (sponsors.length === 0)
    return 'no operator is left: no member may admit nodes or forget members, and no token works';
  const admits = sponsors.length === 1 ? `, and only ${sponsors[0]} may admit nodes` : '';
  return `no operator is left: no member may forget members${admits}`;
}

type ArpProxy = Pick<ForeignStatus, 'pool' | 'device' | 'mac'>;

/** A warning names at most this many machines. */
const maxNamed = 8;

/** One warning for each pool and proxy. An address that a container has too is an alarm instead. */
export function foreignWarnings(
  all: readonly ForeignStatus[],
  proxies: readonly ArpProxy[],
): readonly string[] {
  const withheld = all.filter(({ container }) => container === undefined);
  return [
    ...[...new Set(withheld.map(({ pool }) => pool))].map((name) =>
      withheldText(
        name,
        withheld.filter(({ pool }) => pool === name),
      ),
    ),
    ...proxies.map(proxyText),
  ];
}

function withheldText(pool: string, machines: readonly ForeignStatus[]): string {
  const named = machines.slice(0, maxNamed);
  const list = machines.map(({ address, mac, device }) => `${address} (${mac} on ${device})`);
  return (
    `pool ${pool} has addresses that other machines use: ${listed(list, maxNamed)}. This node does not allocate them. ` +
    `An address is usable 24 h after its last answer or, if its machine is gone, after \`${forcedReleaseCommand}\`. ` +
    `To exclude them on all nodes, run: hedgerow pool set ${pool} ${named.map(({ address }) => `exclude+=${address}`).join(' ')}`
  );
}

function proxyText({ pool, device, mac }: ArpProxy): string {
  return (
    `${mac} answers for all addresses of pool ${pool} on ${device} (proxy ARP or NDP), so its answers are ignored and machines ` +
    `behind it are not detected. For each of them run: hedgerow pool set ${pool} exclude+=ADDRESS`
  );
}

// Warns of KubeVirt VMs whose address would be duplicated by a live migration. On a Multus network the guest keeps the address of its
// first pod, and without a handover the end of that pod releases it.

/** On the pod network of our manifests, a guest that can migrate has no address of the pod. A default Multus network is `eth0` too. */
function isPodNetwork({ network, ifname }: NamedClaim['attachment']): boolean {
  return network === 'pods' && ifname === 'eth0';
}

/** One warning for each pool with such VMs. */
export function vmWarnings(
  pools: readonly Pool[],
  claims: readonly NamedClaim[],
): readonly string[] {
  const launchers = claims.filter(
    ({ pod = '', attachment }) => !isPodNetwork(attachment) && isLauncher(pod),
  );
  return pools.flatMap((pool) => {
    const pods = launchers
      .flatMap(({ pool: name, pod = '' }) => (name === pool.name ? [pod] : []))
      .filter((pod) => !isFollowing(pool) || lastingName(pod) === undefined);
    const [first, ...others] = [...new Set(pods)].sort();
    if (first === undefined) return [];
    const who =
      others.length === 0
        ? `${first} has an address`
        : `${first} and ${others.length} more have addresses`;
    const risk =
      'a live migration would release it while the guest still uses it, and another pod could get it';
    return [
      `the KubeVirt pod ${who} of pool ${pool.name}: unless the VM uses masquerade, ${risk}. ${remedyFor(pool)}`,
    ];
  });
}

function remedyFor(pool: Pool): string {
  if (isFollowing(pool))
    return 'Kubernetes cuts the pod name of a VM whose name has more than 42 characters, so the VM cannot be recognized. Give it a shorter name';
  if (pool.blockLength === bitsOf(prefixOf(pool.prefix).family))
    return `Before it migrates, run "hedgerow pool set ${pool.name} sticky=1d"`;
  const block = bitsOf(prefixOf(pool.prefix).family);
  return `Add a sticky pool of single-address blocks with "hedgerow pool add NAME=CIDR,block=${block},sticky=1d", name it in the network, and restart the VM`;
}
