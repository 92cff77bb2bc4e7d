package io.ibid.suite;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** The command {@code ./ibid test}. The launcher passes the checkout as a property, and Maven in {@code MAVEN}. */
public final class SuiteMain {
    private static final int FAILURE = 1;
    private static final int USAGE = 2;

    private SuiteMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
        Path maven = Path.of(System.getenv("MAVEN")).toAbsolutePath();
        System.exit(run(Path.of(System.getProperty("ibid.checkout")), maven, List.of(arguments)));
    }

    /** Returns the exit code. */
    static int run(Path root, Path maven, List<String> arguments) throws InterruptedException {
        try {
            return execute(root, maven, arguments) ? 0 : FAILURE;
        } catch (SuiteUsageException e) {
            System.err.println("error: " + e.getMessage());
            return USAGE;
        } catch (IOException e) {
            System.err.println("error: the tests cannot run: " + e);
            return FAILURE;
        }
    }

    private static boolean execute(Path root, Path maven, List<String> arguments)
            throws IOException, InterruptedException {
        if (arguments.contains("--help") || arguments.contains("-h")) {
            System.out.print(SuiteOptions.help());
            return true;
        }
        if (arguments.contains("--parts")) {
            Stream.of(LongPart.values()).forEach(System.out::println);
            return true;
        }
        SuiteOptions options = SuiteOptions.parse(root, arguments);
        try (FileChannel lock = FileChannel.open(
                root.resolve(".ibid/test.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                System.err.println("waiting for another ./ibid test …");
                lock.lock();
            }
            return new SuiteRun(Workspace.read(root, maven, options)).run();
        }
    }
}
