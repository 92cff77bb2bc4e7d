package io.ibid.core.store.change;

import io.ibid.core.query.data.Typing;
import io.ibid.core.store.image.Attribution;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.record.Record;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The events that one write of a document can cause. Each is built once and shared by the feeds of one shape, so the
 * memory that a large document needs does not grow with their number. Requires the write lock.
 */
final class DocumentEvents {

    enum Kind {
        /** The old value of a document that the backfill has not reached yet. */
        EXISTING,
        UPSERT,
        UPDATE,
        REMOVE
    }

    /** An event with its stored form. */
    @SuppressWarnings("ArrayRecordComponent")
    record Stored(FeedEvent event, byte[] bytes) {
        Stored(FeedEvent event) {
            this(event, event.encode());
        }
    }

    private final @Nullable Record old;
    private final Record now;
    private final Typing typing;
    private final long commit;
    private final long timeMs;
    private final @Nullable Attribution attribution;
    private final Map<Kind, Stored> built = new EnumMap<>(Kind.class);
    private @Nullable String oldValue;
    private @Nullable String newValue;

    /** @param attribution null if the events name no author */
    DocumentEvents(
            @Nullable Record old,
            Record now,
            Typing typing,
            long commit,
            long timeMs,
            @Nullable Attribution attribution) {
        this.attribution = attribution;
        this.typing = typing;
        this.old = old;
        this.now = now;
        this.commit = commit;
        this.timeMs = timeMs;
    }

    /**
     * Returns the kind of event for a feed that selects the document before the write, after it, or both. Returns null
     * if the feed sees no change.
     */
    @Nullable
    Kind kind(boolean wasSelected, boolean isSelected) {
        if (wasSelected && isSelected) {
            return oldValue().equals(newValue()) ? null : Kind.UPDATE;
        }
        return wasSelected ? Kind.REMOVE : isSelected ? Kind.UPSERT : null;
    }

    Stored get(Kind kind) {
        return built.computeIfAbsent(kind, missing -> new Stored(build(missing)));
    }

    private FeedEvent build(Kind kind) {
        return switch (kind) {
            case EXISTING -> FeedEvent.existing(Objects.requireNonNull(old), typing, timeMs);
            case UPSERT -> FeedEvent.changed(commit, now.key(), null, newValue(), attribution, timeMs);
            case UPDATE -> FeedEvent.changed(commit, now.key(), oldValue(), newValue(), attribution, timeMs);
            case REMOVE -> FeedEvent.changed(commit, now.key(), oldValue(), null, attribution, timeMs);
        };
    }

    private String oldValue() {
        if (oldValue == null) {
            oldValue = FeedEvent.valueOf(Objects.requireNonNull(old), typing);
        }
        return oldValue;
    }

    private String newValue() {
        if (newValue == null) {
            newValue = FeedEvent.valueOf(now, typing);
        }
        return newValue;
    }
}
