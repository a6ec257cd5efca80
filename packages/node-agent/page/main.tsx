/** The entry point of the live map. Renders the page again whenever the agent's feed changes. */
import { render } from 'preact';
import { App } from './app.tsx';
import { Feed } from './feed/feed.ts';

const feed = new Feed(show);

function show(): void {
  render(<App feed={feed} tick={performance.now()} />, document.body);
}

show();
