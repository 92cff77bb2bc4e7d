package io.ibid.core.attachment.store;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_LISTED_DOCUMENTS;
import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_LISTED_ROWS;
import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_SCAN_ROWS;

import io.ibid.core.store.image.References;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * {@code system:missing_attachments}: the blobs that documents refer to and that are not here. Each call reads all
 * references. Any thread.
 */
public final class MissingBlobs implements SystemCollection {
    private final Inventory inventory;
    private final Supplier<Published> published;
    private final Predicate<AttachmentId> isFetching;
    private final Supplier<Object> fetchStamps;

    /** @param fetchStamps returns a value that changes whenever a fetch starts or ends */
    public MissingBlobs(
            Inventory inventory,
            Supplier<Published> published,
            Predicate<AttachmentId> isFetching,
            Supplier<Object> fetchStamps) {
        this.inventory = inventory;
        this.published = published;
        this.isFetching = isFetching;
        this.fetchStamps = fetchStamps;
    }

    @Override
    public String name() {
        return "missing_attachments";
    }

    @Override
    public Object stamp(Published now) {
        return List.of(now.stamp(), inventory.damaged.stamp(), fetchStamps.get());
    }

    @Override
    public List<Value.Struct> rows() {
        List<Value.Struct> rows = new ArrayList<>();
        try (Published now = published.get()) {
            scan(now, id -> rows.add(row(now, id)) && ATTACHMENT_LISTED_ROWS.isReachedBy(rows.size()));
        }
        return rows;
    }

    public long count() {
        return count(id -> true);
    }

    /** Counts the missing blobs that are not being fetched. */
    public long countIdle() {
        return count(isFetching.negate());
    }

    private long count(Predicate<AttachmentId> counts) {
        long[] count = new long[1];
        try (Published now = published.get()) {
            scan(now, id -> {
                count[0] += counts.test(id) ? 1 : 0;
                return false;
            });
        }
        return count[0];
    }

    private void scan(Published now, Predicate<AttachmentId> stopsAt) {
        AttachmentId last = null;
        List<AttachmentId> page;
        do {
            page = now.referenced(last, ATTACHMENT_SCAN_ROWS.intValue());
            for (AttachmentId id : page) {
                last = id;
                if (inventory.blob(id) == null && stopsAt.test(id)) {
                    return;
                }
            }
        } while (ATTACHMENT_SCAN_ROWS.isReachedBy(page.size()));
    }

    private Value.Struct row(Published now, AttachmentId id) {
        List<Value> documents = new ArrayList<>();
        References.first(now.image(), id, collection -> true, key -> {
            if (now.record(key) != null) {
                documents.add(Value.Struct.builder()
                        .put("collection", Value.of(key.collection()))
                        .put("document_id", key.id().value())
                        .build());
            }
            return ATTACHMENT_LISTED_DOCUMENTS.isReachedBy(documents.size());
        });
        return Value.Struct.builder()
                .put("_id", Value.of(id.toString()))
                .put("documents", new Value.Array(documents))
                .put("is_fetching", Value.of(isFetching.test(id)))
                .build();
    }
}
