# Publishes a release for each tag vVERSION (CONTRIBUTING.md). test/release/publish.api.test.ts runs the steps of `check` and
# `publish` against local registries.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  # Both are optional. The defaults are @OWNER/trellis and ghcr.io/OWNER/REPOSITORY.
  NPM_PACKAGE: ${{ vars.NPM_PACKAGE }}
  OCI_REGISTRY: ${{ vars.OCI_REGISTRY }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      # npm would refuse it only after the images and charts have been pushed.
      - name: Refuse a private repository
        if: github.event.repository.private
        run: echo '::error::npm accepts provenance only from a public repository' && exit 1
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts
      - name: Compare the tag with the versions
        run: node tools/publish/main.ts check

  gate:
    needs: check
    uses: ./.github/workflows/ci.yaml

  # The Dockerfile runs the Node of its base, so each architecture has a machine of its own. The builds wait for the gate, because
  # that runs programs of many other projects, and every job can replace the artifacts of its run.
  build:
    needs: gate
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04, options: '' }
          - { architecture: arm64, runner: ubuntu-24.04-arm, options: --only-images }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    # As root on Debian, the images are built as in the tests. Buildah needs the privileges to mount.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Let git read the checkout of another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Build the files of the release
        env:
          OPTIONS: ${{ matrix.options }}
        run: npm run release -- $OPTIONS
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.architecture }}
          # `prepare` writes the checksums of both machines' files.
          path: release/trellis-*
          compression-level: 0
          if-no-files-found: error

  publish:
    needs: build
    # Its settings can demand an approval, and keep the secrets from the workflows of branches.
    environment: release
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write # the release on GitHub
      packages: write # images and charts
      id-token: write # the login at npm, and the provenance of the package
    # The runner has skopeo, Helm and gh.
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci --ignore-scripts
      - uses: actions/download-artifact@v8
        with:
          name: release-amd64
          path: release
      - uses: actions/download-artifact@v8
        with:
          name: release-arm64
          path: release
      # By default skopeo keeps it below /run, where the runner's user may not be allowed to write.
      - name: Choose the file of skopeo's login
        run: echo "REGISTRY_AUTH_FILE=$RUNNER_TEMP/registry-auth.json" >> "$GITHUB_ENV"
      - name: Write the addresses and the checksums, and try the login at npm
        run: node tools/publish/main.ts prepare
      - name: Log in to the registry
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || (vars.OCI_REGISTRY == '' && github.token) || '' }}
        run: node tools/publish/main.ts login
      - name: Push the images
        run: node tools/publish/main.ts images
      - name: Push the charts
        run: node tools/publish/main.ts charts
      # This step cannot be undone, so it follows those that the package depends on.
      - name: Publish the npm package
        env:
          NPM_CONFIG_PROVENANCE: 'true'
        run: node tools/publish/main.ts package
      - name: Create the release on GitHub
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: node tools/publish/main.ts announce
