# Every scenario at three fixed seeds, and every failure that was kept: what `npm run regress` runs anywhere.
name: regression

on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  regress:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm run regress
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: regression
          path: reports/regress
          if-no-files-found: ignore
