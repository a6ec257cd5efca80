export { dueToForget, type Memory, type Observation, uniquelyNamed, wasTracked } from './policy.ts';
export { forgetInMs, observeEveryMs, unattendedOrders, type Watch } from './unattended.ts';
