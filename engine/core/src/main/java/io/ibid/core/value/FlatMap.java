package io.ibid.core.value;

/**
 * The registers and attachments of a stored map and of the maps in it, by ascending path. The arrays must not be
 * changed.
 *
 * @param ranks the {@link FieldType#rank} of each leaf
 * @param cbor the deterministic CBOR of all leaves, one after the other
 * @param ends the end offset of each leaf in {@code cbor}
 * @param pathChars the sum of {@link Path#chars} over the leaves
 */
@SuppressWarnings("ArrayRecordComponent")
public record FlatMap(Path[] paths, byte[] ranks, byte[] cbor, int[] ends, long pathChars) {}
