package io.ibid.core.relay;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.Signatures;
import io.ibid.core.relay.KnownPermits.KnownPermit;
import io.ibid.core.store.record.DocumentKey;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Signs what the former users of a device have left undelivered, under their own permits. So any later login can deliver
 * it, and the receiver checks the rights of the user who has written or received it. Loop only.
 */
public final class FormerSigners {
    private final String databaseId;
    private final Signatures deviceKey;
    private final KnownPermits permits;

    /** By user. Each login replaces this object, so there are at most as many as the device has valid permits. */
    private final Map<String, VersionSigner> signers = new TreeMap<>();

    private final Login present;

    public FormerSigners(String databaseId, Signatures deviceKey, KnownPermits permits, Login present) {
        this.databaseId = databaseId;
        this.deviceKey = deviceKey;
        this.permits = permits;
        this.present = present;
    }

    /**
     * Returns the signer of a former user whose permit is valid and covers the document, or null.
     *
     * @param userId null for any former user
     */
    @Nullable
    VersionSigner find(DocumentKey key, @Nullable String userId) {
        for (KnownPermit known : permits.ofOwnDevice()) {
            WritePermit permit = known.permit();
            String user = permit.login().userId();
            if ((userId == null || user.equals(userId))
                    && !user.equals(present.grant().userId())
                    && present.authorities().contains(permit.authority())
                    && known.isValid()
                    && known.covers(key)) {
                return signers.computeIfAbsent(user, first -> VersionSigner.ofDevice(databaseId, permit, deviceKey));
            }
        }
        return null;
    }
}
