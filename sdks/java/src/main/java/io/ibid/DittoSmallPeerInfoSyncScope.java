package io.ibid;

/** Which peers receive the small peer info. */
public enum DittoSmallPeerInfoSyncScope {
    BigPeerOnly,
    LocalPeerOnly
}
