# A release with the full counts of its long tests, and the searches for planted bugs, which a release leaves out.
name: release

on:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    # .ci/run installs Debian's servers, which needs root.
    container:
      image: node:26-bookworm
      options: --init
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: .ci/run release
        env:
          FULL_COUNTS: "1"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: times
          path: reports/ci
          if-no-files-found: ignore

  planted-bugs:
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      options: --init
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - run: apt-get update && apt-get install -y --no-install-recommends postgresql redis-server
      - run: npm ci
      - run: npm run bench:planted
