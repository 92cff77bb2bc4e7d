package io.ibid.peer.transport.link;

import io.ibid.core.env.Link;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.Transport;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The links of one database, from their start to their end. Thread-safe. */
public final class OpenLinks {
    private static final Logger log = Logs.of(OpenLinks.class);

    /** Checks a link again after this peer's identity has changed. */
    @FunctionalInterface
    public interface Validity {
        /** Returns why the link must close, or null if it may stay. */
        @Nullable
        String whyObsolete();

        /**
         * Returns the credential of a login that is newer than the last one that the link has presented, once for each
         * login. Otherwise returns null.
         */
        default byte @Nullable [] renewal() {
            return null;
        }
    }

    private final Executor loop;
    private final Executor soon;
    private final Rejections rejections;
    private final Map<WireLink, Validity> links = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public OpenLinks(Executor loop, Executor soon, Rejections rejections) {
        this.loop = loop;
        this.soon = soon;
        this.rejections = rejections;
    }

    /**
     * Passes a new link to the loop. The link is registered before it is checked, so that no change of the identity is
     * missed.
     */
    public void start(Wire wire, boolean isDialler, Validity validity, Function<Link, Link.Handler> handler) {
        WireLink link = new WireLink(wire, isDialler, loop, soon, rejections, links::remove);
        links.put(link, validity);
        String obsolete = validity.whyObsolete();
        if (obsolete != null && !isDialler && rejections.isNew(wire.transport(), obsolete)) {
            log.warn("rejected a connection from {}: {}", wire.remoteAddress(), obsolete);
        }
        boolean isStarted = onLoop(() -> {
            if (obsolete != null) {
                link.close(obsolete);
            }
            link.start(handler.apply(link));
        });
        if (!isStarted || closed) {
            link.cut("the database is closed");
        }
        renew(link, validity);
    }

    public int count() {
        return links.size();
    }

    private void renew(WireLink link, Validity validity) {
        byte[] credential = validity.renewal();
        if (credential != null) {
            onLoop(() -> link.renew(credential));
        }
    }

    /** Closes the links that this peer's current identity does not allow, and presents a new login on the others. */
    public void onIdentityChanged() {
        links.forEach((link, validity) -> {
            String reason = validity.whyObsolete();
            if (reason != null) {
                onLoop(() -> link.close(reason));
            } else {
                renew(link, validity);
            }
        });
    }

    /** See {@link Transport#identityMetadata}. */
    public Function<PeerKey, Value.Struct> identityMetadata() {
        Map<PeerKey, Value.Struct> byPeer = new HashMap<>();
        for (WireLink link : links.keySet()) {
            WireLink.Remote remote = link.remote();
            if (remote != null) {
                byPeer.putIfAbsent(remote.key(), remote.metadata());
            }
        }
        return peer -> byPeer.getOrDefault(peer, Value.Struct.EMPTY);
    }

    /** Returns false if the loop has stopped. */
    public boolean onLoop(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException loopHasStopped) {
            log.debug("ignored a network event after the event loop had stopped");
            return false;
        }
    }

    /** Cuts every link without flushing, also those that start later. */
    public void close() {
        closed = true;
        links.keySet().forEach(link -> link.cut("the database is closed"));
    }
}
