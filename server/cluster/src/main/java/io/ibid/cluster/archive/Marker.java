package io.ibid.cluster.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.encryption.EncryptionKey;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The archive's only plain object, which says whose archive it is.
 *
 * @param database the id of the server's main database
 * @param owner that database's peer key, which a restore keeps
 * @param keyId identifies the encryption key; empty if there is none
 * @param format the newest format that the archive has objects of
 * @param clusterMark a random id in the archive of a cluster, whose servers compare it; empty for a single server
 */
record Marker(String database, String owner, String keyId, int format, String clusterMark) {
    static final String NAME = "ibid-archive";

    static final int FORMAT = 2;

    private static final Pattern HEADER = Pattern.compile("ibid archive (\\d+)\n");
    private static final Pattern FIELDS = Pattern.compile(
            "database ([A-Za-z0-9_-]{1,64})\nowner (\\S+)\nkey ([0-9a-f]*)\n(?:cluster ([0-9a-f]+)\n)?");

    /** Returns the key that seals the other objects. Without encryption it is public, and only detects damage. */
    static ClusterKey sealingKey(@Nullable EncryptionKey key) {
        return ClusterKey.of(
                key == null ? "ibid archive without an encryption key".getBytes(UTF_8) : key.derive("archive"));
    }

    static String keyIdOf(@Nullable EncryptionKey key) {
        return key == null ? "" : sealingKey(key).clusterId();
    }

    /** @throws IbidException {@code store/format} if this version cannot read the marker */
    static @Nullable Marker read(ObjectStore store) {
        byte[] bytes = store.get(NAME);
        if (bytes == null) {
            return null;
        }
        String text = new String(bytes, UTF_8);
        Matcher header = HEADER.matcher(text);
        boolean hasHeader = header.lookingAt();
        if (hasHeader && !header.group(1).matches("[12]")) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "the archive " + store.location() + " has format " + header.group(1)
                            + ", and this version of Ibid reads the formats up to " + FORMAT
                            + "; use the version that wrote it, or a newer one");
        }
        Matcher fields = FIELDS.matcher(hasHeader ? text.substring(header.end()) : "");
        if (!fields.matches()) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "the object " + NAME + " of the archive " + store.location() + " is damaged");
        }
        return new Marker(
                fields.group(1),
                fields.group(2),
                fields.group(3),
                Integer.parseInt(header.group(1)),
                Objects.requireNonNullElse(fields.group(4), ""));
    }

    boolean isOfCluster() {
        return !clusterMark.isEmpty();
    }

    void write(ObjectStore store) {
        store.put(
                NAME,
                ("ibid archive " + format + "\ndatabase " + database + "\nowner " + owner + "\nkey " + keyId + "\n"
                                + (isOfCluster() ? "cluster " + clusterMark + "\n" : ""))
                        .getBytes(UTF_8));
    }

    /** Checks that a server with the marker {@code own} may write to this archive. */
    void requireSame(Marker own, String location) {
        if (!database.equals(own.database) || !owner.equals(own.owner)) {
            throw belongsToAnother(location);
        }
        if (isOfCluster() && !own.isOfCluster()) {
            throw new IbidException(
                    ErrorCode.IO_ALREADY_EXISTS,
                    "the archive " + location
                            + " belongs to a cluster, and a single server cannot continue it; start with"
                            + " --kafka, or give --archive a new, empty location");
        }
        if (!keyId.equals(own.keyId)) {
            String how = keyId.isEmpty()
                    ? "is not encrypted, and this server is"
                    : "is encrypted with a key that this server does not use";
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_INVALID,
                    "the archive " + location + " " + how + "; give --archive a new, empty location");
        }
    }

    IbidException belongsToAnother(String location) {
        return new IbidException(
                ErrorCode.IO_ALREADY_EXISTS,
                "the archive " + location + " belongs to another " + (isOfCluster() ? "cluster" : "server")
                        + ", whose main database is " + database
                        + "; to take its place, or if this server has lost its data folder, run restore --archive into an empty data folder first."
                        + " Otherwise give --archive a new, empty location");
    }
}
