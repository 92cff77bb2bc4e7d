package io.ibid.runtime.login;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The certificate and grant of a login. It is a {@code PeerCredential} where peers run TLS, and an
 * {@link EncodedCredential} in a browser.
 */
public interface LoginCredential {
    /** Reads the fields that {@link #addTo} wrote. */
    @FunctionalInterface
    interface Reader {
        /**
         * @return null if there is no certificate, as from a server of version 0.1
         * @throws io.ibid.core.value.MalformedException if the fields are damaged or do not belong together
         */
        @Nullable
        LoginCredential read(Value.Struct fields);
    }

    Grant grant();

    /** Returns the enclosed certificate of the new CA; null outside the overlap of a rotation. */
    @Nullable
    LoginCredential successor();

    /** Returns the attestation in the certificate; null if the server issues none. */
    @Nullable
    Attestation attestation();

    /** Returns the permit in the certificate; null if the server issues none. */
    @Nullable
    WritePermit permit();

    /** Returns the permits of all trusted CAs, since a receiver may trust only one of them. */
    default List<WritePermit> permits() {
        LoginCredential successor = successor();
        return Stream.of(permit(), successor == null ? null : successor.permit())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the key that signs the server's revocations. */
    PeerKey authorityKey();

    /** Returns the keys of all trusted CAs, the newest first. */
    default List<PeerKey> authorityKeys() {
        LoginCredential successor = successor();
        return successor == null ? List.of(authorityKey()) : List.of(successor.authorityKey(), authorityKey());
    }

    /**
     * Adds {@code certificate}, {@code caCertificates}, {@code discoverySecrets} and {@code grant} to the response to a
     * login.
     */
    Value.Struct.Builder addTo(Value.Struct.Builder fields);
}
