/** The examples with which the help of the common commands opens. */

type Example = readonly [line: string, purpose: string];

const firstHostExample: Example = ['hedgerow up', 'set up the first host, and print a token'];
const nextHostExample: Example = ['hedgerow up TOKEN', 'set up each further host'];
const statusExample: Example = ['hedgerow status', 'show the hosts, pools and problems'];
const doctorExample: Example = [
  'hedgerow doctor',
  'find out why containers do not start or connect',
];
const newTokenExample: Example = ['hedgerow token create', 'print a token for "hedgerow up TOKEN"'];

/** Examples by the command's full name. */
export const examples: Readonly<Record<string, readonly Example[]>> = {
  hedgerow: [firstHostExample, nextHostExample, statusExample, doctorExample],
  'hedgerow up': [
    firstHostExample,
    nextHostExample,
    ['hedgerow up --pool default=10.80.0.0/16', 'choose the addresses, on the first host'],
    ['hedgerow up --dry-run', 'show what would change'],
  ],
  'hedgerow down': [
    ['hedgerow down --dry-run', 'show what would be removed'],
    ['hedgerow down', 'remove this host, after you have stopped its containers'],
  ],
  'hedgerow status': [statusExample, ['hedgerow status --json', 'the same for programs']],
  'hedgerow doctor': [doctorExample],
  'hedgerow forget': [['hedgerow forget h1', 'remove the dead host h1; power it off first']],
  'hedgerow token': [newTokenExample],
  'hedgerow token create': [newTokenExample],
  'hedgerow pool': [
    ['hedgerow pool ls', 'show how full each pool is'],
    ['hedgerow pool grow default 10.80.0.0/15', 'double the pool 10.80.0.0/16'],
  ],
  'hedgerow addr': [['hedgerow addr ls --all', 'list the addresses in use on all hosts']],
};
