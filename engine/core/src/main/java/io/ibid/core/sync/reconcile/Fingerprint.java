package io.ibid.core.sync.reconcile;

/**
 * The summary of a set of items: their number, and the sum of their hashes modulo 2^128. The hashes are keyed anew for
 * each session, so an attacker cannot prepare documents whose sums collide.
 */
public record Fingerprint(long count, long high, long low) {

    public static final Fingerprint EMPTY = new Fingerprint(0, 0, 0);

    Fingerprint plus(long itemHigh, long itemLow) {
        long sum = low + itemLow;
        long carry = Long.compareUnsigned(sum, low) < 0 ? 1 : 0;
        return new Fingerprint(count + 1, high + itemHigh + carry, sum);
    }

    Fingerprint minus(Fingerprint part) {
        long borrow = Long.compareUnsigned(low, part.low) < 0 ? 1 : 0;
        return new Fingerprint(count - part.count, high - part.high - borrow, low - part.low);
    }

    /** Returns a fingerprint that is not empty, and that the remote peer's will not match. */
    public Fingerprint mismatching() {
        return new Fingerprint(count + 1, high, low + 1);
    }
}
