package io.ibid.core.sync.shared;

import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.ItemHash;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What both sides of a session hash documents with when they compare: made of both nonces, so nobody can prepare for it. And what the
 * documents came to that this side has walked over last, since its two directions mostly compare the same. Loop only, but for {@link #hash}.
 */
public final class SessionKey {
    private final byte[] dialler;
    private final byte[] listener;
    private @Nullable Selection selection;
    private long commit;
    private @Nullable Fingerprint sum;
    private List<Runnable> waiting = List.of();

    public SessionKey(byte[] dialler, byte[] listener) {
        this.dialler = dialler;
        this.listener = listener;
    }

    /** For the use of one thread. */
    public ItemHash hash() {
        return new ItemHash(dialler, listener);
    }

    /** A walk over all of a selection begins; {@link #walked} follows in any case. */
    public void walks(Selection selects, long atCommit) {
        selection = selects;
        commit = atCommit;
        sum = null;
    }

    /** The walk has ended; null when it came to nothing. */
    public void walked(Selection selects, long atCommit, @Nullable Fingerprint found) {
        if (selects.equals(selection) && atCommit == commit) {
            sum = found;
            selection = found == null ? null : selection;
        }
        List<Runnable> ready = waiting;
        waiting = List.of();
        ready.forEach(Runnable::run);
    }

    /** What the selection came to at the commit, when that was walked over last. */
    public @Nullable Fingerprint sum(Selection of, long atCommit) {
        return of.equals(selection) && atCommit == commit ? sum : null;
    }

    /** Calls back when it is known, if somebody is just walking over it; else false. */
    public boolean await(Selection of, long atCommit, Runnable then) {
        boolean isUnderWay = of.equals(selection) && atCommit == commit && sum == null;
        if (isUnderWay) {
            waiting = Stream.concat(waiting.stream(), Stream.of(then)).toList();
        }
        return isUnderWay;
    }
}
