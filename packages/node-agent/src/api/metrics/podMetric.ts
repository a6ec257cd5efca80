/** The one metric that has a sample per pod. prom-client would format all samples in one turn of the event loop. */
import type { PodUse } from '../../contract/addresses.ts';
import { eachInTurns } from '../../support/turns.ts';

const name = 'hedgerow_pod_addresses';

/** The metric in Prometheus' text format. */
export async function podMetric(uses: readonly PodUse[]): Promise<string> {
  const lines = [
    `# HELP ${name} Addresses allocated to a pod on this node`,
    `# TYPE ${name} gauge`,
  ];
  await eachInTurns(uses, ({ pod: text, pool, addresses }) => {
    const slash = text.indexOf('/');
    const [namespace, pod] = [text.slice(0, Math.max(0, slash)), text.slice(slash + 1)];
    const labels = `namespace=${quoted(namespace)},pod=${quoted(pod)},pool=${quoted(pool)}`;
    lines.push(`${name}{${labels}} ${addresses}`);
  });
  return `${lines.join('\n')}\n`;
}

function quoted(value: string): string {
  return `"${value.replace(/[\\"\n]/g, (sign) => (sign === '\n' ? '\\n' : `\\${sign}`))}"`;
}
