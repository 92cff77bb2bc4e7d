package io.ibid.acceptance;

import io.ibid.testkit.Command;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts Java as the launcher does: with a class data archive, which saves each process a third of its startup time.
 * Only jars can be archived. If a build has made none, processes still start, but more slowly.
 */
public final class Launched {
    private static final List<File> ENTRIES = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.endsWith("test-classes"))
            .filter(entry -> !Path.of(entry).endsWith("dev/acceptance/target/classes")) // empty, and no jar
            .map(File::new)
            .toList();

    /** The class path of {@code ibid}. */
    public static final String CLASS_PATH =
            String.join(File.pathSeparator, ENTRIES.stream().map(File::getPath).toList());

    private static final Path ARCHIVE = ENTRIES.getFirst().toPath().resolveSibling("classes.jsa");

    static {
        try (FileChannel file = FileChannel.open(
                        Path.of(ARCHIVE + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock lock = file.lock()) { // several JVMs share the tests
            long made = ARCHIVE.toFile().lastModified();
            if (lock.isValid()
                    && ENTRIES.stream().allMatch(File::isFile)
                    && ENTRIES.stream().anyMatch(jar -> jar.lastModified() >= made)) {
                archive();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot archive the classes", e);
        }
    }

    private Launched() {}

    /** A command that begins with {@code java} and these flags. */
    public static List<String> java(String... flags) {
        List<String> command = command("-XX:SharedArchiveFile=" + ARCHIVE);
        command.addAll(List.of(flags));
        return command;
    }

    /** A command that begins with {@code ibid}, in a JVM with these flags. */
    public static List<String> ibid(String... flags) {
        List<String> command = java(flags);
        command.addAll(List.of("-cp", CLASS_PATH, "io.ibid.cli.Main"));
        return command;
    }

    private static List<String> command(String archive) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            // Passes on the flags that allow native code on newer JDKs, enable large pages, and choose the compilers.
            if (flag.startsWith("--")
                    || flag.matches(".*(IgnoreUnrecognizedVMOptions|HugePages|TieredStopAtLevel=1)")) {
                command.add(flag);
            }
        }
        command.addAll(List.of("-Xlog:disable", "-Xlog:all=error:stderr", "-Xlog:cds=off:stderr", archive));
        return command;
    }

    /** Archives the classes that a server has loaded when it is ready. */
    private static void archive() throws IOException {
        List<String> command = command("-XX:ArchiveClassesAtExit=" + ARCHIVE);
        command.addAll(List.of("-cp", CLASS_PATH, "io.ibid.cli.Main", "serve"));
        command.addAll(List.of("--data", ARCHIVE.resolveSibling("archived").toString()));
        command.addAll(List.of("--http", "127.0.0.1:0", "--peer", "127.0.0.1:0"));
        Process server =
                Command.of(command).errorsTo(ProcessBuilder.Redirect.DISCARD).start();
        server.inputReader().readLine();
        server.destroy();
        server.onExit().join();
    }
}
