# Publishes the manual. In the repository's settings, the source of Pages must be "GitHub Actions".
name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages

jobs:
  address:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      pages: read
    outputs:
      url: ${{ steps.pages.outputs.base_url }}
    steps:
      - id: pages
        uses: actions/configure-pages@v6

  build:
    needs: address
    uses: ./.github/workflows/debian.yml
    with:
      name: site
      command: >-
        .ci/site.sh --out target/site --site-url ${{ needs.address.outputs.url }}/
        --sources-url ${{ github.server_url }}/${{ github.repository }}/tree/${{ github.sha }}
      files: target/site

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/download-artifact@v8
        with: {name: site, path: site}
      - uses: actions/upload-pages-artifact@v5
        with: {path: site}
      - id: deployment
        uses: actions/deploy-pages@v5
