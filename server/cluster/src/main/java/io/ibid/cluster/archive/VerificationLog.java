package io.ibid.cluster.archive;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.peer.disk.FileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the checks of one database's archive have found. A local file keeps it across restarts, because a write to the
 * store would cost an idle database requests. Thread-safe, and no getter waits for the disk.
 */
final class VerificationLog {
    private static final Logger LOG = LoggerFactory.getLogger(VerificationLog.class);

    /** Beyond this many, the oldest damage is dropped, which is also the first to expire. */
    private static final int MAX_DAMAGES = 16;

    private static final long NEVER = 0;

    /** A chain that no restore can pass, and a sentence that names the object. */
    record Damage(ChainEnd chain, String problem) {}

    private final Path file;
    private final String location;

    private volatile long verifiedUs = NEVER;
    private volatile long largeBaseReadUs = NEVER;
    private volatile List<Damage> damages = List.of();

    /** Loads the file, unless it describes another archive. */
    VerificationLog(Path file, String location) {
        this.file = file;
        this.location = location;
        try {
            ByteReader in = new ByteReader(Files.readAllBytes(file));
            if (in.text().equals(location)) {
                load(in);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("The archive {} has not been verified yet", location);
        } catch (IOException | MalformedException e) {
            LOG.warn("Cannot read {}, so earlier verifications of the archive are unknown: {}", file, e.toString());
        }
    }

    private void load(ByteReader in) {
        long verified = in.fixed64();
        long largeBaseRead = in.fixed64();
        List<Damage> found = new ArrayList<>();
        while (in.remaining() > 0) {
            found.add(new Damage(new ChainEnd(in.text(), in.text(), in.varint()), in.text()));
        }
        verifiedUs = verified;
        largeBaseReadUs = largeBaseRead;
        damages = List.copyOf(found);
    }

    /** Returns when the chain of the newest state was last read back and found intact. */
    @Nullable
    Instant verified() {
        long timeUs = verifiedUs;
        return timeUs == NEVER ? null : Micros.toInstant(timeUs);
    }

    long largeBaseReadUs() {
        return largeBaseReadUs;
    }

    List<Damage> damages() {
        return damages;
    }

    synchronized void onVerified(long nowUs, boolean hasReadLargeBase) {
        verifiedUs = nowUs;
        if (hasReadLargeBase) {
            largeBaseReadUs = nowUs;
        }
        save();
    }

    /** Records damage, unless its chain is known to be damaged. */
    synchronized void add(Damage damage) {
        if (damages.stream()
                .noneMatch(known ->
                        known.chain().generation().equals(damage.chain().generation()))) {
            List<Damage> all = new ArrayList<>(damages);
            all.add(damage);
            damages = List.copyOf(all.subList(Math.max(0, all.size() - MAX_DAMAGES), all.size()));
            save();
        }
    }

    synchronized void remove(Damage damage) {
        damages = damages.stream().filter(known -> !known.equals(damage)).toList();
        save();
    }

    /** A full disk must not stop the archiving. */
    private void save() {
        ByteWriter out = new ByteWriter().text(location).fixed64(verifiedUs).fixed64(largeBaseReadUs);
        damages.forEach(damage -> out.text(damage.chain().base())
                .text(damage.chain().generation())
                .varint(damage.chain().write())
                .text(damage.problem()));
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Path folder = Objects.requireNonNull(file.getParent());
            if (Files.notExists(folder)) {
                Files.createDirectory(folder); // an idle leader has spooled nothing yet
            }
            Files.write(next, out.toByteArray());
            FileOperations.rename(next, file);
        } catch (IOException e) {
            LOG.warn("Cannot record the verification of the archive in {}: {}", file, e.toString());
        }
    }
}
