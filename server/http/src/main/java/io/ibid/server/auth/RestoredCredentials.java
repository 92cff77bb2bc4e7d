package io.ibid.server.auth;

import io.ibid.core.auth.Revocation;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.statement.StoredSettings;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.backup.Restore;
import io.ibid.server.backup.RestoreHold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Lists the credentials that a restore brings back, and holds or voids them.
 *
 * @param voids whether to delete every API key, and to revoke every login up to now
 * @param holds whether the restore may have lost revocations, so that it must begin a {@link RestoreHold} of access
 */
public record RestoredCredentials(boolean voids, boolean holds, Instant now) implements Restore.Amendment {
    private static final String REVOCATION_CHECK = Catalogue.PEER_CERTIFICATE_REVOCATION_CHECK_ENABLED.name();
    private static final String LOST_KEY_REMEDY =
            ". If you have no copy of it, delete ditto_auth/http_api_key in the database's folder to get a new one";

    @Override
    public List<String> apply(String databaseId, Path folder, DataCipher cipher, StoreCheckpoint store)
            throws IOException {
        String verb = voids ? "voided " : "restored ";
        List<String> notes = new ArrayList<>();
        ApiKeyFile operatorKey = new ApiKeyFile(folder, cipher);
        if (operatorKey.exists()) {
            notes.add(verb + "the generated operator key" + (voids ? "" : LOST_KEY_REMEDY));
            if (voids) {
                operatorKey.delete();
            }
        }
        List<IssuedKey> keys = store.localState(ApiKeys.NAMESPACE).values().stream()
                .map(IssuedKey::decode)
                .toList();
        keys.forEach(key -> notes.add(verb + describe(key)));
        // A database without a CA is a peer's, which has issued no certificate.
        boolean hasLogins = Files.exists(folder.resolve(CertificateAuthority.FILE));
        if (voids) {
            store.replaceLocalState(ApiKeys.NAMESPACE, Map.of());
            if (hasLogins) {
                revokeLogins(databaseId, folder, cipher, store);
                notes.add("revoked every login up to " + now);
                if (resetRevocationCheck(store)) {
                    notes.add("reset the setting " + REVOCATION_CHECK + ", under which no revocation applied");
                }
            }
        }
        List<String> heldKeys =
                voids ? List.of() : keys.stream().map(IssuedKey::hash).toList();
        if (holds && (hasLogins || !heldKeys.isEmpty())) {
            RestoreHold.holdAccess(store, now, heldKeys);
            notes.add(
                    "holds its logins and restored API keys. Repeat the later revocations and removals of memberships,"
                            + " and then run " + RestoreHold.RELEASE);
        }
        return notes;
    }

    private static String describe(IssuedKey key) {
        return "the API key " + key.name() + " (" + key.role().text() + ", created " + key.createdAt() + ", expires "
                + (key.expiresAt() == null ? "never" : key.expiresAt()) + ")";
    }

    /**
     * Revokes every login up to now. A new CA would end the logins too, but the server would then reject the newer
     * signed versions that only read-only devices have.
     */
    private void revokeLogins(String databaseId, Path folder, DataCipher cipher, StoreCheckpoint store) {
        CertificateAuthority signer = Authorities.load(
                        store.localState(Authorities.NAMESPACE).get(Authorities.ENTRY), folder, databaseId, cipher)
                .oldest();
        Revocation all = Revocation.create(
                "true",
                Value.Struct.EMPTY,
                "the database was restored from a backup",
                now.toEpochMilli(),
                signer::sign);
        SortedMap<String, Value> revocations = store.localState(Revocations.NAMESPACE);
        revocations.put(all.id(), new Value.Binary(all.encode()));
        store.replaceLocalState(Revocations.NAMESPACE, revocations);
    }

    /** Turns the revocation check back on, and returns whether an administrator had turned it off. */
    private static boolean resetRevocationCheck(StoreCheckpoint store) {
        SortedMap<String, Value> settings = store.localState(StoredSettings.NAMESPACE);
        if (!settings.remove(REVOCATION_CHECK, Value.of(false))) {
            return false;
        }
        store.replaceLocalState(StoredSettings.NAMESPACE, settings);
        return true;
    }

    @Override
    public String name() {
        return (voids ? " without credentials" : "") + (holds ? " with held access" : "");
    }
}
