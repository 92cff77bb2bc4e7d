package io.ibid.suite;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** One Maven in the background, with its own log. */
record MavenProcess(String name, Process process, Path logFile, long startedNanos) {
    static final int USUAL_PRIORITY = 0;
    static final int LOW_PRIORITY = 10;

    private static final Pattern CLASS_ENDED = Pattern.compile("] Tests run: (\\d+), .* -- in ");
    private static final Pattern FAILED_CLASS = Pattern.compile("] Tests run: .* <<< ");
    private static final Pattern MODULE = Pattern.compile("] --- .* @ (\\S+) ---");

    static MavenProcess start(
            Workspace workspace, String name, int niceness, Map<String, String> variables, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "nice", "-n", String.valueOf(niceness), workspace.maven().toString(), "-B", "-Dstyle.color=never"));
        command.addAll(workspace.options().forMaven());
        command.addAll(arguments);
        Path log = workspace.home("test/" + name + ".log");
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(variables);
        Process process = builder.directory(workspace.root().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        process.getOutputStream().close();
        return new MavenProcess(name, process, log, System.nanoTime());
    }

    String log() throws IOException {
        return LocalSystem.read(logFile);
    }

    /** Returns whether Maven has done all of its work. Tests may have failed, but none of their JVMs has crashed. */
    boolean hasSucceeded() throws IOException {
        return process.exitValue() == 0 && !log().contains("SurefireBooterForkException");
    }

    long seconds() {
        return Duration.ofNanos(System.nanoTime() - startedNanos).toSeconds();
    }

    int testsSoFar() throws IOException {
        return CLASS_ENDED
                .matcher(log())
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .sum();
    }

    /** Returns the modules that an ended Maven has built without an error. One that was killed vouches for none. */
    Set<String> completedArtifacts() throws IOException {
        String log = log();
        if (process.exitValue() != 0 && !log.contains(" on project ")) {
            return Set.of();
        }
        return artifacts().stream()
                .distinct()
                .filter(artifact -> !log.contains(" on project " + artifact + ":"))
                .collect(toSet());
    }

    boolean hasLoggedFailedTest() throws IOException {
        return FAILED_CLASS.matcher(log()).find();
    }

    /** Returns the artifact of each goal that Maven has begun, in order. */
    List<String> artifacts() throws IOException {
        return MODULE.matcher(log()).results().map(match -> match.group(1)).toList();
    }
}
