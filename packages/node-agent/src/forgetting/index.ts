export { dueToForget, type Memory, type Observation, uniquelyNamed, wasTracked } from './policy.ts';
