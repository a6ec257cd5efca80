/** What `hedgerow import 623671a` reads and converts. */
export { convertLayout1 } from '../claims/agent/layout1.ts';
export { membersOf623671a } from '../replica/members623671a.ts';
