name: Nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # Tests of upgrades run older commits.
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - name: Install the NATS server # The runner has Chromium.
        run: sudo apt-get update && sudo apt-get install -y nats-server
      - run: npx -y deno@2.9.5 task nightly
