package io.ibid.cluster.archive;

/**
 * The last write of a {@linkplain ChainCheck chain}.
 *
 * @param base the generation with the chain's base; empty if that is unknown
 * @param generation the generation that has the write
 */
record ChainEnd(String base, String generation, long write) {}
