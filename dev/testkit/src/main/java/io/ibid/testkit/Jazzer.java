package io.ibid.testkit;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs Jazzer, the coverage-guided fuzzer, on a {@link FuzzTarget}. It gets a process of its own, because it
 * instruments classes as they load, and ends the JVM at a finding. An exception, an input that exhausts the heap, and
 * one that takes too long are findings.
 */
public final class Jazzer {
    /** Processor time, so that a busy machine fuzzes as much as an idle one. */
    private static final int SECONDS = Integer.getInteger("ibid.fuzz.seconds", 30);

    private static final int WALL_SECONDS_MAX = 8 * SECONDS;
    private static final int INPUT_SECONDS_MAX = 60;
    private static final int INPUT_BYTES_MAX = 4_096;

    /** Fuzzing ends when this file in the working folder is not empty. */
    private static final Path STOP_FILE = Path.of("stop");

    /** Our code, and the libraries that parse for it. */
    private static final String INSTRUMENTED = String.join(
            File.pathSeparator, "io.ibid.**", "org.apache.james.**", "com.fasterxml.jackson.core.**", "de.siegmar.**");

    private static final Pattern LAST_STATUS = Pattern.compile("#\\d+\\s+DONE\\s+cov: [1-9].*");

    private static final Pattern PROGRESS = Pattern.compile("(INFO:|#\\d).*");

    /** Set in Jazzer's process only. */
    private static @Nullable Run run;

    /** Feeds the target. Its time begins after the seeds, whose classes had to be instrumented. */
    private static final class Run {
        private final FuzzTarget target;
        private int seedsLeft;
        private Duration end = Duration.ZERO;

        Run(FuzzTarget target, int seeds) {
            this.target = target;
            this.seedsLeft = seeds;
        }

        void feed(byte[] input) throws Exception {
            target.accepts(input);
            if (seedsLeft > 0) {
                seedsLeft--;
                end = ProcessorTime.used().plusSeconds(SECONDS);
            } else if (ProcessorTime.used().compareTo(end) > 0) {
                Files.writeString(STOP_FILE, "stop");
            }
        }
    }

    private Jazzer() {}

    /** Fails with Jazzer's report, which has the input in Base64 and names the file that holds it. */
    static void fuzz(FuzzTarget target, Path folder) throws Exception {
        Path corpus = Files.createDirectory(folder.resolve("corpus"));
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(corpus.resolve("seed-" + i), seeds.get(i));
        }
        Command.Result result = Command.java(
                        "-Xmx512m",
                        "-Xss4m", // as the threads that prepare statements
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-OmitStackTraceInFastThrow",
                        "-XX:+EnableDynamicAgentLoading",
                        "-Dibid.fuzz.seconds=" + SECONDS,
                        "-Djava.io.tmpdir=" + folder,
                        "-Dlogback.configurationFile=" + System.getProperty("logback.configurationFile", ""))
                .arguments("-cp", System.getProperty("java.class.path"), "com.code_intelligence.jazzer.Jazzer")
                .arguments(
                        "--target_class=" + Jazzer.class.getName(),
                        "--target_args=" + target.getClass().getName() + " " + seeds.size(),
                        "--instrumentation_includes=" + INSTRUMENTED,
                        "--custom_hook_includes=" + INSTRUMENTED,
                        "-stop_file=" + STOP_FILE,
                        "-max_total_time=" + WALL_SECONDS_MAX,
                        "-timeout=" + INPUT_SECONDS_MAX,
                        "-max_len=" + INPUT_BYTES_MAX,
                        "-artifact_prefix=" + folder + "/",
                        corpus)
                .in(folder)
                .run();

        String output = result.output();
        Matcher status = LAST_STATUS.matcher(output);
        if (result.code() != 0 || !status.find()) {
            throw new AssertionError("Jazzer exited with " + result.code() + ":\n"
                    + output.lines()
                            .filter(PROGRESS.asMatchPredicate().negate())
                            .collect(joining("\n")));
        }
        System.out.println(target.getClass().getSimpleName() + ": " + status.group());
    }

    /** Called by Jazzer, with the name of the target's class and the number of seeds. */
    public static void fuzzerInitialize(String[] arguments) throws ReflectiveOperationException {
        var constructor =
                Class.forName(arguments[0]).asSubclass(FuzzTarget.class).getDeclaredConstructor();
        constructor.setAccessible(true);
        run = new Run(constructor.newInstance(), Integer.parseInt(arguments[1]));
    }

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        Objects.requireNonNull(run).feed(input);
    }
}
