package io.ibid.cli;

import io.ibid.cli.terminal.ChildJvm;
import io.ibid.cli.terminal.WindowsArguments;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.runtime.folder.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes the class cache of a launcher from a {@link TrainingRun}. The cache appears by a rename, so several writers
 * and readers may run at once. The writer ends with the process that started it. See docs/internals/decisions/build.md.
 */
public final class ClassCacheWriter {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(6);
    private static final long PARENT_CHECK_MS = 100;
    /** An older scratch folder was left by a writer that was killed. */
    private static final Duration SCRATCH_AGE_MAX = Duration.ofHours(1);

    private static final String SCRATCH_PREFIX = "training-";
    private static final String RECORDING = "recording";
    private static final String OUTPUT = "classes";

    private final Optional<ProcessHandle> parent = ProcessHandle.current().parent();
    private final Path scratch;
    private @Nullable Process child;
    private boolean isClosed;

    private ClassCacheWriter(Path scratch) {
        this.scratch = scratch;
    }

    /** The argument is the cache, named {@code classes-CHECKSUM-JAVA.aot} or {@code classes-CHECKSUM-JAVA.jsa}. */
    public static void main(String[] arguments) throws InterruptedException {
        Path cache = Path.of(WindowsArguments.orElse(arguments)[0]).toAbsolutePath();
        Path folder = cache.resolveSibling("");
        try {
            Files.createDirectories(folder);
            ClassCacheWriter writer = new ClassCacheWriter(Files.createTempDirectory(folder, SCRATCH_PREFIX));
            Runtime.getRuntime().addShutdownHook(new Thread(writer::close));
            discardOutdated(folder, cache.getFileName().toString());
            writer.write(cache);
        } catch (IOException e) {
            System.err.println("warning: cannot write the class cache " + cache + ": " + e);
            System.exit(1);
        }
    }

    /** Deletes the other caches for the same major version of Java, and abandoned scratch folders. */
    private static void discardOutdated(Path folder, String current) throws IOException {
        String suffix = current.substring(current.lastIndexOf('-'));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                long ageMs = System.currentTimeMillis() - file.toFile().lastModified();
                if (name.startsWith("classes-") && name.endsWith(suffix) && !name.equals(current)) {
                    FileOperations.discard(file);
                } else if (name.startsWith(SCRATCH_PREFIX) && ageMs > SCRATCH_AGE_MAX.toMillis()) {
                    discardScratch(file);
                }
            }
        }
    }

    private void write(Path cache) throws IOException, InterruptedException {
        if (cache.toString().endsWith(".aot")) {
            run("-XX:AOTMode=record", "-XX:AOTConfiguration=" + RECORDING);
            // Machine code stays out of the cache, because it may not run on another processor.
            run(
                    "-XX:AOTMode=create",
                    "-XX:AOTConfiguration=" + RECORDING,
                    "-XX:AOTCache=" + OUTPUT,
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-AOTAdapterCaching");
        } else {
            run("-XX:ArchiveClassesAtExit=" + OUTPUT);
        }
        Path output = scratch.resolve(OUTPUT);
        // Java makes its output read-only, which on Windows would prevent its replacement.
        if (!output.toFile().setWritable(true)) {
            throw failure("has written no cache");
        }
        FileOperations.fsync(output);
        FileOperations.rename(output, cache);
    }

    private void run(String... options) throws IOException, InterruptedException {
        ProcessBuilder command = ChildJvm.of(TrainingRun.class.getName(), List.of())
                .directory(scratch.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile());
        command.command().addAll(1, List.of(options));
        // These variables would point the commands at the user's folders and servers.
        command.environment().keySet().removeIf(name -> name.matches("(?i)IBID_.*"));
        Process process = start(command);
        long deadlineNs = System.nanoTime() + STEP_TIMEOUT.toNanos();
        while (!process.waitFor(PARENT_CHECK_MS, TimeUnit.MILLISECONDS)) {
            if (!parent.map(ProcessHandle::isAlive).orElse(true)) {
                throw new IOException("the launcher was stopped");
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw failure("has not ended within " + STEP_TIMEOUT.toMinutes() + " minutes");
            }
        }
        if (process.exitValue() != 0) {
            throw failure("has exited with " + process.exitValue());
        }
    }

    private IOException failure(String outcome) throws IOException {
        String output = new String(Files.readAllBytes(log()), StandardCharsets.UTF_8);
        return new IOException(("the training run " + outcome + "\n" + output).strip());
    }

    private Path log() {
        return scratch.resolve("log");
    }

    private synchronized Process start(ProcessBuilder command) throws IOException {
        if (isClosed) {
            throw new IOException("the launcher was stopped");
        }
        child = command.start();
        return child;
    }

    private synchronized void close() {
        isClosed = true;
        if (child != null) {
            child.destroyForcibly().onExit().join();
        }
        discardScratch(scratch);
    }

    /** Windows deletes no read-only file. */
    private static void discardScratch(Path folder) {
        List.of(RECORDING, OUTPUT).forEach(name -> folder.resolve(name).toFile().setWritable(true));
        FileTree.discard(folder);
    }
}
