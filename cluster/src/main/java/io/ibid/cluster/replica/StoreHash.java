package io.ibid.cluster.replica;

/**
 * A hash of all keys and values of a replica's store. Replicas with equal versions must have equal hashes.
 *
 * @param version the offset of the last record that changed the store, or -1
 * @param sha256 in hex digits
 */
public record StoreHash(long version, String sha256) {}
