package io.ibid.core.store.record;

import io.ibid.core.env.PeerKey;

/** Who has signed a version, as a verified {@link VersionSignature} proves. Immutable. */
public sealed interface Signatory {
    Signatory SERVER = new AnyServer();

    /** A server of this database. */
    record AnyServer() implements Signatory {}

    /**
     * A user on a device. The user vouches for the whole version, but need not have written all of it.
     *
     * @param store the device's store id as the device states it, from which its actors derive
     */
    record DeviceUser(String userId, PeerKey device, StoreId store) implements Signatory {}
}
