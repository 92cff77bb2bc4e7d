# Builds every file of a release, with the SBOM and SHA256SUMS, as the artifact `release`. It publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  files:
    uses: ./.github/workflows/debian.yml
    with:
      name: release
      command: .ci/package.sh --all --target windows-x64 --target linux-arm64 --out target/release
      files: target/release
      minutes: 180
