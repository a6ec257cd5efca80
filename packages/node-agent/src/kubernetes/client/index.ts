export { type KubernetesClient, openKubernetes, pause } from './client.ts';
export { type PoolStep, planPools, unrevertedPoolWarnings } from './declaredPools.ts';
export { type NodeFacts, type Nodes, problemCondition, readNodes, watchNodes } from './nodes.ts';
export {
  hasReadyManager,
  type NodePods,
  type PodAddress,
  type Pods,
  readAgentNodes,
  readAgentPod,
  readPodAddresses,
  readPods,
} from './pods.ts';
export {
  openSecret,
  readSecret,
  type Secret,
  secretValue,
  updateSecret,
  writeValue,
} from './secrets.ts';
