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
