name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    with:
      steps: ""
      timeout-minutes: 90

  build:
    uses: ./.github/workflows/ci.yml
    with:
      steps: nightly packages
      timeout-minutes: 90
      release: true

  server:
    needs: build
    strategy:
      matrix:
        runner: [ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            17
            25
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: dist/target/quick
      - run: rm dist/target/quick/{vez-server-linux-x64-*,vez_server-*} && dist/tools/release server
      - run: JAVA_HOME=$JAVA_HOME_17_ARM64 dist/check
      - uses: actions/upload-artifact@v4
        with:
          name: packages ${{ matrix.runner }}
          path: |
            dist/target/quick/vez-server-*-arm64-*
            dist/target/quick/vez_server-*

  publish:
    needs: [test, server]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: actions/download-artifact@v5
        with:
          pattern: packages*
          merge-multiple: true
          path: dist/target/quick
      - name: Give the Go module its address
        run: |
          dist/tools/release address "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          git diff --quiet || git -c user.name=Release -c user.email=release@invalid commit --all --message "Set the address"
      - uses: actions/attest-build-provenance@v3
        with:
          subject-path: dist/target/quick/vez*
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          GPG_PRIVATE_KEY: ${{ secrets.GPG_PRIVATE_KEY }}
          MAVEN_CENTRAL_TOKEN: ${{ secrets.MAVEN_CENTRAL_TOKEN }}
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          gpg --batch --import <<<"$GPG_PRIVATE_KEY"
          dist/tools/release publish
      - id: image
        run: |
          name=ghcr.io/${GITHUB_REPOSITORY,,}
          echo "name=$name" >>"$GITHUB_OUTPUT"
          docker buildx imagetools inspect "$name:${GITHUB_REF_NAME#v}" --format '{{json .Manifest}}' |
            jq -r '"digest=" + .digest' >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
