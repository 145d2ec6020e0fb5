name: CI

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  schedule:
    - cron: '0 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

env:
  MODE: ${{ github.ref_type == 'tag' && '--release' || (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--full' || '' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "steps=$(.ci/run ${{ env.MODE }} --list | jq --raw-input --null-input --compact-output '[inputs]')" >> "$GITHUB_OUTPUT"

  ci:
    name: ${{ matrix.step }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: '26'
          cache: npm
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install GCC 16, since Ubuntu's compiler lacks C23
        run: |
          micromamba create --quiet --yes --prefix "$RUNNER_TEMP/gcc" --channel conda-forge gcc_impl_linux-64=16 gxx_impl_linux-64=16
          for compiler in cc c++; do
            printf '#!/bin/sh\nexec %s --sysroot=/ "$@"\n' "$RUNNER_TEMP/gcc/bin/x86_64-conda-linux-gnu-$compiler" |
              sudo install /dev/stdin "/usr/local/bin/$compiler"
          done
      - name: Allow the user namespaces in which real stores run
        run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_userns=0
      - if: env.MODE != ''
        uses: actions/cache@v4
        with:
          path: ~/.cache/capcheck-ci
          key: servers-${{ hashFiles('.ci/install', '.ci/java/**', 'examples/*/requirements.txt') }}
      - run: .ci/run ${{ env.MODE }} --only ${{ matrix.step }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ matrix.step }}
          path: .ci/results
          include-hidden-files: true

  macos:
    runs-on: macos-14
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: '26'
          cache: npm
      - uses: actions/setup-python@v5
        with:
          python-version: '3.15'
      - run: brew install postgresql@17 redis
      - run: pip install -r examples/flask/requirements.txt -r examples/fastapi/requirements.txt
      - run: npm ci
      - name: Each buggy example is violated, and each fixed one holds
        run: |
          for example in payments checkout flask fastapi; do
            code=0
            npx capcheck live "examples/$example/atomic.ts" || code=$?
            test "$code" = 1
            npx capcheck live "examples/$example/atomic.ts" --variant fixed
          done
