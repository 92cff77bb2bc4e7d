# The job that the other workflows use for Linux on x64.
name: Debian

on:
  workflow_call:
    inputs:
      name:
        description: Names the job's artifacts, and is unique in a run.
        type: string
        required: true
      command:
        description: A script of this repository and its arguments, separated by blanks.
        type: string
        required: true
      minutes:
        description: The timeout.
        type: number
        default: 60
      files:
        description: A folder that the command writes, and that becomes an artifact.
        type: string
        default: ""
      fills-cache:
        description: Whether the command only fills the Maven cache, and so need not run if that is current.
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  debian:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes }}
    steps:
      # Tests build earlier releases from their commits.
      - uses: actions/checkout@v7
        with: {persist-credentials: false, fetch-depth: 0}
      # Files for users are built from fresh downloads.
      - if: inputs.files == ''
        id: maven
        uses: actions/cache/restore@v6
        with:
          path: ~/.m2/repository
          key: debian-maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: debian-maven-
      - name: ${{ inputs.command }}
        if: ${{ !inputs.fills-cache || steps.maven.outputs.cache-hit != 'true' }}
        run: read -r -a words <<< "$COMMAND" && .ci/debian.sh "${words[@]}"
        env:
          COMMAND: ${{ inputs.command }}
      # A saved cache never changes, so only the job that builds every module saves it.
      - if: inputs.fills-cache && steps.maven.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: ~/.m2/repository
          key: ${{ steps.maven.outputs.cache-primary-key }}
      - if: inputs.files != ''
        uses: actions/upload-artifact@v7
        with:
          name: ${{ inputs.name }}
          path: ${{ inputs.files }}
          if-no-files-found: error
          overwrite: true
      - if: failure() || cancelled()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ inputs.name }}-${{ github.run_attempt }}
          path: .ibid/**/*.log
          include-hidden-files: true
          retention-days: 14
