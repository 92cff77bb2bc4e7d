package io.ibid.suite;

import java.io.IOException;
import java.util.Optional;

/** Tells a contributor how to get a program for whose lack tests were skipped. */
final class InstallAdvice {
    private InstallAdvice() {}

    static String of(String program, SourceTree tree) throws IOException {
        String advice = switch (program) {
            case "weed" -> "weed. Install SeaweedFS: micromamba install --channel conda-forge seaweedfs";
            case "node26" -> "Node 26. Put it on the PATH: micromamba install --channel conda-forge nodejs=26";
            case "dotnet" -> ".NET 10. Install its SDK, and put dotnet on the PATH";
            case "swift" -> "Swift 6. Install it, or debootstrap and then: sudo sdks/swift/toolchain.sh install";
            case "ziglang" ->
                "ziglang. Set IBID_ZIGLANG to a new folder, and then: pip3 install --target $IBID_ZIGLANG ziglang==0.17.1";
            case "wine" ->
                "Wine. Install debootstrap and micromamba, and then: sudo dev/targets/chroot.sh install wine";
            case "webkit" -> "WebKitGTK. Install debootstrap, and then: sudo dev/targets/chroot.sh install webkit";
            case "postgres" -> "PostgreSQL. On Debian: sudo apt-get install postgresql. Or set IBID_POSTGRES_BIN";
            case "dart" -> "Dart 3.12. Install its SDK, and put dart on the PATH; .ci/run installs it from conda-forge";
            case "flutter" -> "Flutter. On Debian: sudo sdks/flutter/toolchain.sh install";
            case "go" -> "Go 1.27 or newer. Put it on the PATH: micromamba install --channel conda-forge go-nocgo";
            case "cargo", "rustfmt" ->
                program + ". Put Rust 1.100 or newer on the PATH: micromamba install --channel conda-forge rust";
            case "npm" -> "npm. Put it on the PATH with Node 26: micromamba install --channel conda-forge nodejs=26";
            case "mvn" -> "mvn. Put Maven 3.10 on the PATH: micromamba install --channel conda-forge maven";
            case "apt-get" -> "apt-get. They download Debian's packages, so run them on Debian";
            case "actionlint", "gradle" ->
                program + ". Install it: micromamba install --channel conda-forge " + program;
            case "jdk17" -> "JDK 17. Install one, and set JAVA_HOME_17 unless it is in a usual folder";
            default -> program + ". " + fromDebian(program, tree).orElse("Install it, and put it on the PATH");
        };
        return "Tests were skipped for lack of " + advice;
    }

    private static Optional<String> fromDebian(String program, SourceTree tree) throws IOException {
        return tree.text(".ci/programs")
                .lines()
                .filter(line -> line.startsWith(program + " "))
                .map(line -> "On Debian: sudo apt-get install " + line.split(" ")[1])
                .findFirst();
    }
}
