// Writes golden.json anew: only when a change of behaviour is meant, and said in the commit.
//
// Meant until now, oldest first: an ADD is refused for a container that has its addresses, blocks have marks, and guardians that
// hear an owner refuse its end; a guardian that is behind a seal looks at the register; who serves after a wipe sends
// heartbeats; plugins stop where no agent has confirmed the blocks for long; a grant carries no hint that liars could bend;
// grants that come at once are accepted by one write; space of a member that leaves does not go to others that leave, and
// guardians say anew whether they hear somebody who is forgotten; a node keeps open what its containers take in half a minute;
// members are admitted, show that when they greet, and whoever is none is not heard; ballots go on from the Stop in the next
// epoch; who keeps no copy of a register asks a guardian; guardians sign promises;
// whoever speaks and is not known as a member is greeted anew; a member owns nine tenths of a pool at most, and nothing is kept of
// strangers that go; who proposed other guardians of a register begins anew where nobody votes for them, and a node that is
// told that it counts too few grants asks its own guardians first; guardians that may know of a write are waited for longer, and
// what somebody puts into its own register can neither stop nor hold up those who keep it; a guardian that was connected a moment
// ago has not said yet whether it hears somebody who is forgotten; a node that cannot start for a minute compares its set all the same; who waits for an
// address while nobody has reserve gets a block that is empty elsewhere; a pool that names no gateway keeps its last address;
// whose run directory was wiped goes on with blocks of its reserve; a newcomer draws its guardians from all members, and these stay when
// others join; a change of guardians is published once or twice, and no longer by each of the next ones; of peers whose sets differ one
// is asked at a time; a guardian remembers what it saw decided, and one that cannot keep the next epoch makes way for another;
// one that does not say that it is ready does so too, and a guardian remembers what it was shown, and says what its own proposal came from;
// who asks a guardian too early is answered when the proof comes; what a guardian proposed is shown with its grounds, and then counts as any other;
// gossip goes over meshes of four, without a word to those that have an update from others; who leaves gives
// its reserve in few pieces, each to who has its other half; the proof of new guardians comes from them only where their owner is silent;
// who asks for space wants its fair share, however little it has; more than twelve members are a large cluster; guardians drop registers whose
// epoch is over; what others published is on the platter a moment after it came; gossip goes over meshes of three;
// past peers, and calls of long ago, are dropped.
import { writeFileSync } from 'node:fs';
import { goldenRuns, play } from './runs.ts';

const lines = goldenRuns.map((run) => `  ${JSON.stringify(play(run))}`);
const path = new URL('golden.json', import.meta.url);
writeFileSync(path, `[\n${lines.join(',\n')}\n]\n`);
process.stdout.write(`${lines.length} runs written\n`);
