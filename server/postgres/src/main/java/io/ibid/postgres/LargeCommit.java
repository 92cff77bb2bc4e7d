package io.ibid.postgres;

import static io.ibid.postgres.ConnectorThreshold.CONNECTOR_PUSH_BYTES;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rest of a commit that is pushed in parts in one SQL transaction, so that a row may reference one of a later
 * part. Memory holds the events of one part at a time. Used once.
 */
final class LargeCommit {
    /**
     * Limits the transaction, since its confirmation keeps the id of each document in memory. A commit has needed more
     * of the heap for each of its documents, so only the events of a resync can reach this number.
     */
    private static final long EVENTS_MAX = Runtime.getRuntime().maxMemory() / 512;

    private interface PartAction {
        void run(List<PendingChange> part) throws SQLException;
    }

    private final Session session;
    private final Checkpoint from;
    private final Map<String, Table> tables;
    private final long commit;
    private final long end;
    private final Set<String> collections;
    private final Map<Long, Refusal> refusals = new HashMap<>();

    private LargeCommit(
            Session session,
            Checkpoint from,
            Map<String, Table> tables,
            long commit,
            long end,
            Set<String> collections) {
        this.session = session;
        this.from = from;
        this.tables = tables;
        this.commit = commit;
        this.end = end;
        this.collections = collections;
    }

    /** Returns the commit with which a batch begins, or null if the batch has all of it. */
    static @Nullable LargeCommit beyond(Session session, Connection sql, Checkpoint from, List<ConnectorEvent> batch)
            throws SQLException {
        long commit = batch.getFirst().commit();
        Set<String> collections = new HashSet<>();
        long end = scan(session.feed(), from.confirmed(), commit, collections);
        return end > from.confirmed().sequence() + batch.size()
                ? new LargeCommit(session, from, session.reloadTables(sql), commit, end, collections)
                : null;
    }

    /** Adds the commit's collections to the set, and returns the sequence number of its last event. */
    private static long scan(ConnectorFeed feed, Outbox.Position start, long commit, Set<String> collections) {
        Outbox.Position at = start;
        for (List<FeedEvent> read = feed.events(at); !read.isEmpty(); read = feed.events(at)) {
            for (FeedEvent stored : read) {
                ConnectorEvent event = ConnectorEvent.decode(stored);
                if (event.commit() != commit || at.sequence() - start.sequence() >= EVENTS_MAX) {
                    return at.sequence();
                }
                collections.add(event.key().collection());
                at = at.after(stored);
            }
        }
        return at.sequence();
    }

    long commit() {
        return commit;
    }

    List<Table> writtenTables() {
        return tables.values().stream()
                .filter(table -> collections.contains(table.collection()) && !table.isReadOnly())
                .toList();
    }

    /** Returns the sequence number of the last event. */
    long end() {
        return end;
    }

    /** Applies the events in the open transaction, retries the refused ones while that helps, and records the rest. */
    void apply(Connection sql) throws SQLException {
        PartAction attempt = part -> {
            part.forEach(change -> refusals.remove(change.sequence()));
            new PushBatch(sql, session.ledger().withoutRepeats(sql, part))
                    .apply()
                    .forEach((change, refusal) -> refusals.put(change.sequence(), refusal));
        };
        forEachPart(sequence -> true, attempt);
        int before;
        do {
            before = refusals.size();
            Set<Long> retried = refusals.entrySet().stream()
                    .filter(entry -> entry.getValue().mayDependOnOtherRows())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
            forEachPart(retried::contains, attempt);
        } while (refusals.size() < before);
        forEachPart(sequence -> true, part -> session.ledger().record(sql, part));
        forEachPart(refusals::containsKey, part -> {
            Map<PendingChange, Refusal> rejected = new HashMap<>();
            part.forEach(change -> rejected.put(change, Objects.requireNonNull(refusals.get(change.sequence()))));
            session.positions().reject(sql, from.generation(), rejected);
        });
    }

    private void forEachPart(LongPredicate isIncluded, PartAction action) throws SQLException {
        List<PendingChange> part = new ArrayList<>();
        long bytes = 0;
        Outbox.Position at = from.confirmed();
        while (at.sequence() < end) {
            for (FeedEvent stored : session.feed().eventsUpTo(at, end)) {
                Outbox.Position next = at.after(stored);
                if (isIncluded.test(next.sequence())) {
                    ConnectorEvent event = ConnectorEvent.decode(stored);
                    Table table = Objects.requireNonNull(tables.get(event.key().collection()));
                    part.add(new PendingChange(next.sequence(), new RowChange(table, event)));
                    bytes += next.offset() - at.offset();
                }
                at = next;
                if (!part.isEmpty() && (at.sequence() == end || CONNECTOR_PUSH_BYTES.isReachedBy(bytes))) {
                    action.run(part);
                    part = new ArrayList<>();
                    bytes = 0;
                }
            }
        }
    }
}
