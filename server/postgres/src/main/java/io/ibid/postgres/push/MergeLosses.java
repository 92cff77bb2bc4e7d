package io.ibid.postgres.push;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.store.UndoneFields;
import java.util.function.Predicate;

/**
 * Decides what becomes of a write that has lost in a merge. Usually a later value has won, and nothing is due. But the
 * connector gives old values a new time when it undoes a write, resyncs, or inserts an evicted document again, and
 * these may beat a write that was in fact made after them. Used for one batch.
 */
final class MergeLosses {
    private final ConnectorFeed feed;
    private final long resyncedMs;

    MergeLosses(ConnectorSession session) {
        this.feed = session.feed();
        this.resyncedMs = session.store().configuration().resyncedMs();
    }

    /**
     * Returns the update that a loss calls for, or else the loss itself; see {@link UndoneFields}. A loss that precedes
     * a resync stays one, so that all its values are listed.
     */
    PendingChange corrected(PendingChange loss) {
        ConnectorEvent event = loss.change().event();
        ConnectorEvent correction = precedesResync(event)
                ? null
                : feed.read(image -> new UndoneFields(feed.entries(), image, event.key()).correctionIn(event, image));
        return correction == null
                ? loss
                : new PendingChange(loss.sequence(), new RowChange(loss.change().table(), correction));
    }

    boolean isListed(ConnectorEvent loss) {
        return precedesResync(loss) || isUnknownToEviction(loss);
    }

    private boolean precedesResync(ConnectorEvent loss) {
        return hasDot(loss, dot -> HybridClock.milliseconds(dot.hlc()) <= resyncedMs);
    }

    private boolean isUnknownToEviction(ConnectorEvent loss) {
        EvictedVersion evicted = feed.read(image -> EvictedVersion.find(image, loss.key()));
        return evicted != null && hasDot(loss, dot -> !evicted.version().covers(dot));
    }

    private static boolean hasDot(ConnectorEvent loss, Predicate<Dot> test) {
        return loss.writes().stream().map(FieldWrite::dot).anyMatch(test);
    }
}
