/** How old the word of another member is, as time goes by. */
import { useEffect, useState } from 'preact/hooks';
import type { Block } from '../map/scene.ts';

/** Nothing where this node speaks for itself. */
export function Age({ told }: Pick<Block, 'told'>) {
  const [nowMs, setNowMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  if (told === undefined) return null;
  return <>, reported {Math.max(0, Math.round((nowMs - told.atMs) / 1000))} s ago</>;
}
