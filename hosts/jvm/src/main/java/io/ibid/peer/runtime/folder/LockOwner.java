package io.ibid.peer.runtime.folder;

import io.ibid.peer.platform.Processes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The process that a lock file names. A killed process leaves its name there, and a copy of an open folder has it too,
 * so the name alone does not block another process.
 *
 * @param signature when the process started and which file it locked; empty where that is unknown
 */
record LockOwner(long pid, String signature) {
    /**
     * The text always has this length, because truncating a file and writing it again costs a commit of the file
     * system's journal.
     */
    private static final int TEXT_BYTES = 256;

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})\\s*(.*)", Pattern.DOTALL);

    private static final long OWN_ID = Processes.currentId();
    private static final Optional<Instant> OWN_START = Processes.currentStart();

    static LockOwner thisProcess(Path file) throws IOException {
        return new LockOwner(OWN_ID, signature(OWN_START, file));
    }

    /** Returns the owner, or null if the file names none. */
    static @Nullable LockOwner read(RandomAccessFile content) throws IOException {
        byte[] bytes = new byte[TEXT_BYTES];
        content.seek(0);
        int length = Math.max(0, content.read(bytes));
        Matcher text = TEXT.matcher(new String(bytes, 0, length, StandardCharsets.US_ASCII).strip());
        return text.matches() ? new LockOwner(Long.parseLong(text.group(1)), text.group(2)) : null;
    }

    /**
     * Writes the owner. The first 32 bytes hold only the process id, because earlier versions read and overwrite no
     * more than these.
     */
    static void write(RandomAccessFile content, @Nullable LockOwner owner) throws IOException {
        String text = owner == null ? "" : padded(Long.toString(owner.pid), 32) + owner.signature;
        content.seek(0);
        content.write(padded(text, TEXT_BYTES).getBytes(StandardCharsets.US_ASCII));
    }

    private static String padded(String text, int length) {
        return (text + " ".repeat(length)).substring(0, length - 1) + "\n";
    }

    /**
     * Returns whether this is another process that still uses the file. That is false for a dead process, a zombie, a
     * reused id and a copied file.
     */
    boolean stillHolds(Path file) throws IOException {
        if (isThisProcess()) {
            return false; // DirectoryLock finds the other copies of the library in this process
        }
        if (Files.exists(Path.of("/proc/self/task", Long.toString(pid)))) {
            return false; // a thread of this process has reused the id, and would show our own descriptor
        }
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
            for (Path descriptor : descriptors) {
                if (isSameFile(descriptor, file)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | DirectoryIteratorException notLinuxOrNotOurs) {
            return !signature.isEmpty() && signature.equals(signature(Processes.startOf(pid), file));
        }
    }

    private static boolean isSameFile(Path descriptor, Path file) {
        try {
            return Files.isSameFile(descriptor, file);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    private static String signature(Optional<Instant> processStart, Path file) throws IOException {
        Object fileKey = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        // Windows has no file keys, and never drops the lock of a living process.
        return fileKey == null
                ? ""
                : processStart
                        .map(start -> start.toEpochMilli() + " " + fileKey)
                        .orElse("");
    }

    private boolean isThisProcess() {
        return pid == OWN_ID;
    }

    @Override
    public String toString() {
        return isThisProcess() ? "this process" : "process " + pid;
    }
}
