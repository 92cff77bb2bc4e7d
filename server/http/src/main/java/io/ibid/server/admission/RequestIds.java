package io.ibid.server.admission;

import static io.ibid.server.threshold.ListenerThreshold.REMEMBERED_REQUEST_IDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The request ids of one database's latest writes in this process, and those of the requests in flight. Only an ended
 * write counts towards the limit. When there are too many, an expired id is dropped, or else the oldest id of the
 * credential that has the most. So a busy credential displaces no recent id of another. Thread-safe.
 */
public final class RequestIds {
    /** The age at which an id expires. No client resends a request after so long. */
    private static final long OLD_NS = TimeUnit.MINUTES.toNanos(10);

    /** When each write ended, oldest first. */
    private final Map<String, SequencedMap<UUID, Long>> byCredential = new HashMap<>();

    private final Set<UUID> inFlight = new HashSet<>();
    private int count;

    /** Starts a request, unless its id is known. The caller ends it by {@link #remember} or {@link #forget}. */
    public synchronized boolean tryBegin(String credential, String id) {
        UUID digest = digest(credential, id);
        SequencedMap<UUID, Long> ids = byCredential.get(credential);
        return (ids == null || !ids.containsKey(digest)) && inFlight.add(digest);
    }

    /** Ends a request that has had no effect, so that it may be repeated. */
    public synchronized void forget(String credential, String id) {
        inFlight.remove(digest(credential, id));
    }

    /** Ends a request that may have written. */
    public synchronized void remember(String credential, String id) {
        UUID digest = digest(credential, id);
        inFlight.remove(digest);
        byCredential.computeIfAbsent(credential, name -> new LinkedHashMap<>()).put(digest, System.nanoTime());
        if (REMEMBERED_REQUEST_IDS.isExceededBy(++count)) {
            dropOne();
        }
    }

    private void dropOne() {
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
            loser.getValue().pollFirstEntry();
            count--;
            if (loser.getValue().isEmpty()) {
                byCredential.remove(loser.getKey());
            }
        }
    }

    /** Returns the name under which the store keeps a credential's id. */
    public static String storedName(String credential, String id) {
        return digest(credential, id).toString();
    }

    /** A long id takes no more memory than a short one. */
    private static UUID digest(String credential, String id) {
        return UUID.nameUUIDFromBytes((credential.length() + ":" + credential + id).getBytes(UTF_8));
    }
}
