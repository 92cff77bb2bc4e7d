package io.ibid.core.sync.status;

import io.ibid.core.platform.Hex;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.UndeliveredSource;
import io.ibid.core.store.hidden.HiddenCopies.Size;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The undelivered work of all sources, from which the status and the waits derive. See docs/reference/delivery.md. Any
 * thread.
 */
public final class UndeliveredWork implements UndeliveredSource {
    private static final int ID_BYTES = 16;

    private volatile List<UndeliveredSource> sources = List.of();

    UndeliveredWork() {}

    /** Called while the database opens. */
    public void add(UndeliveredSource source) {
        sources = Stream.concat(sources.stream(), Stream.of(source)).toList();
    }

    @Override
    public Object stamp(Published now) {
        return sources.stream().map(source -> source.stamp(now)).toList();
    }

    @Override
    public List<Undelivered> list(Published now) {
        return sources.stream()
                .flatMap(source -> source.list(now).stream())
                .sorted(Comparator.comparing(Undelivered::isCarried))
                .toList();
    }

    @Override
    public long syncedUpTo(Published now, boolean isServer) {
        return sources.stream()
                .mapToLong(source -> source.syncedUpTo(now, isServer))
                .reduce(Long.MAX_VALUE, Math::min);
    }

    @Override
    public boolean holdsBack(Published now, long commit) {
        return sources.stream().anyMatch(source -> source.holdsBack(now, commit));
    }

    @Override
    public boolean mayHaveObstacle() {
        return sources.stream().anyMatch(UndeliveredSource::mayHaveObstacle);
    }

    @Override
    public @Nullable Undelivered obstacle(Published now, long commit) {
        return sources.stream()
                .flatMap(source -> Stream.ofNullable(source.obstacle(now, commit)))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns a row of {@code system:undelivered}. Its id is a hash, because the names in it may be longer than an id
     * can be.
     *
     * @param isUserPresent whether the user who has logged in last is still logged in
     */
    static Value.Struct row(Undelivered work, boolean isUserPresent) {
        AttachmentId blob = work.blob();
        Value.Struct.Builder row = Value.Struct.builder()
                .put("collection", Value.of(work.document().collection()))
                .put("document_id", work.document().id().value())
                .put("user_id", work.userId() == null ? Value.NULL : Value.of(work.userId()));
        if (blob != null) {
            // With the real id, the reader could write a token into a document of its own, and fetch the blob.
            boolean isMasked =
                    work.isHidden() && (!isUserPresent || work.reason().equals(Undelivered.OTHER_USER));
            row.put("attachment_id", Value.of((isMasked ? blob.masked() : blob).toString()));
        }
        if (work.isCarried()) {
            row.put(SystemTarget.CARRIED, Value.TRUE);
        }
        Value.Struct names = row.build();
        Value.Struct.Builder all = Value.Struct.builder();
        for (int i = 0; i < names.size(); i++) {
            all.put(names.name(i), names.value(i));
        }
        return all.put("_id", Value.of(Hex.format(Sha256.digest().digest(Cbor.encode(names)), 0, ID_BYTES)))
                .put("kind", Value.of(work.kind().name().toLowerCase(Locale.ROOT)))
                .put("state", Value.of(work.isHidden() ? "hidden" : "visible"))
                .put("reason", Value.of(work.reason()))
                .put("bytes", Value.of(work.bytes()))
                .build()
                .with(SystemTarget.CARRIED, Value.of(work.isCarried()));
    }

    /**
     * Returns the rows of {@code system:unsynced_evictions}. The store counts the retained copies, so they need not be
     * listed.
     */
    List<Value.Struct> hiddenByCollection(Published now) {
        SortedMap<String, Size> copies = now.retained().sizes();
        SortedMap<String, Size> blobs = new TreeMap<>();
        sources.stream()
                .filter(source -> !(source instanceof UndeliveredDocuments))
                .flatMap(source -> source.list(now).stream())
                .filter(Undelivered::isHidden)
                .forEach(work -> blobs.merge(work.document().collection(), new Size(1, work.bytes()), Size::plus));
        return Stream.concat(copies.keySet().stream(), blobs.keySet().stream())
                .distinct()
                .sorted()
                .map(collection -> hiddenRow(
                        collection,
                        copies.getOrDefault(collection, Size.NONE),
                        blobs.getOrDefault(collection, Size.NONE)))
                .toList();
    }

    private static Value.Struct hiddenRow(String collection, Size copies, Size blobs) {
        return Value.Struct.builder()
                .put("_id", Value.of(collection))
                .put("documents", Value.of(copies.documents()))
                .put("bytes", Value.of(copies.bytes()))
                .put("contents", Value.of(blobs.documents()))
                .put("content_bytes", Value.of(blobs.bytes()))
                .build();
    }
}
