package io.ibid.core.sync.session;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The evictions of one commit of a server, by the sessions that may learn of them. The commit is read once, however many
 * sessions there are. Loop only.
 */
final class RoutedEvictions {

    /** Routing ends after this many times the evictions that a session reports, in documents or in tested sessions. */
    private static final int FULL_REPORTS_MAX = 8;

    private final Map<Session, List<DocumentKey>> bySession = new LinkedHashMap<>();

    /** The first evictions: at most one more than a session reports. */
    private final List<DocumentKey> first = new ArrayList<>();

    /** A large commit can delay the sets of all sessions, so it is routed by those that were evaluated last. */
    private final boolean isLarge;

    private long tests;

    RoutedEvictions(Commit commit, ReaderIndex readers) {
        this.isLarge = commit.isLarge();
        commit.evictedInPlace().forEach(key -> add(key, readers));
        for (Touch touch : commit.touched()) {
            if (touch.evicted()) {
                add(touch.key(), readers);
            }
            if (isAbandoned() && isOverfull(first)) {
                break;
            }
        }
    }

    private void add(DocumentKey key, ReaderIndex readers) {
        append(first, key);
        if (!isAbandoned()) {
            tests += Math.max(
                    1,
                    readers.find(
                            key,
                            session -> append(bySession.computeIfAbsent(session, absent -> new ArrayList<>()), key)));
        }
    }

    private static void append(List<DocumentKey> documents, DocumentKey key) {
        if (documents.isEmpty()
                || (!isOverfull(documents) && !documents.getLast().equals(key))) {
            documents.add(key);
        }
    }

    private static boolean isOverfull(List<DocumentKey> documents) {
        return SyncThreshold.UNCONFIRMED_EVICTIONS.isExceededBy(documents.size());
    }

    private boolean isAbandoned() {
        return tests > FULL_REPORTS_MAX * SyncThreshold.UNCONFIRMED_EVICTIONS.value();
    }

    /** Returns at least the evictions that the remote peer may read, or else more than a session reports. */
    List<DocumentKey> of(Session session) {
        boolean mayHaveGained = !isLarge && !session.areRightsCurrent();
        return isAbandoned() || mayHaveGained ? first : bySession.getOrDefault(session, List.of());
    }
}
