/** Adapts advice to Kubernetes pods. In those of the Helm chart, values own the agents' options and the pools. */

const optionAdvice = [
  /(?:re)?start (?:the|this) agents? with --(routes|forwarding|hold-down-probe) ([\w-]+)/g,
  /run "hedgerow up --([a-z-]+) (\w+)", or set that option in config\.yaml/g,
  /on both hosts, run: hedgerow up --([a-z-]+) (\w+)/g,
  /run `hedgerow up --(routes) (MODE)` with the same mode and version on every host/g,
];
/** A pool command in quotes, or at the end of a line. */
const poolAdvice =
  /([`"])hedgerow pool (?:add|set|grow) [^`"]*\1|run:? hedgerow pool set( \S+){2,4}$/gm;

/** Returns the function that adapts a text. It changes nothing outside a pod. The chart's pods have the variable HELM_RELEASE. */
export function inValuesFor(
  env: Readonly<Record<string, string | undefined>>,
): (text: string) => string {
  if (!env['KUBERNETES_SERVICE_HOST']) return (text) => text;
  return env['HELM_RELEASE'] ? (text) => inValues(inRepository(text)) : inRepository;
}

/** Names the manual's pages as in the repository, because the image has no program that shows a file. */
function inRepository(text: string): string {
  return text.replaceAll('/usr/share/doc/hedgerow/docs/', 'docs/');
}

function inValues(text: string): string {
  return optionAdvice
    .reduce((adapted, advice) => adapted.replace(advice, 'set the Helm value config.$1=$2'), text)
    .replace(/(?<=config\.routes=.*)--routes /, 'config.routes=')
    .replace('"--offline-blocks 0"', 'config.offline-blocks=0')
    .replace(poolAdvice, '$& (with Helm, edit the value pools instead)');
}
