package io.ibid.transfer;

import static io.ibid.transfer.file.TransferThreshold.IMPORT_SORTED_IDS;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_SUSPECTED_IDS;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.message.CommandFailure;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Finds an id that a file has twice, in bounded memory. It sorts 64-bit hashes of the ids, with an external merge sort
 * when there are many. Only if two hashes are equal is the file read again, to compare the ids themselves and to learn
 * their lines.
 */
final class DuplicateIds implements AutoCloseable {
    private final long[] hashes = new long[IMPORT_SORTED_IDS.intValue()];
    /** Temporary files, each with as many sorted hashes as the array holds. */
    private final List<SealedFile> runs = new ArrayList<>();

    private final boolean isEncrypted;
    private int count;

    private record Key(String collection, Value id) {}

    DuplicateIds(boolean isEncrypted) {
        this.isEncrypted = isEncrypted;
    }

    void add(Entry.Document document) {
        if (document.id().equals(Value.MISSING)) {
            return;
        }
        if (IMPORT_SORTED_IDS.isReachedBy(count)) {
            spill();
        }
        hashes[count++] = hash(document);
    }

    /** Hashes the collection and the id with FNV-1a. */
    private static long hash(Entry.Document document) {
        long hash = 0xcbf29ce484222325L + ((long) document.collection().hashCode() << 32);
        for (byte part : Cbor.encode(document.id())) {
            hash = (hash ^ Byte.toUnsignedInt(part)) * 0x100000001b3L;
        }
        return hash;
    }

    private void spill() {
        Arrays.sort(hashes);
        try {
            runs.add(SealedFile.temporary(Files.createTempFile("ibid-import-", ".ids"), isEncrypted));
            try (DataOutputStream out =
                    new DataOutputStream(new BufferedOutputStream(runs.getLast().write()))) {
                for (long hash : hashes) {
                    out.writeLong(hash);
                }
            }
        } catch (IOException unwritable) {
            throw failure(unwritable);
        }
        count = 0;
    }

    /**
     * Checks that no id was added twice.
     *
     * @throws CommandFailure naming a repeated id, and both its lines
     */
    void requireNone(EntrySource source, InputFile file) {
        Set<Long> suspects = repeatedHashes();
        if (suspects.isEmpty()) {
            return;
        }
        Map<Key, Long> lines = new HashMap<>();
        source.read(entry -> {
            if (entry instanceof Entry.Document document
                    && !document.id().equals(Value.MISSING)
                    && suspects.contains(hash(document))) {
                Long first = lines.putIfAbsent(new Key(document.collection(), document.id()), document.line());
                if (first != null) {
                    throw file.failure(
                            document.line(),
                            "the id " + Json.write(document.id()) + " is in line " + first
                                    + " already; --on-conflict nothing keeps the first document, --on-conflict update merges them");
                }
            }
        });
    }

    private Set<Long> repeatedHashes() {
        Arrays.sort(hashes, 0, count);
        ByteBuffer inMemory = ByteBuffer.allocate(count * Long.BYTES);
        inMemory.asLongBuffer().put(hashes, 0, count);
        List<Run> open = new ArrayList<>(List.of(new Run(new ByteArrayInputStream(inMemory.array()), count)));
        try {
            try {
                for (SealedFile run : runs) {
                    open.add(new Run(new BufferedInputStream(run.read()), hashes.length));
                }
                return merge(open);
            } finally {
                for (Run run : open) {
                    run.in.close();
                }
            }
        } catch (IOException unreadable) {
            throw failure(unreadable);
        }
    }

    private static Set<Long> merge(List<Run> runs) throws IOException {
        PriorityQueue<Run> queue = new PriorityQueue<>(Comparator.comparingLong(run -> run.current));
        for (Run run : runs) {
            run.advanceIn(queue);
        }
        Set<Long> repeated = new HashSet<>();
        Long previous = null;
        while (!queue.isEmpty() && !IMPORT_SUSPECTED_IDS.isReachedBy(repeated.size())) {
            Run smallest = queue.remove();
            if (previous != null && previous == smallest.current) {
                repeated.add(previous);
            }
            previous = smallest.current;
            smallest.advanceIn(queue);
        }
        return repeated;
    }

    /** A cursor over sorted hashes. */
    private static final class Run {
        private final DataInputStream in;
        private int left;
        private long current;

        Run(InputStream in, int count) {
            this.in = new DataInputStream(in);
            this.left = count;
        }

        /** Moves to the next hash and adds this cursor to the queue, unless the run is exhausted. */
        void advanceIn(PriorityQueue<Run> queue) throws IOException {
            if (left-- > 0) {
                current = in.readLong();
                queue.add(this);
            }
        }
    }

    private static CommandFailure failure(IOException cause) {
        return CommandFailure.failure("cannot use a temporary file to look for repeated ids: " + cause);
    }

    @Override
    public void close() {
        runs.forEach(run -> FileOperations.discard(run.path()));
    }
}
