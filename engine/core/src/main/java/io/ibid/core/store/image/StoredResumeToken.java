package io.ibid.core.store.image;

/**
 * A resume token, which records how much of a sender's history this store has. It is written in the same batch as the
 * data that it describes, so it is exact. Immutable.
 *
 * @param ownCommit this store's commit with which the token was written
 * @param bytes encoded by {@code sync} and opaque to the store; owned by this record
 */
@SuppressWarnings("ArrayRecordComponent")
public record StoredResumeToken(long ownCommit, byte[] bytes) {}
