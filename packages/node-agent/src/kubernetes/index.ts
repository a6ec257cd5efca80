export { type KubernetesClient, openKubernetes } from './client.ts';
export { type NodeFacts, watchNodes } from './nodes.ts';
export { readPodAddresses } from './pods.ts';
export { readSecret, type Secret, valueIn, writeValue } from './secrets.ts';
