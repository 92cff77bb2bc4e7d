package io.ibid.core.mesh;

/**
 * What a peer says of itself, besides its links.
 *
 * @param deviceName for people
 * @param os the operating system
 * @param release the version of this library that it runs
 * @param metadata what its application wants others to know; a JSON object
 */
public record PeerDescription(String deviceName, String os, String release, String metadata) {
    /** The object without fields. */
    public static final String NO_METADATA = "{}";
}
