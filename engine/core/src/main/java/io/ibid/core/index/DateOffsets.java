package io.ibid.core.index;

import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.Value;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Knows whether the dates in a part of one index share an offset, so that their text has the order of their time. A
 * part is read once. The answer holds for all snapshots of this opening, because every entry that is written or removed
 * passes {@link #note} before its commit. Thread-safe.
 */
public final class DateOffsets {
    private static final int KNOWN_PARTS_MAX = 1_024;

    private sealed interface Written {}

    private enum Vague implements Written {
        NO_DATE,
        SEVERAL_OFFSETS
    }

    private record OneOffset(int minutes) implements Written {}

    private record Part(Value.Binary from, Value.Binary to, int minutes) {}

    private final EntryFormat format;
    private final AtomicReference<Written> written = new AtomicReference<>(Vague.NO_DATE);
    private final Map<Part, Boolean> known = new ConcurrentHashMap<>(0);

    DateOffsets(EntryFormat format) {
        this.format = format;
    }

    void note(Value key) {
        Integer minutes = DateOrder.offsetMinutes(key);
        if (minutes != null) {
            Written own = DateOrder.hasUsualForm(key) ? new OneOffset(minutes) : Vague.SEVERAL_OFFSETS;
            written.updateAndGet(before -> before == Vague.NO_DATE || own.equals(before) ? own : Vague.SEVERAL_OFFSETS);
        }
    }

    /** A loose document has values that pass no {@link EntryWriter}. */
    void noteLooseDocument() {
        written.set(Vague.SEVERAL_OFFSETS);
    }

    /** See {@link io.ibid.core.query.data.Source#hasOnlyOffset}. */
    public boolean isOnlyOffset(int minutes, Span span, Snapshot snapshot, WorkLimits limits) {
        if (!isOnlyWritten(minutes)) {
            return false;
        }
        SpanRange range = format.range(span);
        Part part = new Part(new Value.Binary(range.from()), new Value.Binary(range.to()), minutes);
        Boolean isOnly = known.get(part);
        if (isOnly == null) {
            isOnly = !hasLooseDocuments(snapshot)
                    && (range.isEmpty()
                            || isOnlyStored(minutes, range, span.equal().size(), snapshot, limits));
            if (known.size() >= KNOWN_PARTS_MAX) {
                known.clear();
            }
            known.put(part, isOnly);
        }
        return isOnly;
    }

    private boolean isOnlyWritten(int minutes) {
        Written now = written.get();
        return now == Vague.NO_DATE || new OneOffset(minutes).equals(now);
    }

    private boolean hasLooseDocuments(Snapshot snapshot) {
        try (Cursor cursor = snapshot.scan(format.loose(), SpanRange.after(format.prefix()), false)) {
            return cursor.next();
        }
    }

    private boolean isOnlyStored(int minutes, SpanRange range, int key, Snapshot snapshot, WorkLimits limits) {
        try (Cursor cursor = snapshot.scan(range.from(), range.to(), false)) {
            while (cursor.next()) {
                limits.check();
                Entry entry = format.read(cursor.key(), cursor.value());
                if ((entry.flags() & Entry.TRUNCATED) != 0) {
                    return false;
                }
                Value value =
                        entry.isPlain(key) ? entry.value(key) : entry.values().get(key);
                Integer found = DateOrder.offsetMinutes(value);
                if (found != null && (found != minutes || !DateOrder.hasUsualForm(value))) {
                    return false;
                }
            }
        }
        return true;
    }
}
