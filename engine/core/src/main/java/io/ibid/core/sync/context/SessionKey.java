package io.ibid.core.sync.context;

import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.subscription.Selection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key with which both peers of a session hash documents for reconciliation. It is derived from both nonces, so
 * collisions cannot be prepared. Also caches the fingerprint of the receiver's last scan, because the sender usually
 * needs the same one. Loop only, except {@link
 * #hash}.
 */
public final class SessionKey {
    /** @param fingerprint null while the scan runs */
    private record Scan(
            Selection selection, long commit, @Nullable Fingerprint fingerprint) {}

    private final byte[] dialerNonce;
    private final byte[] listenerNonce;
    private @Nullable Scan lastScan;
    private List<Runnable> waiters = new ArrayList<>();

    public SessionKey(byte[] dialerNonce, byte[] listenerNonce) {
        this.dialerNonce = dialerNonce;
        this.listenerNonce = listenerNonce;
    }

    /** Returns a new hasher, for use by one thread. */
    public ItemHash hash() {
        return new ItemHash(dialerNonce, listenerNonce);
    }

    /**
     * Like {@link #hash}, for HELD. Its key is the same in every session, so that
     * the sender picks the same false positives again. A prepared collision only adds one of those.
     */
    public static ItemHash heldHash() {
        return new ItemHash(new byte[0], new byte[0]);
    }

    /** Called when a scan of the whole selection starts. The caller must report its end, even after a failure. */
    public void onScanStarted(Selection selection, long commit) {
        lastScan = new Scan(selection, commit, null);
    }

    /** @param fingerprint null if the scan failed or found too many documents */
    public void onScanEnded(Selection selection, long commit, @Nullable Fingerprint fingerprint) {
        if (scanOf(selection, commit) != null) {
            lastScan = fingerprint == null ? null : new Scan(selection, commit, fingerprint);
        }
        List<Runnable> ready = waiters;
        waiters = new ArrayList<>();
        ready.forEach(Runnable::run);
    }

    /** Returns the fingerprint of the selection at the commit, if the last scan has computed it. */
    public @Nullable Fingerprint fingerprint(Selection selection, long commit) {
        Scan scan = scanOf(selection, commit);
        return scan == null ? null : scan.fingerprint();
    }

    /** If a scan of the selection at the commit is running, calls back when a scan ends and returns true. */
    public boolean awaitScan(Selection selection, long commit, Runnable onEnded) {
        Scan scan = scanOf(selection, commit);
        boolean isRunning = scan != null && scan.fingerprint() == null;
        if (isRunning) {
            waiters.add(onEnded);
        }
        return isRunning;
    }

    private @Nullable Scan scanOf(Selection selection, long commit) {
        return lastScan != null
                        && lastScan.commit() == commit
                        && lastScan.selection().equals(selection)
                ? lastScan
                : null;
    }
}
