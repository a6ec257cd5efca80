/** Holds back the findings that an ordinary start or restart causes. Meanwhile a Node is a suspect, and keeps its condition. */

import type { NodeFacts, Nodes } from '../client/index.ts';
import { reasonOf } from '../controller/index.ts';
import type { VerdictsByNode } from './conditions.ts';

/** A Node shows a finding once it has had any for this long, so that a restart of an agent shows none. */
const findingDebounceMs = 25_000;
/** How long each stage of a new Node's start may take. */
const stageTimeoutMs = 60_000;
const beforeJoinCodes: readonly string[] = ['not-checked', 'no-member'];
/** The findings that a new Node passes through, until its first pods run. */
const startStages: readonly string[] = [
  ...beforeJoinCodes,
  'agent-down',
  'no-allocation',
  'network-unused',
  'pods-waiting',
];

/** Remembers since when each Node has had its findings. */
interface Debouncer {
  /** Returns the verdicts that are due to be shown. `nowMs` is monotonic. */
  settle(verdicts: VerdictsByNode, nodes: Nodes, nowMs: number): VerdictsByNode;
  /** The Nodes whose last verdict was a finding. */
  suspects(): ReadonlySet<string>;
}

/** Creates a debouncer that knows no finding. */
export function createDebouncer(): Debouncer {
  /** When each code was first found, since the Node was last healthy. */
  const firstFoundMs = new Map<string, Map<string, number>>();
  const isDue = (
    name: string,
    code: string,
    node: NodeFacts | undefined,
    nowMs: number,
  ): boolean => {
    const found = firstFoundMs.get(name) ?? new Map<string, number>();
    const sinceMs = found.get(code) ?? nowMs;
    firstFoundMs.set(name, found.set(code, sinceMs));
    if (!isStarting(node)) return nowMs - Math.min(...found.values()) >= findingDebounceMs;
    return nowMs - sinceMs >= (startStages.includes(code) ? stageTimeoutMs : findingDebounceMs);
  };
  return {
    settle(verdicts, nodes, nowMs) {
      for (const name of firstFoundMs.keys())
        if (!nodes.has(name) || verdicts.get(name) === 'healthy') firstFoundMs.delete(name);
      return new Map(
        [...verdicts].filter(
          ([name, verdict]) =>
            verdict === 'healthy' || isDue(name, verdict.code, nodes.get(name), nowMs),
        ),
      );
    },
    suspects: () => new Set(firstFoundMs.keys()),
  };
}

/** True while the Node's condition tells nothing about an agent. */
function isStarting(node: NodeFacts | undefined): boolean {
  const shown = node?.problem;
  return shown === undefined || beforeJoinCodes.some((code) => reasonOf(code) === shown.reason);
}
