name: Nightly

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
        part: [timing, clusters, crashes, campaigns-jraft, campaigns-ratis, groups-jraft, groups-ratis, consensus, membership, simulation, new-seeds, mutants, clients, packages, extended, fuzz]
    uses: ./.github/workflows/ci.yml
    with:
      steps: nightly ${{ matrix.part }}
      timeout-minutes: 90
