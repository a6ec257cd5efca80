// What flannel's VXLAN backend sets up on a node, made by hand. Its plugin delegates to `bridge` and `host-local`, which run here.

import { debianPluginDir } from '../support/cni.ts';
import { addressOf, type Lab, type NodeName, nodeNames } from './lab/lab.ts';

const clusterCidr = '10.244.0.0/16';

const networkOf = (name: NodeName): string => `10.244.${name.at(-1)}.0`;
const macOf = (name: NodeName): string => `02:f1:00:00:00:0${name.at(-1)}`;

const rules = `iptables -N FLANNEL-FWD
  iptables -A FLANNEL-FWD -s ${clusterCidr} -j ACCEPT
  iptables -A FLANNEL-FWD -d ${clusterCidr} -j ACCEPT
  iptables -A FORWARD -j FLANNEL-FWD
  iptables -t nat -N FLANNEL-POSTRTG
  iptables -t nat -A FLANNEL-POSTRTG -s ${clusterCidr} ! -d ${clusterCidr} -j MASQUERADE
  iptables -t nat -A POSTROUTING -j FLANNEL-POSTRTG`;

function tunnelScript(name: NodeName): string {
  const peers = nodeNames
    .filter((peer) => peer !== name)
    .map(
      (peer) => `ip neigh add ${networkOf(peer)} lladdr ${macOf(peer)} dev flannel.1
        bridge fdb add ${macOf(peer)} dev flannel.1 dst ${addressOf(peer)}
        ip route add ${networkOf(peer)}/24 via ${networkOf(peer)} dev flannel.1 onlink`,
    );
  return `ip link add flannel.1 up address ${macOf(name)} type vxlan id 1 dev eth0 dstport 8472 nolearning
    ip address add ${networkOf(name)}/32 dev flannel.1
    ${peers.join('\n')}`;
}

function filesScript(name: NodeName): string {
  const ipam = { type: 'host-local', subnet: `${networkOf(name)}/24` };
  const plugins = [{ type: 'bridge', isDefaultGateway: true, hairpinMode: true, mtu: 1450, ipam }];
  const network = JSON.stringify({ cniVersion: '1.0.0', name: 'cbr0', plugins });
  return `mkdir -p /opt/cni/bin /etc/cni/net.d /run/flannel
    cp ${debianPluginDir}/{bridge,host-local,loopback} /opt/cni/bin
    echo FLANNEL_NETWORK=${clusterCidr} >/run/flannel/subnet.env
    echo '${network}' >/etc/cni/net.d/10-flannel.conflist`;
}

/** Gives each node flannel's device, routes, rules and files. */
export async function installFlannel(lab: Lab): Promise<void> {
  await Promise.all(
    nodeNames.map((name) =>
      lab.node(name).sh([tunnelScript(name), rules, filesScript(name)].join('\n')),
    ),
  );
}
