// Runs in a container's network namespace, and asks Docker's resolver for a name every 20 ms.
// It prints a line when it begins, and then the time of the first answer.
import { Resolver } from 'node:dns';

const resolver = new Resolver({ timeout: 1000, tries: 1 });
resolver.setServers(['127.0.0.11']);
setInterval(() => {
  resolver.resolve4(process.argv[2], (error) => {
    if (error) return;
    process.stdout.write(`${Date.now()}\n`);
    process.exit();
  });
}, 20);
process.stdout.write('asking\n');
