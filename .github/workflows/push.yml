name: Push

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: push-${{ github.ref }}
  cancel-in-progress: ${{ github.ref_name != github.event.repository.default_branch }}

jobs:
  # After a change of a POM, this job downloads the dependencies once for all that wait for it.
  cache:
    uses: ./.github/workflows/debian.yml
    with:
      name: cache
      command: .ci/run --step checks
      fills-cache: true

  step:
    needs: cache
    if: ${{ !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        step: [checks, core, simulation, devices, servers, alone]
    uses: ./.github/workflows/debian.yml
    with:
      name: ${{ matrix.step }}
      command: .ci/run --step ${{ matrix.step }}

  sdk:
    needs: cache
    if: ${{ !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        path:
          - sdks/android
          - sdks/cpp
          - sdks/csharp
          - sdks/dart
          - sdks/flutter
          - sdks/go
          - sdks/python
          - sdks/java
          - sdks/java-rocksdb
          - sdks/js
          - sdks/junit
          - sdks/kotlin
          - sdks/node
          - sdks/rust
          - sdks/spring
          - sdks/swift
    uses: ./.github/workflows/debian.yml
    with:
      name: sdk-${{ strategy.job-index }}
      command: .ci/run ${{ matrix.path }}

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - run: dev/targets/image.sh
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: logs-image-${{ github.run_attempt }}
          path: .ibid/**/*.log
          include-hidden-files: true
          retention-days: 14

  system:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-26, windows-2025, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - run: dev/targets/system.sh java
        shell: bash
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.runner }}-${{ github.run_attempt }}
          path: "*/*/target/fast/surefire-reports"
          include-hidden-files: true
          retention-days: 14
