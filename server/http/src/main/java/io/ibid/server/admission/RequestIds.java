package io.ibid.server.admission;

import static io.ibid.server.threshold.ListenerThreshold.REMEMBERED_REQUEST_IDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The request ids of one database's latest writes in this process, including those in flight. When there are too many, an expired id is dropped, or else the
 * oldest id of the credential that has the most. So a busy credential displaces no recent id of another. Thread-safe.
 */
public final class RequestIds {
    /** The age at which an id expires. No client resends a request after so long. */
    private static final long OLD_NS = TimeUnit.MINUTES.toNanos(10);

    /**
     * When each id arrived, oldest first. Ids are stored as digests, so that a long id takes no more memory than a
     * short one.
     */
    private final Map<String, SequencedMap<UUID, Long>> byCredential = new HashMap<>();

    private int count;

    /** Adds an id, and returns whether it is new. The caller calls {@link #trim} when its request has ended. */
    public synchronized boolean add(String credential, String id) {
        SequencedMap<UUID, Long> ids = byCredential.computeIfAbsent(credential, name -> new LinkedHashMap<>());
        boolean isNew = ids.putIfAbsent(digest(id), System.nanoTime()) == null;
        if (isNew) {
            count++;
        }
        return isNew;
    }

    /** Removes the id of a request that has had no effect, so that the request may be repeated. */
    public synchronized void remove(String credential, String id) {
        remove(credential, digest(id));
    }

    private void remove(String credential, UUID digest) {
        SequencedMap<UUID, Long> ids = byCredential.get(credential);
        if (ids != null && ids.remove(digest) != null) {
            count--;
            if (ids.isEmpty()) {
                byCredential.remove(credential);
            }
        }
    }

    /** Drops one id if there are too many. */
    public synchronized void trim() {
        if (!REMEMBERED_REQUEST_IDS.isExceededBy(count)) {
            return;
        }
        long now = System.nanoTime();
        Map.Entry<String, SequencedMap<UUID, Long>> loser = null;
        for (Map.Entry<String, SequencedMap<UUID, Long>> credential : byCredential.entrySet()) {
            if (now - credential.getValue().firstEntry().getValue() > OLD_NS) {
                loser = credential;
                break;
            }
            if (loser == null || credential.getValue().size() > loser.getValue().size()) {
                loser = credential;
            }
        }
        if (loser != null) {
            remove(loser.getKey(), loser.getValue().firstEntry().getKey());
        }
    }

    /** Returns the name under which the store keeps a credential's id. */
    public static String storedName(String credential, String id) {
        return digest(credential.length() + ":" + credential + id).toString();
    }

    private static UUID digest(String id) {
        return UUID.nameUUIDFromBytes(id.getBytes(UTF_8));
    }
}
