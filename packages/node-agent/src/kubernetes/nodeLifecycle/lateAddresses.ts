/**
 * Restarts the agents that started before their Node had an address, as with an external cloud provider. Such an agent
 * has guessed its host's addresses, and gets the Node's only in the environment of a new pod.
 */
import { ok, type Result } from '@hedgerow/core';
import type { NodeReport } from '../../contract/status.ts';
import { type KubernetesClient, type Nodes, readAgentPod } from '../client/index.ts';

type Member = Pick<NodeReport, 'name' | 'state' | 'nodeAddresses'>;

/**
 * Returns a function that deletes at most one agent's pod, and resolves to its Node. It deletes one only once for the same
 * addresses of a Node, so it cannot cause a loop of restarts. Codes: those of the client.
 */
export function createAddressAdoption(
  client: KubernetesClient,
  readMembers: () => Promise<Result<readonly Member[]>>,
): (nodes: Nodes) => Promise<Result<string | undefined>> {
  /** The addresses with which each Node, by its uid, needs nothing more. */
  const settled = new Map<string, string>();
  return async (nodes) => {
    const due = [...nodes].filter(
      ([, { uid, addresses = [] }]) =>
        addresses.length > 0 && settled.get(uid) !== addresses.join(),
    );
    const members = due.length > 0 ? await readMembers() : ok([]);
    if (!members.ok) return members;
    for (const [name, { uid, addresses = [] }] of due) {
      const announced = announcedAddresses(members.value, name);
      if (announced === undefined) continue;
      if (announced.length === 1 && addresses.length === 1 && announced[0] === addresses[0]) {
        settled.set(uid, addresses.join());
        continue;
      }
      const pod = await readAgentPod(client, name);
      if (!pod.ok) return pod;
      const wanted = pod.value?.hostAddresses ?? [];
      // The pod's status follows that of the Node a moment later.
      if (pod.value === undefined || !addresses.includes(wanted[0] ?? '')) continue;
      const isAdopted = wanted.toSorted().join() === announced.toSorted().join();
      const path = `/api/v1/namespaces/${client.namespace}/pods/${pod.value.name}`;
      const deleted = isAdopted ? ok(undefined) : await client.request('DELETE', path);
      if (!deleted.ok) return deleted;
      settled.set(uid, addresses.join());
      if (!isAdopted) return ok(name);
    }
    return ok(undefined);
  };
}

/** Undefined unless exactly one running member has this name. */
function announcedAddresses(
  members: readonly Member[],
  name: string,
): readonly string[] | undefined {
  const [member, namesake] = members.filter(
    (each) => each.name === name && each.state !== 'gone' && each.state !== 'silent',
  );
  return namesake === undefined ? member?.nodeAddresses : undefined;
}
