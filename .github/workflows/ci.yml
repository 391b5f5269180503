name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      steps:
        description: Arguments of .ci/run, separated by spaces
        type: string
        required: true
      timeout-minutes:
        type: number
        required: true
      release:
        description: Builds the packages with the repository's address, and keeps them
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.timeout-minutes || 90 }}
    container:
      # The release packages are built on this system. Their tests mount file systems.
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends bzip2 ca-certificates curl git maven
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # In a container, the checkout belongs to another user.
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache-dependency-path: clients/go/go.sum
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - if: inputs.release
        name: Set the address
        run: |
          dist/tools/release address "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          # Otherwise, "vez --version" would call the commit dirty.
          git diff --name-only -z | git update-index --assume-unchanged -z --stdin
          echo "VEZ_DIST_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME" >>"$GITHUB_ENV"
      - name: .ci/run
        shell: bash
        env:
          STEPS: ${{ inputs.steps }}
        run: |
          read -r -a steps <<<"$STEPS"
          .ci/run "${steps[@]}"
      - if: inputs.release
        uses: actions/upload-artifact@v4
        with:
          name: packages
          path: dist/target/quick/release/vez*
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports ${{ inputs.steps }}
          path: |
            **/target/**/*-reports
            tests/system/target/brokers/**/*.log
            tests/system/target/brokers/**/history*.txt
            */target/fuzz/crash-*
            */target/fuzz/timeout-*
