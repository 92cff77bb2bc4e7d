package io.ibid.core.sync.send;

import io.ibid.core.query.data.Span;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents that one lane has skipped and may now send, because sets have changed. It looks them up off the loop,
 * a page at a time and in the order of their ids. Loop only.
 */
final class GainedDocuments {
    private final SendContext context;
    private final SetFilter filter;
    private final LaneSubscriptions subscriptions;

    /** The changes that wait for the running pass to end. */
    private ServedSets.Shift waiting = ServedSets.Shift.NONE;

    /** The position of the running pass; null if no page is left to look up. */
    private @Nullable Position position;

    /** The documents that the lane has yet to take; null while they are being looked up. */
    private @Nullable Queue<SendQueue.Item> page = new ArrayDeque<>(0);

    /** @param after the last document of the page before; null for the first page */
    private record Position(SetFilter.Plan plan, @Nullable DocumentKey after) {}

    GainedDocuments(SendContext context, SetFilter filter, LaneSubscriptions subscriptions) {
        this.context = context;
        this.filter = filter;
        this.subscriptions = subscriptions;
    }

    void add(ServedSets.Shift shift) {
        waiting = waiting.followedBy(shift);
    }

    /** The end of the lookup wakes the pump. */
    boolean isLookingUp() {
        return page == null;
    }

    boolean isExhausted() {
        return page != null && page.isEmpty() && position == null && waiting.isEmpty();
    }

    /** Returns the next document; null while it {@link #isLookingUp}, and once it {@link #isExhausted}. */
    SendQueue.@Nullable Item poll(Published snapshot) {
        if (page == null || !page.isEmpty()) {
            return page == null ? null : page.remove();
        }
        if (position == null && !waiting.isEmpty()) {
            SetFilter.Plan plan = filter.plan(
                    waiting,
                    context.tags().restricted().stream()
                            .filter(subscriptions::covers)
                            .toList());
            waiting = ServedSets.Shift.NONE;
            position = plan.searches().isEmpty() ? null : new Position(plan, null);
        }
        if (position != null) {
            start(new PageLookup(position, snapshot.acquire()));
        }
        return null;
    }

    private void start(PageLookup lookup) {
        page = null;
        context.env().offload().run(lookup::run, failure -> {
            lookup.snapshot.close();
            context.session().event(() -> {
                if (failure != null) {
                    context.session().fail(FaultCode.BUSY, "the store cannot be read: " + failure.getMessage());
                    return;
                }
                page = new ArrayDeque<>(lookup.found);
                position = lookup.isFull()
                        ? new Position(lookup.from.plan, lookup.found.getLast().key())
                        : null;
                context.wake().run();
            });
        });
    }

    /** Finds one page, off the loop. */
    private static final class PageLookup {
        private final Position from;
        private final Published snapshot;
        private final int size = SyncThreshold.TRACKED_DOCUMENTS.intValue();
        private final List<SendQueue.Item> found = new ArrayList<>();

        PageLookup(Position from, Published snapshot) {
            this.from = from;
            this.snapshot = snapshot;
        }

        boolean isFull() {
            return found.size() == size;
        }

        void run() {
            DocumentKey last = from.after;
            from.plan.searches().tailMap(last == null ? "" : last.collection()).forEach((collection, searches) -> {
                DocumentId after = last != null && last.collection().equals(collection) ? last.id() : null;
                if (!isFull() && !tryIndexes(collection, searches, after)) {
                    scan(collection, searches, after);
                }
            });
        }

        /** An index has another order, so each page reads all its hits. Returns false if one scan costs less. */
        private boolean tryIndexes(String collection, List<SetFilter.Search> searches, @Nullable DocumentId after) {
            List<IdLookup> lookups = new ArrayList<>();
            for (SetFilter.Search search : searches) {
                IdLookup lookup = IdLookup.ofValues(snapshot, collection, search.rules(), search.values());
                if (lookup == null) {
                    return false;
                }
                lookups.add(lookup);
            }
            long hits = lookups.stream().mapToLong(IdLookup::estimate).sum();
            if (hits / size * hits > snapshot.source(ReadSettings.SHOWN).count(collection)) {
                return false;
            }
            TreeMap<DocumentId, SendQueue.Item> least = new TreeMap<>();
            lookups.forEach(lookup -> lookup.scanWhile(record -> {
                snapshot.syncReads().count();
                DocumentId id = record.key().id();
                SendQueue.Item item = after == null || id.compareTo(after) > 0
                        ? from.plan.itemFor().apply(record.key())
                        : null;
                if (item != null) {
                    least.put(id, item);
                }
                if (found.size() + least.size() > size) {
                    least.pollLastEntry();
                }
                return true;
            }));
            found.addAll(least.values());
            return true;
        }

        private void scan(String collection, List<SetFilter.Search> searches, @Nullable DocumentId after) {
            Predicate<DocumentId> mayMatch = searches.stream()
                    .map(search -> IdLookup.filterOfValues(search.rules(), search.values()))
                    .reduce(id -> false, Predicate::or);
            Span rest = after == null ? Span.ALL : new Span(List.of(), new Span.Bound(after.value(), false), null);
            snapshot.scanWhile(collection, rest, record -> {
                snapshot.syncReads().count();
                SendQueue.Item item =
                        mayMatch.test(record.key().id()) ? from.plan.itemFor().apply(record.key()) : null;
                if (item != null) {
                    found.add(item);
                }
                return !isFull();
            });
        }
    }
}
