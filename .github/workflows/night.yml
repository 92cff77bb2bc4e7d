name: Night

on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency: night-${{ github.ref }}

defaults:
  run:
    shell: bash

jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25}
      - id: list
        run: ./ibid test --parts | jq --raw-input --null-input --raw-output '"names=\([inputs])"' >> "$GITHUB_OUTPUT"

  # The part `storms` chooses new seeds in each run, and prints the first one.
  long:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    uses: ./.github/workflows/debian.yml
    with:
      name: ${{ matrix.part }}
      command: .ci/run --long ${{ matrix.part }}
      minutes: 240

  # As in a release, Linux on x64 builds the libraries for Windows and Arm.
  libraries:
    uses: ./.github/workflows/debian.yml
    with:
      name: libraries
      command: .ci/package.sh --native --target windows-x64 --target linux-arm64 --out target/libraries
      files: target/libraries
      minutes: 120

  c:
    needs: libraries
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: windows-2025, platform: windows-x64}
          - {runner: ubuntu-24.04-arm, platform: linux-arm64}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/download-artifact@v8
        with: {name: libraries}
      - run: dev/targets/system.sh c ibid-native-*-${{ matrix.platform }}.tar.gz
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: logs-c-${{ matrix.platform }}-${{ github.run_attempt }}
          path: "*/*/target/fast/surefire-reports"
          include-hidden-files: true
          retention-days: 14

  c-macos:
    runs-on: macos-26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - run: ./ibid package --native
      - run: dev/targets/system.sh c ibid-native-*.tar.gz
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: logs-c-macos-${{ github.run_attempt }}
          path: "*/*/target/fast/surefire-reports"
          include-hidden-files: true
          retention-days: 14

  android:
    strategy:
      fail-fast: false
      matrix:
        api: ["26", "37.0"]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      # A rule outlasts udev's next reset of the device, which chmod would not.
      - name: Let the emulator use KVM
        run: |
          sudo tee /etc/udev/rules.d/99-emulator.rules <<< 'KERNEL=="kvm", MODE="0666"'
          sudo udevadm control --reload
          sudo udevadm trigger --settle /dev/kvm
      - run: dev/targets/android.sh ${{ matrix.api }}
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: logs-android-${{ matrix.api }}-${{ github.run_attempt }}
          path: .ibid/android/*.log
          include-hidden-files: true
          retention-days: 14

  safari:
    runs-on: macos-26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - run: sudo safaridriver --enable
      - run: dev/targets/safari.sh
