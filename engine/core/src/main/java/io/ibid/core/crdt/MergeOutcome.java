package io.ibid.core.crdt;

/**
 * The result of a {@link Document#merge merge}.
 *
 * @param changed false if the delta had nothing new, and the document is unchanged
 * @param receiverKnewMore whether the document had events that the delta's sender lacks, which calls for a repair
 * @param equivocations the number of dots under which the two sides had different cells; only malice or a bug causes
 *     them
 * @param isForked whether the document had cells that the sender claims to have seen, but cannot have ({@link Fork})
 */
public record MergeOutcome(boolean changed, boolean receiverKnewMore, int equivocations, boolean isForked) {}
