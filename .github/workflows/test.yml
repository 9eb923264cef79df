# Runs the README's test command on three platforms, and `npm run check` on Linux, with the slow tests divided into shards.
name: Tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

env:
  # The runner's `chromium` cannot create its sandbox.
  CHROMIUM: google-chrome

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    # The watchdog ends a run that hangs for 20 minutes, and names the test. These limits leave it that time.
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm test

  check:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      # The slow tier skips the tests of a server that is missing. The runner already has Chrome.
      - run: sudo apt-get update && sudo apt-get install --yes postgresql redis-server
      - run: npm run check -- --shard ${{ matrix.shard }}/${{ strategy.job-total }}
