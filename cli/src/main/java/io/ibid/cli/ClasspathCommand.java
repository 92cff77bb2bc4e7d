package io.ibid.cli;

import io.ibid.transfer.message.CommandFailure;
import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ./ibid classpath}: those jars of this process that an app with the SDK needs. */
@Command(
        name = "classpath",
        description = "Print the class path of the SDK, for javac, java and jshell.",
        footerHeading = "%nExample:%n",
        footer = "  jshell --class-path \"$(./ibid classpath)\"")
final class ClasspathCommand implements Callable<Integer> {
    /** {@code ArchiveTest} compares this with the dependencies of ibid-peer. The other jars would replace an app's logging, for example. */
    private static final Pattern SDK_JAR =
            Pattern.compile("(ibid-(peer|core)|rocksdbjni|slf4j-api|re2j|jmdns|jspecify|annotations"
                    + "|jackson-(core|databind|annotations))-[0-9].*\\.jar");

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        String jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath().normalize())
                .filter(file ->
                        SDK_JAR.matcher(String.valueOf(file.getFileName())).matches())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        if (!jars.contains("ibid-peer-")) {
            throw CommandFailure.usage("this process does not run from Ibid's jars; use the launcher: ibid classpath");
        }
        spec.commandLine().getOut().println(jars);
        return 0;
    }
}
