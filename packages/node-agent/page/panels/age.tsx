/** Shows the age of another member's report, updated every second. */
import { useEffect, useState } from 'preact/hooks';
import type { Block } from '../map/scene.ts';

/** Renders nothing for the local node's own data. */
export function Age({ reportedBy }: Pick<Block, 'reportedBy'>) {
  const [nowMs, setNowMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  if (reportedBy === undefined) return null;
  return <>, reported {Math.max(0, Math.round((nowMs - reportedBy.atMs) / 1000))} s ago</>;
}
