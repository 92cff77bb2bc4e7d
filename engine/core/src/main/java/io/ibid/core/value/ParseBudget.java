package io.ibid.core.value;

import io.ibid.core.memory.MemoryAccount;

/**
 * The memory for values that are parsed from untrusted bytes. A value can take fifty times its encoded size, so a limit
 * on the bytes is not enough. The parsers charge each value as they create it, and stop with a
 * {@link ParseLimitException}. One thread at a time.
 *
 * <p>A budget has a limit of its own, and may draw on a {@link Pool} that bounds concurrent budgets together. Its owner
 * closes it when the values are no longer kept, and may then use it again. The charges are the sizes of objects with
 * compressed pointers.
 */
public final class ParseBudget implements AutoCloseable {
    /** An element of an array, including the list that grows while the array is parsed. */
    public static final int ELEMENT_BYTES = 12;

    /** A string value without its characters. */
    public static final int TEXT_BYTES = 64;

    static final int NUMBER_BYTES = 24;
    static final int BINARY_BYTES = 40;
    static final int ARRAY_BYTES = 40;
    static final int STRUCT_BYTES = 64;

    /** A field of a struct without its name and its value. */
    static final int FIELD_BYTES = 16;

    /** A field name that is not shared with earlier values, without its characters. */
    static final int NAME_BYTES = 48;

    /** The most that JSON is charged for each of its characters. */
    public static final int JSON_GROWTH_MAX = 32;

    /**
     * The bytes that a request or a session gets without asking its pool, so that large inputs never delay small ones.
     */
    public static final int UNPOOLED_BYTES = 64 << 10;

    /**
     * A smaller {@link #ofShare share} is doubled, up to this size. The largest default document of short strings needs
     * this much.
     */
    private static final long SMALL_SHARE_BYTES = 64 << 20;

    /** Memory that several budgets share. */
    public interface Pool {
        Pool UNBOUNDED = new Pool() {
            @Override
            public boolean tryReserve(long bytes) {
                return true;
            }

            @Override
            public void release(long bytes) {}
        };

        boolean tryReserve(long bytes);

        void release(long bytes);
    }

    private final String subject;
    private final long limitBytes;
    private final long unpooledBytes;
    private final Pool pool;
    private long usedBytes;

    /** The unpooled bytes and those that the pool has granted. At most the limit. */
    private long grantedBytes;

    /** @param subject what is parsed, for messages, such as {@code the body} */
    public ParseBudget(String subject, long limitBytes, long unpooledBytes, Pool pool) {
        this.subject = subject;
        this.limitBytes = limitBytes;
        this.unpooledBytes = Math.min(unpooledBytes, limitBytes);
        this.pool = pool;
        this.grantedBytes = this.unpooledBytes;
    }

    /** Returns a budget without a pool, which need not be closed. */
    public static ParseBudget upTo(String subject, long limitBytes) {
        return new ParseBudget(subject, limitBytes, limitBytes, Pool.UNBOUNDED);
    }

    /** Returns a budget for trusted bytes, and for bytes whose values have already been charged. */
    public static ParseBudget unlimited() {
        return upTo("the input", Long.MAX_VALUE);
    }

    /**
     * Returns a budget that draws on the share of an account, which the budgets of all databases have in common. A
     * small share is doubled, and full caches do not reduce it, because a peer that cannot parse a valid message cannot
     * sync at all.
     *
     * @param leastBytes the limit in even the smallest heap
     */
    public static ParseBudget ofShare(String subject, MemoryAccount account, long leastBytes) {
        long share = account.shareBytes();
        long limit = Math.max(Math.max(share, leastBytes), Math.min(2 * share, SMALL_SHARE_BYTES));
        return new ParseBudget(subject, limit, UNPOOLED_BYTES, new Pool() {
            @Override
            public boolean tryReserve(long bytes) {
                return account.tryReserveUpTo(bytes, limit);
            }

            @Override
            public void release(long bytes) {
                account.release(bytes);
            }
        });
    }

    /** @throws ParseLimitException if the bytes exceed the limit or the pool, in which case they are not charged */
    public void charge(long bytes) {
        long total = usedBytes + bytes;
        if (total > grantedBytes) {
            grow(total);
        }
        usedBytes = total;
    }

    /** Reserves an eighth more than is needed, so that even a large input calls its pool only some dozens of times. */
    private void grow(long total) {
        if (total > limitBytes) {
            throw new ParseLimitException(
                    "the values in " + subject + " need more memory than the limit of " + size(limitBytes), false);
        }
        long wanted = Math.min(limitBytes, total + total / 8);
        if (!pool.tryReserve(wanted - grantedBytes)) {
            throw new ParseLimitException(
                    "the values in " + subject + " need memory that other work holds at the moment; the limit is "
                            + size(limitBytes),
                    true);
        }
        grantedBytes = wanted;
    }

    private static String size(long bytes) {
        return bytes >= 1 << 20 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return usedBytes;
    }

    /** Cancels an earlier charge, and returns the unused bytes to the pool. */
    public void refund(long bytes) {
        if (bytes > usedBytes) {
            throw new AssertionError("a refund of " + bytes + " bytes for " + subject + ", which has " + usedBytes);
        }
        usedBytes -= bytes;
        long needed = Math.max(usedBytes, unpooledBytes);
        if (grantedBytes > needed) {
            pool.release(grantedBytes - needed);
            grantedBytes = needed;
        }
    }

    /** Cancels all charges. */
    @Override
    public void close() {
        refund(usedBytes);
    }
}
