#!/usr/bin/env bash
# Writes the NuGet package with the native library of each platform inside. `./ibid package --sdk csharp` runs this script.
# requires: dotnet
# platforms: together
set -euo pipefail
# shellcheck source=../packaging.sh
. ../packaging.sh

# The project packs this folder as it is.
export IBID_PACKAGE_FILES=$IBID_WORK/files

add_platform() {
  local runtime licenses
  runtime=$IBID_PACKAGE_FILES/runtimes/$(sed -e 's/^windows/win/' -e 's/^macos/osx/' -e 's/^linux-\(.*\)-musl$/linux-musl-\1/' <<< "$1")
  copy_library "$1" "$2" "$runtime/native"
  # IbidSDK.targets explains this place.
  if [ -d "$runtime/native/ibid-runtime" ]; then mv "$runtime/native/ibid-runtime" "$runtime"; fi
  licenses=$(platform_folder "$IBID_PACKAGE_FILES/licenses" "$1")
  mkdir -p "$licenses"
  cp -RL "$2/licenses/." "$licenses"
}
for_each_platform add_platform

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=true
# A newer .NET's analyzers must not keep a user from the package.
dotnet pack src --disable-build-servers --artifacts-path "$IBID_WORK" --output "$IBID_OUT" \
  -p:Version="$IBID_VERSION" -p:RunAnalyzers=false -p:ContinuousIntegrationBuild=true -p:PathMap="$PWD=/ibid" -p:DebugType=embedded
