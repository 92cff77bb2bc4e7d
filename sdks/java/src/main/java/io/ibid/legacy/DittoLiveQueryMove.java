package io.ibid.legacy;

/**
 * A document whose order relative to the other documents has changed.
 *
 * @param getFrom its index in the old list
 * @param getTo its index in the new list
 */
public record DittoLiveQueryMove(int getFrom, int getTo) {}
