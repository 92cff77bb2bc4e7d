package io.ibid.core.refusal;

import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.RefusedVersion;
import io.ibid.core.threshold.StoreThreshold;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The size of each user's listed versions. Deletions and accepted retries free space unnoticed, so an old count is
 * repeated. The holder of the write lock uses the one in the head's cache.
 */
final class RefusalQuota {
    /** A small version counts as this much, which bounds the number of rows. */
    private static final long VERSION_BYTES_MIN = 1_024;

    private static final long RECOUNT_MS = 60_000;

    private final Map<String, Long> byUser = new TreeMap<>();
    private long total;

    /** Null if a count is due. */
    private @Nullable Long countedAtMs;

    static RefusalQuota of(Head head) {
        RefusalQuota quota = head.cache(RefusalQuota.class, RefusalQuota::new);
        if (quota.countedAtMs == null || Math.abs(head.wallMs() - quota.countedAtMs) >= RECOUNT_MS) {
            quota.countedAtMs = null;
            quota.byUser.clear();
            quota.total = 0;
            RefusedWork.listed(head.newest(), head.wallMs()).forEach(row -> quota.add(row.details(), 1));
            quota.countedAtMs = head.wallMs();
        }
        return quota;
    }

    static void invalidate(Head head) {
        head.cache(RefusalQuota.class, RefusalQuota::new).countedAtMs = null;
    }

    static long charge(long bytes) {
        return Math.max(bytes, VERSION_BYTES_MIN);
    }

    /** @param versions 1, or -1 for a removal */
    void add(RefusedVersion.Details details, int versions) {
        byUser.merge(details.userId(), versions * charge(details.bytes()), Long::sum);
        total += versions * charge(details.bytes());
    }

    /** The last version may exceed the quota, so that one which was requested is not dropped for its size. */
    boolean hasRoomFor(String userId) {
        return hasRoom() && !StoreThreshold.REFUSED_USER_BYTES.isReachedBy(byUser.getOrDefault(userId, 0L));
    }

    boolean hasRoom() {
        return !StoreThreshold.REFUSED_BYTES.isReachedBy(total);
    }
}
