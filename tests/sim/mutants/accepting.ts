// Breakages of the receiving side: what is accepted, and what is acknowledged.
import { type Mutant, mutant } from './types.ts';

const recipientFile = 'cluster/exchange/recipient.ts';
const changeFile = 'estate/change.ts';
const counterRefusal = [
  "    return refuse('counter', `grant $",
  '{counter} from $',
  '{from} does not follow $',
  '{last}`);',
].join('');

export const acceptMutants: readonly Mutant[] = [
  {
    name: 'acceptWithGaps',
    says: 'a grant is accepted though earlier ones are missing',
    patches: [
      {
        file: recipientFile,
        search:
          'else if (message.counter > lastCounter + 1) requestMissingGrants(turn, from, lastCounter);\n  else if (message.counter === lastCounter + 1)',
        replace: 'else if (message.counter > lastCounter)',
      },
      {
        file: changeFile,
        search: counterRefusal,
        replace: "    if (counter <= last) return refuse('counter', 'old');",
      },
    ],
  },
  {
    name: 'acceptAnyCounter',
    says: 'any grant addressed to this member is accepted, whatever its counter',
    patches: [
      {
        file: recipientFile,
        search: 'if (message.counter <= storedCounter)',
        replace: 'if (false)',
      },
      {
        file: recipientFile,
        search:
          'else if (message.counter > lastCounter + 1) requestMissingGrants(turn, from, lastCounter);\n  else if (message.counter === lastCounter + 1)',
        replace: 'else if (message.counter > lastCounter)',
      },
      {
        file: changeFile,
        search: counterRefusal,
        replace: '',
      },
    ],
  },
  mutant(
    'acceptDisputed',
    'a grant is accepted though its sender does not own the addresses',
    recipientFile,
    "    case 'active':",
    "    case 'active': case 'void': case 'disputed':",
  ),
  mutant(
    'acceptPending',
    'a grant is accepted before its predecessors are known',
    recipientFile,
    "    case 'active':",
    "    case 'active': case 'pending':",
  ),
  mutant(
    'acceptUnsigned',
    'the signature of a granted record is not checked',
    recipientFile,
    '  return isValidlySignedRecord({ state, env }, record);',
    '  return env !== undefined;',
  ),
  {
    name: 'acceptRelayed',
    says: "one member's grant is accepted under another's counter",
    patches: [
      {
        file: recipientFile,
        search: ' || record.writer !== from ||',
        replace: ' || record.writer === state.member ||',
      },
      {
        file: 'cluster/reducer/routes.ts',
        search: 'if (message.record.writer !== from)',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'acceptForOthers',
    says: 'a grant to another recipient is accepted',
    patches: [
      { file: recipientFile, search: ' || body.owner !== state.member', replace: '' },
      {
        file: 'estate/acceptRecord.ts',
        search: 'body.owner !== estate.member',
        replace: "body.owner === ''",
      },
    ],
  },
  mutant(
    'acceptSpent',
    'a grant that was accepted and granted onward is accepted again',
    recipientFile,
    "isPublished(turn, record) ? 'void' : ",
    '',
  ),
  mutant(
    'acceptOutside',
    'a grant of less than a block, or outside the pool, is accepted',
    recipientFile,
    '  if (!covers(prefixOf(pool.prefix), prefix) || prefix.length > pool.blockLength) return false;',
    '  if (!covers(prefix, prefix)) return false;',
  ),
  mutant(
    'silentAboutRepeats',
    'a repeated grant is not acknowledged',
    recipientFile,
    "  send(turn, from, { type: 'ack', counter: hasReusedCounter(turn, from) ? counter : accepted });",
    '  if (accepted < 0) return;',
  ),
  mutant(
    'inNotRaised',
    'the counter of accepted grants is not written',
    changeFile,
    'const next = { ...result.value, ...countersAfterAccept(estate, from, counter, change) };',
    'const next = { ...result.value, ...countersAfterAccept(estate, from, last, change) };',
  ),
];
