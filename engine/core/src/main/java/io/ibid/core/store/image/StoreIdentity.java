package io.ibid.core.store.image;

/**
 * The identity under which a store is opened.
 *
 * @param databaseId the database that the store must be a replica of
 * @param devicePublicKey the device's compressed P-256 point, 33 bytes; owned by this record
 * @param residence the store's location
 */
@SuppressWarnings("ArrayRecordComponent")
public record StoreIdentity(String databaseId, byte[] devicePublicKey, Residence residence) {

    /** Length of {@link #devicePublicKey}. */
    public static final int KEY_LENGTH = 33;

    /** Creates the identity of a store whose location is unknown. */
    public StoreIdentity(String databaseId, byte[] devicePublicKey) {
        this(databaseId, devicePublicKey, Residence.UNKNOWN);
    }

    public StoreIdentity {
        if (devicePublicKey.length != KEY_LENGTH) {
            throw new IllegalArgumentException("a device key has 33 bytes, not " + devicePublicKey.length);
        }
    }
}
