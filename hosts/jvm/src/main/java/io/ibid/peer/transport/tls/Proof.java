package io.ibid.peer.transport.tls;

import static io.ibid.core.threshold.TransportThreshold.CERTIFICATE_CLOCK_SKEW_MS;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.CredentialRejectedException;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.ByteWriter;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The facts that a TCP or TLS connection proves about the remote peer. A proof turns that peer's HELLO into a grant.
 */
public sealed interface Proof {

    /**
     * @param isBelievedServer whether the remote peer claims to be a server, at a configured address that this side
     *     dialled
     * @throws IbidException with the reason, if the remote peer is rejected
     */
    Grant authenticate(byte[] peerKey, boolean isBelievedServer, byte[] credential);

    /** Returns the credential for our own HELLO. */
    default byte[] credential() {
        return new byte[0];
    }

    /** Returns why the connection must end now that this peer has the given identity, or null if it may stay. */
    @Nullable
    String whyObsolete(Identity now);

    /** Plain TCP on loopback. */
    record None() implements Proof {
        @Override
        public Grant authenticate(byte[] peerKey, boolean isBelievedServer, byte[] credential) {
            return Grant.unrestricted(isBelievedServer);
        }

        @Override
        public @Nullable String whyObsolete(Identity now) {
            return now.mode() == Identity.Mode.CERTIFIED ? "this peer accepts only peers with a certificate" : null;
        }
    }

    /** Plain TCP on loopback, on which this peer presents its {@link DevelopmentTokenProof}. */
    @SuppressWarnings("ArrayRecordComponent")
    record PresentingToken(byte[] credential) implements Proof {
        @Override
        public Grant authenticate(byte[] peerKey, boolean isBelievedServer, byte[] remoteCredential) {
            return Grant.unrestricted(isBelievedServer);
        }

        @Override
        public @Nullable String whyObsolete(Identity now) {
            return new None().whyObsolete(now);
        }
    }

    /** Plain TCP on loopback, on which this server demands the {@link DevelopmentTokenProof} of its development token. */
    record ByToken(String token) implements Proof {
        @Override
        public Grant authenticate(byte[] peerKey, boolean isBelievedServer, byte[] credential) {
            if (!MessageDigest.isEqual(DevelopmentTokenProof.of(token, peerKey), credential)) {
                throw rejected(
                        credential.length == 0
                                ? "the server's peer port demands its development token; log in at the server's URL instead"
                                : "the peer port was not given the server's --dev-token");
            }
            return Grant.unrestricted(isBelievedServer);
        }

        @Override
        public @Nullable String whyObsolete(Identity now) {
            return new None().whyObsolete(now);
        }

        /** Leaves out the token. */
        @Override
        public String toString() {
            return "ByToken";
        }
    }

    /** The remote peer holds the shared key, which gives every right but says nothing about its role. */
    record BySharedKey(X509Certificate remote) implements Proof {
        @Override
        public Grant authenticate(byte[] peerKey, boolean isBelievedServer, byte[] credential) {
            requireKey(PublicPoint.of((ECPublicKey) remote.getPublicKey()), peerKey);
            return Grant.unrestricted(isBelievedServer);
        }

        @Override
        public @Nullable String whyObsolete(Identity now) {
            return null;
        }
    }

    /**
     * The server's CA has issued the remote peer's certificate, which alone decides its rights and its role. The dates
     * are checked here and not in the TLS handshake, because an ERROR gives the remote peer the reason, and a TLS alert
     * does not.
     *
     * @param local this peer's identity at the time of the handshake
     */
    record ByCertificate(X509Certificate remote, PeerCredential own, Identity local) implements Proof {
        /** The first byte of a certificate in DER. No encoded grant begins with it. */
        private static final byte SEQUENCE = 0x30;

        /**
         * Encodes the credential of a RENEW. TLS cannot present another certificate, so the new one precedes its grant.
         */
        public static byte[] renewal(PeerCredential renewed) {
            try {
                return new ByteWriter()
                        .bytes(renewed.certificate().getEncoded())
                        .bytes(renewed.grant().encode())
                        .toByteArray();
            } catch (CertificateEncodingException e) {
                throw new AssertionError("a certificate that was parsed cannot be encoded", e);
            }
        }

        /**
         * The handshake has proved that the remote peer owns its key, so any certificate of our CA for that key is its
         * own.
         */
        @Override
        public Grant authenticate(byte[] peerKey, boolean isBelievedServer, byte[] credential) {
            requireKey(PeerCredential.peerKeyOf(remote), peerKey);
            if (credential.length == 0 || credential[0] != SEQUENCE) {
                return grantOf(remote, peerKey, credential);
            }
            ByteArrayInputStream in = new ByteArrayInputStream(credential);
            X509Certificate renewed;
            try {
                renewed = own.verify((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(in));
            } catch (GeneralSecurityException e) {
                throw rejected("the renewed certificate is damaged, or from another CA");
            }
            if (!renewed.getPublicKey().equals(remote.getPublicKey())) {
                throw rejected("the renewed certificate belongs to another peer");
            }
            return grantOf(renewed, peerKey, in.readAllBytes());
        }

        private Grant grantOf(X509Certificate certificate, byte[] peerKey, byte[] credential) {
            if (!PeerCredential.certifies(certificate, credential)) {
                throw rejected("the permissions in HELLO are not those of the certificate of the connection");
            }
            if (own.grant().isServer() && PeerCredential.hasSets(certificate)) {
                throw rejected(
                        "a login whose permissions have sets cannot use the server's peer port; connect to the server's URL");
            }
            if (!local.isValid()) {
                throw new CredentialRejectedException(
                        Kind.LOGIN_EXPIRED,
                        "the certificate of the listening peer has expired or was revoked; that peer must log in again");
            }
            Grant grant = Grant.decode(credential);
            long nowMs = System.currentTimeMillis();
            String subject = "the certificate of " + PeerKey.of(peerKey);
            if (grant.isExpiredAt(nowMs)) {
                throw new CredentialRejectedException(
                        Kind.LOGIN_EXPIRED,
                        subject + " expired at " + Instant.ofEpochMilli(grant.expiresAtMs())
                                + "; that peer must log in again");
            }
            if (CERTIFICATE_CLOCK_SKEW_MS.isExceededBy(grant.issuedAtMs() - nowMs)) {
                throw new CredentialRejectedException(
                        Kind.WRONG_CLOCK,
                        subject + " is not yet valid: it was issued at " + Instant.ofEpochMilli(grant.issuedAtMs())
                                + "; correct the clock of the peer that checks it, or the server's");
            }
            return grant;
        }

        @Override
        public byte[] credential() {
            return own.grant().encode();
        }

        @Override
        public @Nullable String whyObsolete(Identity now) {
            PeerCredential present = now.credential();
            if (present != null && !present.authorityKeys().containsAll(own.authorityKeys())) {
                return "this peer no longer trusts a CA that it trusted when the connection began";
            }
            if (!Objects.equals(now.linkKey(), local.linkKey())) {
                return "this server has a new link key";
            }
            // A certificate that was invalid from the start is rejected at HELLO, which tells the remote peer why.
            return local.isValid() ? now.defect() : null;
        }
    }

    private static void requireKey(byte[] certified, byte[] peerKey) {
        if (!Arrays.equals(certified, peerKey)) {
            throw rejected("the peer key in HELLO does not match the certificate of the connection");
        }
    }

    private static IbidException rejected(String reason) {
        return new CredentialRejectedException(Kind.LOGIN_REJECTED, reason);
    }
}
