package io.ibid.peer.transport.tls;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.CertificateAuthority.HostCertificate;
import io.ibid.runtime.encryption.DataCipher;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The certificate authorities that a server database trusts: one, or two during the <em>overlap</em> between a rotation
 * and the retirement of the previous one. The first authority is in a file. From the first rotation on, one entry of
 * the local state has them all, so that each step is atomic and reaches every server of a cluster. Immutable.
 *
 * @param generation the current authority's generation, which is the number of rotations
 * @param previous the authority before the current one; null outside an overlap
 * @param crossCertificates each authority's key, signed by its predecessor; the newest first
 * @param rotatedAt the time of the last rotation; null before the first one
 */
public record Authorities(
        int generation,
        CertificateAuthority current,
        @Nullable CertificateAuthority previous,
        List<X509Certificate> crossCertificates,
        @Nullable Instant rotatedAt) {
    /** The namespace in the local state. */
    public static final String NAMESPACE = "authorities";

    public static final String ENTRY = "keys";

    /** With the listener's own certificate, this is the longest chain that the JDK accepts. */
    private static final int CROSS_CERTIFICATES_MAX = 9;

    /** Returns the state before any rotation. */
    public static Authorities of(CertificateAuthority first) {
        return new Authorities(0, first, null, List.of(), null);
    }

    /**
     * @param stored the entry of the local state; if it is null, the first authority is read from the folder or created
     *     there
     * @throws IbidException {@code store/corrupt} if the entry or the file is damaged
     */
    public static Authorities load(@Nullable Value stored, Path folder, String databaseId, DataCipher cipher) {
        if (stored == null) {
            return of(CertificateAuthority.open(folder, databaseId, cipher));
        }
        String damaged = "the stored certificate authorities of " + databaseId + " are damaged; restore a backup";
        if (!(stored instanceof Value.Struct fields
                && fields.get("generation") instanceof Value.Int(long generation)
                && fields.get("current") instanceof Value.Text(String current)
                && fields.get("crossCertificates") instanceof Value.Text(String crossCertificates)
                && fields.get("rotatedAtMs") instanceof Value.Int(long rotatedAtMs))) {
            throw new IbidException(ErrorCode.STORE_CORRUPT, damaged);
        }
        try {
            return new Authorities(
                    Math.toIntExact(generation),
                    CertificateAuthority.parse(current, databaseId),
                    fields.get("previous") instanceof Value.Text(String previous)
                            ? CertificateAuthority.parse(previous, databaseId)
                            : null,
                    Pem.certificates(crossCertificates),
                    Instant.ofEpochMilli(rotatedAtMs));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IbidException(ErrorCode.STORE_CORRUPT, damaged, e);
        }
    }

    /** Encodes the entry of the local state, which holds private keys. */
    public Value encode() {
        if (rotatedAt == null) {
            throw new AssertionError("the first authority belongs in its file");
        }
        return Value.Struct.builder()
                .put("generation", Value.of(generation))
                .put("current", Value.of(current.encode()))
                .put("previous", previous == null ? Value.NULL : Value.of(previous.encode()))
                .put(
                        "crossCertificates",
                        Value.of(crossCertificates.stream().map(Pem::of).collect(Collectors.joining())))
                .put("rotatedAtMs", Value.of(rotatedAt.toEpochMilli()))
                .build();
    }

    /** Begins an overlap with a new authority. */
    public Authorities rotated(Instant now) {
        if (previous != null) {
            throw new AssertionError("a rotation during an overlap would drop a trusted authority");
        }
        CertificateAuthority next = current.newSuccessor();
        List<X509Certificate> chain = Stream.concat(Stream.of(current.crossCertify(next)), crossCertificates.stream())
                .limit(CROSS_CERTIFICATES_MAX)
                .toList();
        return new Authorities(generation + 1, next, current, chain, now);
    }

    /** Ends the overlap. */
    public Authorities retired() {
        return new Authorities(generation, current, null, crossCertificates, rotatedAt);
    }

    /** Returns the authority that every valid login trusts. It signs revocations and versions. */
    public CertificateAuthority oldest() {
        return previous == null ? current : previous;
    }

    public int oldestGeneration() {
        return previous == null ? generation : generation - 1;
    }

    /** See {@link CertificateAuthority#issue}. The credential is valid for peers that trust either authority. */
    public PeerCredential issue(PeerKey peer, Grant grant) {
        return issue(peer, grant, null);
    }

    /**
     * Issues the certificate of a login with sets.
     *
     * @param loginGeneration the generation at the time of the login. A later authority does not certify it, since a
     *     forged login would then outlast the retirement of a stolen key
     */
    public PeerCredential issueWithSets(PeerKey peer, Grant grant, int loginGeneration) {
        boolean isOfOverlap = previous != null && loginGeneration == generation;
        PeerCredential successor = isOfOverlap ? current.issue(peer, grant, true, null, null) : null;
        return oldest().issue(peer, grant, true, null, successor);
    }

    private PeerCredential issue(PeerKey peer, Grant grant, @Nullable PeerKey linkKey) {
        PeerCredential credential = current.issue(peer, grant, false, linkKey, null);
        return previous == null ? credential : previous.issue(peer, grant, false, linkKey, credential);
    }

    /**
     * Returns the identity that the server presents to peers. A rotation cannot replace the server's peer key, which is
     * its name, and earlier backups hold that key. So from the first rotation on, the server authenticates with a
     * <em>link key</em> that is never stored. Peers reject the certificate of its peer key in a handshake.
     */
    public Identity serverIdentity(PeerKey server, Identity.Mode mode) {
        if (generation == 0) {
            return new Identity(mode, issue(server, Grant.SERVER), true);
        }
        KeyPair link;
        try {
            link = CertificateAuthority.newKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "cannot create the server's link key: " + e.getMessage(), e);
        }
        PeerCredential linked = issue(server, Grant.SERVER, PeerKey.of(PublicPoint.of((ECPublicKey) link.getPublic())));
        return new Identity(
                mode,
                issue(server, Grant.SERVER, server),
                true,
                new CertifiedKey(link.getPrivate(), linked.certificate()));
    }

    /**
     * See {@link CertificateAuthority#issueForHosts}. The chain is also valid for clients that trust only an earlier
     * authority.
     */
    public HostCertificate issueForHosts(Collection<String> hosts, Instant from, Instant until) {
        HostCertificate issued = current.issueForHosts(hosts, from, until);
        return crossCertificates.isEmpty()
                ? issued
                : new HostCertificate(
                        issued.privateKey(),
                        Stream.concat(Stream.of(issued.chain().getFirst()), crossCertificates.stream())
                                .toList());
    }
}
