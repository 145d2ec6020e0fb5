name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '0 3 * * 1'

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          # The oldest supported version. .ci/run also installs Node 24.
          node-version: '20.19'
          cache: npm
      - name: Allow the user namespaces in which real stores run
        run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run
        env:
          # The weekly run tries all seeds and random inputs.
          CAPCHECK_TEST_SCALE: ${{ github.event_name == 'schedule' && '1' || '' }}
