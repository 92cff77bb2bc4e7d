package io.ibid.core.store.image;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.platform.Hex;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A server's refused versions, in two namespaces of the local state, so backups and replicas have them. One holds the
 * {@link RefusedVersion}s of each document under its hash, and the other the delta of each open version. Stateless.
 */
public final class RefusedTable {
    private static final String DOCUMENTS = "refused";
    private static final String DELTAS = "refused deltas";
    private static final int DOCUMENT_HASH_BYTES = 10;
    private static final int VERSION_HASH_BYTES = 6;
    private static final List<byte[]> PREFIXES = List.of(
            LocalStateTable.prefix(DOCUMENTS).toByteArray(),
            LocalStateTable.prefix(DELTAS).toByteArray());

    private RefusedTable() {}

    static boolean contains(byte[] key) {
        return PREFIXES.stream()
                .anyMatch(prefix ->
                        key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length));
    }

    public static boolean isEmpty(Snapshot snapshot) {
        return LocalStateTable.isEmpty(snapshot, DOCUMENTS);
    }

    public static String hashOf(DocumentKey document) {
        return hash(
                new ByteWriter().text(document.collection()).bytes(document.id().bytes()), DOCUMENT_HASH_BYTES);
    }

    public static String newId(DocumentKey document, long author, VersionVector version, long nowMs) {
        ByteWriter identity = new ByteWriter().fixed64(author).zigzag(nowMs);
        version.write(identity);
        return hashOf(document) + hash(identity, VERSION_HASH_BYTES);
    }

    /** Returns the hash of the document that an id names. The id may be any text. */
    public static String hashIn(String id) {
        return id.substring(0, Math.min(id.length(), 2 * DOCUMENT_HASH_BYTES));
    }

    private static String hash(ByteWriter content, int bytes) {
        return Hex.format(Sha256.digest().digest(content.toByteArray()), 0, bytes);
    }

    public static List<RefusedVersion> versions(Snapshot snapshot, String hash) {
        return decode(LocalStateTable.get(snapshot, DOCUMENTS, hash));
    }

    /** Visits the hash and the versions of each document from this hash on, until the visitor returns false. */
    public static void scan(Snapshot snapshot, String from, BiPredicate<String, List<RefusedVersion>> visitor) {
        LocalStateTable.scan(snapshot, DOCUMENTS, from, (hash, stored) -> visitor.test(hash, decode(stored)));
    }

    private static List<RefusedVersion> decode(@Nullable Value stored) {
        List<RefusedVersion> versions = new ArrayList<>();
        if (stored instanceof Value.Binary binary) {
            for (ByteReader in = new ByteReader(binary.bytes()); in.remaining() > 0; ) {
                versions.add(RefusedVersion.read(in));
            }
        }
        return versions;
    }

    /** Returns null if the version is closed. */
    public static @Nullable Delta delta(Snapshot snapshot, String id) {
        return LocalStateTable.get(snapshot, DELTAS, id) instanceof Value.Binary binary
                ? DeltaCodec.decode(binary.bytes())
                : null;
    }

    public static SidePut putDelta(String id, byte[] encoded) {
        return LocalStateTable.put(DELTAS, id, new Value.Binary(encoded));
    }

    /** Returns the writes that replace a document's versions, and remove the deltas of those that are not open afterwards. */
    public static List<SidePut> replacement(String hash, List<RefusedVersion> before, List<RefusedVersion> after) {
        List<SidePut> puts = new ArrayList<>();
        if (!before.equals(after)) {
            for (RefusedVersion version : before) {
                if (version.details() != null && !after.contains(version)) {
                    puts.add(LocalStateTable.put(DELTAS, version.id(), null));
                }
            }
            ByteWriter out = new ByteWriter();
            after.forEach(version -> version.write(out));
            puts.add(
                    LocalStateTable.put(DOCUMENTS, hash, after.isEmpty() ? null : new Value.Binary(out.toByteArray())));
        }
        return puts;
    }

    /** Returns the writes that close all versions of a document. */
    public static List<SidePut> erasure(Snapshot snapshot, DocumentKey document) {
        String hash = hashOf(document);
        List<RefusedVersion> versions = versions(snapshot, hash);
        return replacement(
                hash, versions, versions.stream().map(RefusedVersion::closed).toList());
    }
}
