export { dueToForget, type Memory, type Observation, uniquelyNamed, wasTracked } from './policy.ts';
export { observeEveryMs, unattendedOrders, type Watch } from './unattended.ts';
