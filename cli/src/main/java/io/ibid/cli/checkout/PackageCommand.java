package io.ibid.cli.checkout;

import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code ./ibid package}, for completion and {@code ./ibid help}. The launcher runs the command. */
@Command(
        name = "package",
        description = {
            "Build files of a release, and print their paths.",
            "By default these are ibid-VERSION.tar.gz and ibid-VERSION.zip, with bin/ibid and the manual."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid package --all --out ~/ibid-release")
public final class PackageCommand implements Callable<Integer> {
    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "The folder for the files, created when absent. Default: the current folder.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private @Nullable Path out;

    @Option(names = "--all", description = "Build every file of a release, its SBOM and SHA256SUMS.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean all;

    @Option(
            names = "--maven",
            description = "Build ibid-maven-VERSION.tar.gz instead, the libraries' Maven repository.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean maven;

    @Option(
            names = "--npm",
            description = "Build ibid-sdk-VERSION.tgz instead, the package for browsers and Node. Needs Node and npm.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean npm;

    @Option(
            names = "--react-native",
            description = "Build ibid-react-native-VERSION.tgz instead, the package for React Native on Android.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean reactNative;

    @Option(
            names = "--native",
            description =
                    "Build ibid-native-VERSION-PLATFORM.tar.gz instead, the library for C. Needs a C compiler, and on"
                            + " Linux x64 JDK 25 or GRAALVM_HOME, and about 10 minutes of processor time for the first build.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean nativeLibrary;

    @Option(
            names = "--sdk",
            paramLabel = "NAME",
            description = "Build the package of an SDK on the native library instead, such as cpp, rust or go.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private @Nullable String sdk;

    @Option(
            names = "--target",
            paramLabel = "PLATFORM",
            completionCandidates = Platforms.class,
            description = "Build that library or SDK for one of ${COMPLETION-CANDIDATES}. May be repeated."
                    + " Default: this machine's platform, which --all always builds.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private @Nullable List<String> targets;

    @Option(
            names = "--linked",
            description =
                    "Build the library for Linux x64 on a runtime that is linked from the JDK, as on other systems.")
    @SuppressWarnings("UnusedVariable") // the launcher reads it
    private boolean linked;

    static final class Platforms implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("linux-x64", "linux-arm64", "windows-x64").iterator();
        }
    }

    @Override
    public Integer call() {
        throw CommandFailure.usage(
                "run this command by the launcher, as: ./ibid package [--out DIR] [--all | --maven | --npm | --react-native | --native | --sdk NAME]");
    }
}
