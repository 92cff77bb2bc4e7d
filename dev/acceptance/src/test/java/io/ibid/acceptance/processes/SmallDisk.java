package io.ibid.acceptance.processes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A file system of a few megabytes, mounted in the namespace of a process that ends with the test. */
final class SmallDisk implements AutoCloseable {
    private final Process holder;
    private final Path mountPoint;
    private final Path root;

    SmallDisk(Path mountPoint, int megabytes) throws IOException {
        this.mountPoint = Files.createDirectories(mountPoint);
        holder = Command.of(
                        Programs.require("unshare").toString(),
                        "--map-root-user",
                        "--mount",
                        "sh",
                        "-c",
                        "mount -t tmpfs -o size=\"$1\"m small \"$0\" && echo ready && exec cat",
                        mountPoint.toString(),
                        String.valueOf(megabytes))
                .start();
        String line = holder.inputReader(StandardCharsets.UTF_8).readLine();
        assumeTrue("ready".equals(line), "cannot mount a file system: " + line);
        root = Path.of("/proc/" + holder.pid() + "/root" + mountPoint);
    }

    /** The disk as this process reaches it. */
    Path root() {
        return root;
    }

    /** The disk as a process sees it that was started by the {@link #launcher}. */
    Path mountPoint() {
        return mountPoint;
    }

    List<String> launcher() {
        String nsenter = Programs.require("nsenter").toString();
        return List.of(nsenter, "--target=" + holder.pid(), "--user", "--mount", "--preserve-credentials");
    }

    /** Fills the disk until only {@code leftBytes} are free. */
    void fill(long leftBytes) throws IOException {
        byte[] page = new byte[4096];
        try (OutputStream filler = Files.newOutputStream(root.resolve("filler"))) {
            while (root.toFile().getUsableSpace() > leftBytes) {
                filler.write(page);
            }
        }
    }

    void free() throws IOException {
        Files.delete(root.resolve("filler"));
    }

    @Override
    public void close() {
        holder.destroyForcibly();
    }
}
