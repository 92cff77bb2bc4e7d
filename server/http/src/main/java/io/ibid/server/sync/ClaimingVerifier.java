package io.ibid.server.sync;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.server.admission.Admission;
import io.ibid.server.admission.Client;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.auth.DeviceCredentials.HelloVerifier;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.http.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Counts the connection of a verified device towards its user's share. Beyond the share the device still syncs, but may
 * be evicted when the port is full.
 */
record ClaimingVerifier(
        HelloVerifier verifier,
        Admission admission,
        HostedDatabase database,
        @Nullable Connection connection) implements HelloVerifier {
    @Override
    public void prepare(byte[] credential) {
        verifier.prepare(credential);
    }

    @Override
    public Grant verify(PeerKey device, byte[] credential) {
        Grant grant = verifier.verify(device, credential);
        if (connection != null) {
            Client user = new Client(database.id(), "user:" + grant.userId(), Client.Kind.of(grant.permissions()));
            Lease lease = admission.shareOf(user, database).tryTake(Resource.CONNECTIONS);
            if (lease != null) {
                connection.claim(lease::close);
            }
        }
        return grant;
    }
}
