package io.ibid.core.sync.direction;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Timers;
import io.ibid.core.store.Commit;
import io.ibid.core.store.image.Token;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.partner.ResumeToken;
import io.ibid.core.value.MalformedException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What is known of downloads beyond the session that they run in: where this database stands with each supplier, what broke off, and
 * which one is shown before it has ended. Loop only.
 */
public final class Downloads {
    private final KnownTokens tokens = new KnownTokens();
    private final BrokenDownloads broken;
    private final Preview preview;
    private final Setback setback;
    private final EagerLinks eagerLinks = new EagerLinks();
    /** The session with each supplier that began last, while it runs. */
    private final SortedMap<StoreId, Conversation> newest = new TreeMap<>();

    private InitialSync initialSync = new InitialSync(InitialSync.Mode.AUTO, Long.MAX_VALUE);

    /**
     * @param stored the resume tokens of the store
     * @param onPreviewEnd whoever had to wait for a download that is shown early need not any more
     */
    public Downloads(
            Scratch scratch, Clock clock, Timers timers, SortedMap<StoreId, Token> stored, Runnable onPreviewEnd) {
        this.broken = new BrokenDownloads(scratch, timers);
        this.setback = new Setback(clock);
        this.preview = new Preview(timers, onPreviewEnd);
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
    public void met(StoreId supplier, Conversation session) {
        newest.put(supplier, session);
        preview.met(supplier);
    }

    /** A session has ended. On a half-open link that may be long after the next one began: then the supplier is not gone, and nobody comes for what is left. */
    public void left(StoreId supplier, Conversation session, List<Leftover> unfinished) {
        newest.remove(supplier, session);
        if (newest.containsKey(supplier)) {
            unfinished.forEach(broken::discard);
        } else {
            unfinished.forEach(download -> broken.leave(supplier, download));
            preview.left(supplier);
        }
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

    public KnownTokens tokens() {
        return tokens;
    }

    public BrokenDownloads broken() {
        return broken;
    }

    public Setback setback() {
        return setback;
    }

    public Preview preview() {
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
