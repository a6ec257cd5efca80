export { pause } from './backoff.ts';
export { type KubernetesClient, openKubernetes } from './client.ts';
export { type PoolStep, planPools } from './declaredPools.ts';
export { type NodeFacts, type Nodes, watchNodes } from './nodes.ts';
export { type PodAddress, readPodAddresses } from './pods.ts';
export { annotate, readSecret, type Secret, valueIn, writeValue } from './secrets.ts';
