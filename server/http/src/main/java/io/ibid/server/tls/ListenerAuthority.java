package io.ibid.server.tls;

import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.runtime.encryption.DataCipher;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener's view of the main database's certificate authorities. It reads the stored entry at each use, so it
 * follows a rotation even on a server that does not lead that database. Thread-safe.
 */
public final class ListenerAuthority {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerAuthority.class);

    private static final Duration CATCH_UP = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(50);

    private final Path folder;
    private final DataCipher cipher;
    private final String databaseId;
    private final Supplier<@Nullable Value> stored;

    private Consumer<X509Certificate> listener = certificate -> {};
    private @Nullable Value loadedFrom;

    /** Null until the first use, because a listener with another certificate needs no CA. */
    private @Nullable Authorities loaded;

    /**
     * Creates the view without loading the CA.
     *
     * @param stored supplies the entry of the local state; null if there is none, or if the store is not open now
     */
    public ListenerAuthority(Path folder, DataCipher cipher, String databaseId, Supplier<@Nullable Value> stored) {
        this.folder = folder;
        this.cipher = cipher;
        this.databaseId = databaseId;
        this.stored = stored;
    }

    public synchronized Authorities current() {
        Value entry = stored.get();
        if (loaded == null || (entry != null && !entry.equals(loadedFrom))) {
            loaded = Authorities.load(entry, folder, databaseId, cipher);
            loadedFrom = entry;
            try {
                listener.accept(loaded.current().certificate());
            } catch (RuntimeException e) { // must not fail the handshake or the rotation that has found the change
                LOG.error("The rotated CA is in use, but was not published: {}", e.getMessage());
            }
        }
        return loaded;
    }

    /** Publishes a rotation without waiting for the next handshake. Does nothing for a listener that uses no CA. */
    public synchronized void refresh() {
        if (loaded != null) {
            current();
        }
    }

    /** Waits for a limited time until this server's replica has the given generation of the CA. */
    public void awaitGeneration(long generation) {
        long deadlineNs = System.nanoTime() + CATCH_UP.toNanos();
        while (current().generation() < generation) {
            if (System.nanoTime() - deadlineNs > 0 || Thread.currentThread().isInterrupted()) {
                LOG.warn(
                        "The listener uses an earlier CA until the replica of the database {} has caught up",
                        databaseId);
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /**
     * Calls the listener with the certificate of the current CA: now, and whenever a use finds that it may have
     * changed.
     */
    public synchronized void follow(Consumer<X509Certificate> next) {
        next.accept(current().current().certificate());
        listener = next;
    }
}
