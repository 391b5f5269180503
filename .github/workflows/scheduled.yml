name: Soak tests and fuzzers

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        steps: [install soak, install launcher clients, fuzz]
    uses: ./.github/workflows/ci.yml
    with:
      steps: ${{ matrix.steps }}
      timeout-minutes: 360
