/** What `hedgerow import 623671a` needs to read and convert the state of release 0.1.0. */
export { convertLayout1 } from '../claims/agent/layout1.ts';
export { readV010Members } from '../replica/membersV010.ts';
