packages:
  - packages/*
  - tests
  - tools/*
# esbuild and lefthook work from the binary packages that they ship. The install script of the one only checks that; that
# of the other would put a hook into the clone at every installation, where `npm run setup` does it.
allowBuilds:
  esbuild: false
  lefthook: false
# Packages name each other by version, as they are published: plain `npm pack` then gives what can be installed.
linkWorkspacePackages: true
# The root package.json must stay readable for npm, which installs it from a git URL and does not know `workspace:`. So the
# scripts, examples and benchmarks get the workspace packages from here.
packageExtensions:
  hedgerow:
    dependencies:
      "@hedgerow/core": workspace:*
      "@hedgerow/node-agent": workspace:*
# The root's `prepare` script is for npm, and runs pnpm itself.
ignoreScripts: true
# Two packages compile core, and the `test` scripts share one build, so `pnpm -r` must not run two at once.
workspaceConcurrency: 1
patchesDir: scripts/patches
patchedDependencies:
  # The peer store sorts only to compare records. The first `localeCompare` of a process loads ICU's collation tables,
  # which takes 6 ms and 4 MB.
  "@libp2p/peer-store@12.0.39": scripts/patches/@libp2p__peer-store@12.0.39.patch
  # The decoders would throw an exception, with its stack trace, at the end of every chunk and for every length over one byte.
  "@libp2p/utils@7.4.9": scripts/patches/@libp2p__utils@7.4.9.patch
# pnpm refuses a release on its first day unless it is listed here.
minimumReleaseAgeExclude:
  - zod@4.7.4
  - "@hono/node-server@2.2.1"
