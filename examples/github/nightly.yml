name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  sweep:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: ./node_modules/faultline
        with:
          command: sweep
          scenarios: scenarios
          seeds: 1..5000
          shard: ${{ matrix.shard }}/4
          artifact: sweep-${{ matrix.shard }}
  merge:
    needs: sweep
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: sweep-*, path: shards }
      - run: npx faultline merge shards/*/sweep-* --out sweep.json
