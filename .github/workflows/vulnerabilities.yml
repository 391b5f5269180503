name: Known vulnerabilities

on:
  schedule:
    - cron: "41 4 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - name: Resolve the dependencies of the broker and the clients
        run: |
          mvn -B -Pdist -Dquickly package
          npm install --prefix clients/node --package-lock-only
          python3 -m venv "$RUNNER_TEMP/venv"
          "$RUNNER_TEMP/venv/bin/pip" install ./clients/python
          "$RUNNER_TEMP/venv/bin/pip" freeze --exclude vez-client >requirements.txt
      - name: Look them up in OSV
        run: |
          go run github.com/google/osv-scanner/v2/cmd/osv-scanner@latest scan source \
            --lockfile dist/target/quick/vez-*/sbom.cdx.json --lockfile clients/node/package-lock.json \
            --lockfile clients/go/go.mod --lockfile requirements.txt
