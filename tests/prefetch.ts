// Downloads what the first system tests wait for into .cache. .ci/run starts this beside the build, which leaves a core idle.

import { packages } from './callers/dockerHost.ts';
import { fetchTools } from './kubernetes/lab/tools.ts';
import { debianRoot } from './support/debianRoot.ts';

await Promise.all([fetchTools(), debianRoot('forky', packages)]);
