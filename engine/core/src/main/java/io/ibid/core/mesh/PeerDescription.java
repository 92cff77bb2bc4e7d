package io.ibid.core.mesh;

/**
 * The description that a peer announces besides its links.
 *
 * @param deviceName a name for people to read
 * @param os the operating system
 * @param release the version of this library that the peer runs
 * @param metadata a JSON object that the peer's application publishes
 */
public record PeerDescription(String deviceName, String os, String release, String metadata) {
    /** The empty JSON object. */
    public static final String NO_METADATA = "{}";
}
