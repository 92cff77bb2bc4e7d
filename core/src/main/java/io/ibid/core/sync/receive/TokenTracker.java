package io.ibid.core.sync.receive;

import io.ibid.core.env.Logs;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.Token;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The resume token of one supplier during one session. It is written with the data it speaks of; a unit that changed nothing has none,
 * and its token waits for data to go with, or a minute: an older token is always valid. A query's first one is written at once. Loop only.
 */
final class TokenTracker {
    private static final Logger log = Logs.of(TokenTracker.class);

    private final SyncHost host;
    private final RemotePeer supplier;
    private @Nullable ResumeToken current;
    private @Nullable ResumeToken unsaved;
    /** The supplier's filter as it has told us last. */
    private SortedMap<String, Long> tags = Message.NO_TAGS;

    private SortedSet<QueryKey> storedQueries = Collections.emptySortedSet();
    /** Who we were when the session began. */
    private @Nullable StoreId receiver;

    private long evictedAt;
    private long arrivedUpTo;
    private boolean saveScheduled;
    private boolean closed;

    TokenTracker(SyncHost host, RemotePeer supplier) {
        this.host = host;
        this.supplier = supplier;
    }

    /** Where we stand; null for nowhere. */
    @Nullable
    ResumeToken current() {
        return current;
    }

    boolean isComplete(QueryKey query) {
        return current != null && current.complete().contains(query);
    }

    /** Whether the supplier has completed nothing for us yet, and somebody else one of these queries. */
    boolean isBehindOthers(SortedSet<QueryKey> queries) {
        return (current == null || current.commit() == 0)
                && !Collections.disjoint(host.downloads().tokens().complete(), queries);
    }

    /** Begins with what an earlier session of this process has left, or with what the store has. */
    @Nullable
    ResumeToken load(Published published) {
        receiver = published.storeId();
        ResumeToken stored = stored(published);
        ResumeToken known = host.downloads().tokens().of(supplier.storeId());
        current = known == null ? stored : known;
        if (stored != null) {
            storedQueries = known == null ? stored.complete() : shared(known.complete(), stored.complete());
        }
        tags = current == null ? Message.NO_TAGS : current.tags();
        return current;
    }

    /** Not once the store has got another id: the supplier leaves out what it knows from the one before, and that may be lost. Holder of the turn. */
    boolean isValidFor(Head head) {
        return head.storeId().equals(receiver);
    }

    private @Nullable ResumeToken stored(Published published) {
        Token stored = published.token(supplier.storeId());
        try {
            return stored == null ? null : ResumeToken.decode(stored.bytes());
        } catch (MalformedException e) {
            log.warn(
                    "the resume token for {} cannot be read, so everything is asked for again: {}",
                    supplier.peerKey(),
                    e.getMessage());
            return null;
        }
    }

    /** Kept on disk until the next unit replaces it; offered again it would be refused again. */
    void voided() {
        tags = Message.NO_TAGS;
        current = null;
        unsaved = null;
        host.downloads().tokens().remove(supplier.storeId());
    }

    /** The queries on these collections begin from nothing; the others go on. */
    void voided(List<String> collections) {
        if (current != null) {
            become(current.without(collections));
            unsaved = null;
        }
    }

    /** From now on these queries are wanted, and no others. */
    void wanted(SortedSet<QueryKey> wanted) {
        current = current == null ? null : shared(current, truthful(current, current.restrictedTo(wanted, nowMs())));
    }

    /** An idle session keeps no copy of what the database has anyway. */
    private static <T> T shared(T known, T made) {
        return made.equals(known) ? known : made;
    }

    /** Documents were evicted here, with this commit at the latest. */
    void evicted(long commit) {
        evictedAt = Math.max(evictedAt, commit);
        current = current == null ? null : truthful(current, current);
    }

    /**
     * A query that is parked promises what it selected, so it must not be parked where it stood before an eviction: not even when it is
     * cancelled later, since the documents have not come back yet.
     */
    private ResumeToken truthful(ResumeToken before, ResumeToken made) {
        return before.asOf() < evictedAt ? made.withoutParked() : made;
    }

    /** The supplier's filter as it has told us last. */
    SortedMap<String, Long> tags() {
        return tags;
    }

    /** The supplier tells what its filter is now. */
    void filtered(SortedMap<String, Long> changes) {
        tags = ResumeToken.merged(tags, changes);
    }

    /** The supplier has all that we have sent it of our commits up to this one. */
    void arrived(long commit) {
        arrivedUpTo = commit;
    }

    /**
     * The token once the unit of this CUT is applied.
     *
     * @param toldUpTo our own commit up to which the supplier knows of evictions then
     */
    ResumeToken after(Message.Cut cut, long toldUpTo, SortedSet<QueryKey> complete) {
        // While an evicted version is on its way to the supplier, a later session would take us to have it.
        long asOf = arrivedUpTo >= evictedAt
                ? toldUpTo
                : Math.min(toldUpTo, Math.max(arrivedUpTo, current == null ? 0 : current.asOf()));
        ResumeToken next = current == null
                ? new ResumeToken(cut.commit(), cut.chain(), asOf, complete, tags, new TreeMap<>(), nowMs(), null)
                : truthful(current, current.advanced(cut.commit(), cut.chain(), asOf, complete, tags, nowMs()));
        // Another session may have shown something since this one read the token.
        SortedSet<QueryKey> shown = host.downloads().preview().shownBy(supplier.storeId());
        shown.removeAll(complete);
        return next.partial() != null || shown.isEmpty()
                ? next
                : next.showing(new ResumeToken.Partial(shown, null, tags));
    }

    /** The token while a part of a download is shown; until the first CUT it stands for nothing else. */
    ResumeToken showing(ResumeToken.Partial partial, long asOf) {
        ResumeToken now = current == null
                ? new ResumeToken(0, 0, asOf, new TreeSet<>(), Message.NO_TAGS, new TreeMap<>(), nowMs(), null)
                : current;
        return now.showing(partial);
    }

    SidePut put(ResumeToken token) {
        return SidePut.token(supplier.storeId(), token.encode());
    }

    /** It was written with its unit. */
    void stored(ResumeToken token) {
        become(token);
        unsaved = null;
        storedQueries = token.complete();
    }

    /** Its unit changed nothing and was not written. */
    void postponed(ResumeToken token) {
        become(token);
        unsaved = token;
        if (token.commit() > 0 && !storedQueries.containsAll(token.complete())) {
            // Without it the next session would ask for everything that these queries select.
            save();
        } else if (!saveScheduled) {
            saveScheduled = true;
            host.env().timers().after(SyncThreshold.TOKEN_SAVE_MS.startTimer(), this::saveLate);
        }
    }

    /** When anti-entropy last ran with this sender, whatever the queries were then; the greatest number without a token. */
    long comparedMs() {
        return current == null ? Long.MAX_VALUE : current.comparedMs();
    }

    /** It was compared just now. */
    void compared() {
        if (current != null) {
            postponed(current.comparedAt(nowMs()));
        }
    }

    private void become(ResumeToken token) {
        current = truthful(token, token);
        host.downloads().tokens().put(supplier.storeId(), current);
    }

    private void saveLate() {
        SyncThreshold.TOKEN_SAVE_MS.expired();
        saveScheduled = false;
        save();
    }

    private void save() {
        ResumeToken late = unsaved;
        if (!closed && late != null) {
            stored(late);
            List<SidePut> puts = List.of(put(late));
            host.writer().submit(head -> head.beside(puts), ignored -> {});
        }
    }

    private long nowMs() {
        return host.env().clock().wallMs();
    }

    void close() {
        closed = true;
    }
}
