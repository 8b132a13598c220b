name: CI

on: [push, pull_request]

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # Tests of upgrades run older commits.
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - name: Install the NATS server # The runner has Chromium.
        run: sudo apt-get update && sudo apt-get install -y nats-server
      - run: .ci/run
