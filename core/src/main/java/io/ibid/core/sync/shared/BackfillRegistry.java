package io.ibid.core.sync.shared;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Timers;
import io.ibid.core.store.Commit;
import io.ibid.core.store.image.Token;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.peer.TokenCache;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * What is known of downloads beyond the session that they run in: where this database stands with each supplier, what broke off, and
 * which one is shown before it has ended. Loop only.
 */
public final class BackfillRegistry {
    private final TokenCache tokens = new TokenCache();
    private final InterruptedBackfills broken;
    private final ProgressiveSync preview;
    private final StorageBackoff setback;
    private final EagerLinks eagerLinks = new EagerLinks();
    /** Mostly one with a supplier: two while a link is half open. */
    private final SortedMap<StoreId, List<SessionContext>> sessions = new TreeMap<>();

    /** The supplier of each unit that is on its way to the disk, which may outlast its session. */
    private final List<StoreId> applying = new ArrayList<>();

    private InitialSync initialSync = new InitialSync(InitialSync.Mode.AUTO, Long.MAX_VALUE);

    /**
     * @param stored the resume tokens of the store
     * @param onPreviewEnd whoever had to wait for a download that is shown early need not any more
     */
    public BackfillRegistry(
            Scratch scratch, Clock clock, Timers timers, SortedMap<StoreId, Token> stored, Runnable onPreviewEnd) {
        this.broken = new InterruptedBackfills(scratch, timers);
        this.setback = new StorageBackoff(clock);
        this.preview = new ProgressiveSync(timers, onPreviewEnd);
        stored.forEach(this::load);
    }

    private void load(StoreId supplier, Token token) {
        try {
            ResumeToken known = ResumeToken.decode(token.bytes());
            tokens.put(supplier, known);
            if (known.partial() != null) {
                preview.begin(supplier, known.partial().queries());
                preview.left(supplier);
            }
        } catch (MalformedException unreadable) {
            // A session with the supplier tells of it, and begins anew.
        }
    }

    /** A session with the supplier begins. */
    public void met(StoreId supplier, SessionContext session) {
        sessions.computeIfAbsent(supplier, first -> new ArrayList<>(1)).add(session);
        preview.met(supplier);
    }

    /** A session has ended. On a half-open link that may be long after the next one began: then the supplier is not gone, and nobody comes for what is left. */
    public void left(StoreId supplier, SessionContext session, List<PartialBackfill> unfinished) {
        List<SessionContext> running = sessionsWith(supplier);
        running.remove(session);
        if (!running.isEmpty()) {
            unfinished.forEach(broken::discard);
        } else {
            sessions.remove(supplier);
            unfinished.forEach(download -> broken.leave(supplier, download));
            preview.left(supplier);
        }
    }

    /** Nothing more is taken from the supplier but in this session. */
    public void endOthers(StoreId supplier, SessionContext session) {
        for (SessionContext other : List.copyOf(sessionsWith(supplier))) {
            if (other != session) {
                other.fail(FaultCode.DUPLICATE, "the two peers go on over another link");
            }
        }
    }

    private List<SessionContext> sessionsWith(StoreId supplier) {
        return Objects.requireNonNull(sessions.get(supplier), "a supplier that was not met");
    }

    public void applies(StoreId supplier) {
        applying.add(supplier);
    }

    /** The unit is published, or was not taken. */
    public void applied(StoreId supplier) {
        applying.remove(supplier);
    }

    public boolean isApplying(StoreId supplier) {
        return applying.contains(supplier);
    }

    /** The queries that are complete by some supplier, and not shown in part by another. */
    public SortedSet<QueryKey> inOrder() {
        SortedSet<QueryKey> complete = tokens.complete();
        complete.removeIf(preview::shows);
        return complete;
    }

    /** A commit was published. */
    public void onCommit(Commit commit) {
        if (commit.evicts()) {
            broken.discardAll();
        }
    }

    /** This database goes on under a new id: what suppliers left out because it came from the one before may be lost. */
    public void renewed() {
        tokens.clear();
        broken.discardAll();
    }

    public TokenCache tokens() {
        return tokens;
    }

    public InterruptedBackfills broken() {
        return broken;
    }

    public StorageBackoff setback() {
        return setback;
    }

    public ProgressiveSync preview() {
        return preview;
    }

    public EagerLinks eagerLinks() {
        return eagerLinks;
    }

    public InitialSync initialSync() {
        return initialSync;
    }

    public void show(InitialSync how) {
        initialSync = how;
    }
}
