package io.ibid.core.storage.sorted;

/**
 * Spaces the retries of a merge that fails, because each may write until the disk is full. The pause is counted in
 * reviews and doubles with each failure. It ends early when free or dead bytes have grown, so that the merge may fit
 * now. Confined to one thread at a time.
 */
final class MergeBackoff {
    private static final int REVIEWS_MAX = 64;

    /** Growth by less than one part in this many is noise. */
    private static final int GROWTH_DIVISOR = 8;

    private int reviews;
    private int reviewsLeft;
    private long freeBytesAtFailure;
    private long deadBytesAtRetry;

    boolean isPaused() {
        return reviewsLeft > 0;
    }

    void onFailure(long freeBytes) {
        reviews = Math.min(REVIEWS_MAX, Math.max(1, 2 * reviews));
        reviewsLeft = reviews;
        freeBytesAtFailure = freeBytes;
    }

    /** Called at each review during a pause. */
    void onReview(long freeBytes, long deadBytes) {
        if (--reviewsLeft == 0 || hasGrown(freeBytesAtFailure, freeBytes) || hasGrown(deadBytesAtRetry, deadBytes)) {
            reviewsLeft = 0;
            deadBytesAtRetry = deadBytes;
        }
    }

    private static boolean hasGrown(long before, long now) {
        return now - before > before / GROWTH_DIVISOR;
    }

    void reset() {
        reviews = 0;
    }
}
