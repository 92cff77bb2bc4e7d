package io.ibid.peer.transport.link;

import static io.ibid.core.threshold.TransportThreshold.REMEMBERED_REJECTIONS;

import java.util.LinkedHashSet;

/**
 * Remembers which clients were rejected for which cause, so that a client that keeps retrying causes only one warning.
 * Thread-safe.
 */
public final class Rejections {
    private final LinkedHashSet<Rejection> known = new LinkedHashSet<>();

    /** Hash codes only, since clients choose the length of the strings. A collision costs one warning. */
    private record Rejection(int client, int cause) {}

    /** Records a rejection, and returns whether it is the first with this cause since the client was last accepted. */
    public synchronized boolean isNew(String client, String cause) {
        boolean isNew = known.add(new Rejection(client.hashCode(), cause.hashCode()));
        if (REMEMBERED_REJECTIONS.isExceededBy(known.size())) {
            known.removeFirst();
        }
        return isNew;
    }

    /** Discards the rejections of a client that was accepted. */
    public synchronized void reset(String client) {
        known.removeIf(rejection -> rejection.client() == client.hashCode());
    }
}
