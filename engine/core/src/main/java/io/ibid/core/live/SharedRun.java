package io.ibid.core.live;

/**
 * Consecutive rows that two results are known to have in common.
 *
 * @param from the position of the first row in the old result
 * @param to its position in the new result
 */
public record SharedRun(int from, int to, int length) {}
