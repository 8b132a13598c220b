name: Nightly

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        task:
          - test:e2e --part builds,releases
          - test:e2e --part servers,course,browser
          - test:e2e --part long,commands
          - test:e2e --part boxes
          - test:e2e --busy 2
          - test:nightly
          - nightly
    runs-on: ubuntu-24.04 # It has Chromium, Python, Go, Java, systemd and Docker Compose.
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # Tests of upgrades run older commits.
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - name: Install the servers and clients that tests use
        run: sudo apt-get update && sudo apt-get install -y nats-server nftables nginx-light python3-requests postgresql prometheus rclone
      - name: Install what builds and runs the guest
        run: sudo apt-get install -y qemu-system-x86 debootstrap debian-archive-keyring
      - name: Install what the journey under Wine needs to fetch and run Debian's Wine 10
        run: sudo apt-get install -y debian-archive-keyring iproute2
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the tests as root, since some make networks and change users
        run: sudo env "PATH=$PATH:$(pg_config --bindir)" CI=true npx -y deno@2.9.5 task ${{ matrix.task }}
