/** `setPool` on a simulated peer. It drives the polls of `membership/poolPolls.ts` as the agent does, in virtual time. */
import {
  answerPoolPoll,
  confirmChange,
  type Polling,
  type PoolPoll,
  type PoolPromise,
  type PoolProposer,
  readProperties,
  reserveBallot,
} from '../../membership/index.ts';
import { parseProperties } from '../../pool/index.ts';
import type { PropertyName } from '../../pool/types.ts';
import { must } from '../../result.ts';
import type { Machine, PoolCall } from '../contract/index.ts';

/** A poll takes this many milliseconds. The members answer at different times within it. */
const pollMs = 20;
/** A step of a call gives up after this many polls, and a call after this many attempts. */
const [maxPolls, maxAttempts] = [50, 10];

/** The promises on each machine's disk. */
const promisesByMachine = new WeakMap<Machine, Map<string, PoolPromise>>();

/** Begins a call. The authority takes `signMs` milliseconds to sign each attempt. */
export function beginPoolCall(
  node: Machine,
  pool: string,
  setting: string,
  signMs: number,
): PoolCall {
  const { cluster, replica } = node;
  const call: { -readonly [K in keyof PoolCall]: PoolCall[K] } = { outcome: undefined };
  const current = replica?.pools.current.get(pool);
  if (replica === undefined || current === undefined) return { outcome: 'refused' };
  const { pools } = replica;
  const proposer: PoolProposer = {
    pools,
    majority: () => Math.floor(replica.present.size / 2) + 1,
  };
  const plan = () => must(parseProperties(pools.current.get(pool) ?? current, [setting]));
  const properties = Object.keys(plan()) as PropertyName[];

  function run<T>(
    polling: Polling<T>,
    then: (value: T) => void,
    step = polling.next(),
    polls = 0,
  ): void {
    if (step.done) then(step.value);
    else if (polls === maxPolls || node.replica !== replica) call.outcome = 'refused';
    else
      pollMembers(node, step.value, (answers) =>
        run(polling, then, polling.next(answers), polls + 1),
      );
  }

  function attempt(count: number): void {
    const scope = { pool, properties, attempt: `${node.name} ${cluster.nowMs} ${setting}` };
    const onConfirmed = (holds: boolean): void => {
      if (holds || count === maxAttempts) call.outcome = holds ? 'ok' : 'refused';
      else cluster.after(count * (1 + node.index) * 10 * pollMs, () => attempt(count + 1));
    };
    const publish = (ballot: number): void => {
      const entry = cluster.replicas.change(pool, plan(), ballot);
      cluster.after(signMs, () => {
        node.take({ type: 'membership', entries: [entry] });
        run(confirmChange(proposer, scope, ballot), onConfirmed);
      });
    };
    run(readProperties(proposer, scope), () => run(reserveBallot(proposer, scope), publish));
  }

  attempt(1);
  return call;
}

type Answer = ReturnType<typeof answerPoolPoll>;

function pollMembers(
  from: Machine,
  poll: PoolPoll,
  then: (answers: readonly Answer[]) => void,
): void {
  const { cluster } = from;
  const answers: Answer[] = [];
  for (const node of cluster.nodes) {
    cluster.after((7 * Math.abs(node.index - from.index)) % pollMs, () => {
      const isReached = node === from || cluster.links.isOpen(from, node);
      if (!isReached || !node.isUp || node.replica === undefined) return;
      const promises = promisesByMachine.get(node) ?? new Map<string, PoolPromise>();
      promisesByMachine.set(node, promises);
      const answer = answerPoolPoll(
        {
          pools: node.replica.pools,
          promised: (pool, name) => promises.get(`${pool} ${name}`),
          promise: (pool, name, promise) => void promises.set(`${pool} ${name}`, promise),
        },
        poll,
      );
      answers.push(answer);
    });
  }
  cluster.after(pollMs, () => then(answers));
}
