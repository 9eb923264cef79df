# Runs the thorough tier every night. Its log starts with the seed, which a manual run can repeat.
name: Thorough

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of the random runs
        default: random

permissions:
  contents: read

env:
  # The runner's `chromium` cannot create its sandbox.
  CHROMIUM: google-chrome

jobs:
  thorough:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: sudo apt-get update && sudo apt-get install --yes postgresql redis-server
      - run: npm ci
      - run: npm run thorough
        env:
          SNOWGLOBE_THOROUGH: ${{ inputs.seed || 'random' }}
