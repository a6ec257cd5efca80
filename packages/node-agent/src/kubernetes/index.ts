export { pause } from './backoff.ts';
export { type KubernetesClient, openKubernetes } from './client.ts';
export { type NodeFacts, type Nodes, watchNodes } from './nodes.ts';
export { readPodAddresses } from './pods.ts';
export { readSecret, type Secret, valueIn, writeValue } from './secrets.ts';
