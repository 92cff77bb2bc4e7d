package io.ibid.peer.transport.tls;

import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.route.TunnelSecurity;
import io.ibid.peer.transport.tls.TunnelSession.Trust;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which peers this peer trusts at the far end of a tunnel: the same ones as on a link ({@link Tls}). The ALPN
 * names differ from those of links, so that a relay cannot splice a tunnel into a link.
 *
 * <p>A peer without any credential can present only its device key, and cannot distinguish a server from a stranger. It
 * accepts a tunnel only over a link that it has dialled itself, which is on loopback.
 */
public final class TunnelTls implements TunnelSecurity {
    private static final String BY_SHARED_KEY = "ibid-tunnel-shared-key";

    private static final String BY_LOGIN = "ibid-tunnel-login-2";
    private static final String BY_DEVICE_KEY = "ibid-tunnel-device-key";

    private final KeyPair device;
    private final String peerKey;
    private final @Nullable SharedKey shared;
    private final Supplier<Identity> identity;
    /**
     * The device's certificate, signed with the shared key or, without one, with the device key. It is created at first
     * use.
     */
    private @Nullable X509Certificate certificate;

    public TunnelTls(KeyPair device, String peerKey, @Nullable SharedKey shared, Supplier<Identity> identity) {
        this.device = device;
        this.peerKey = peerKey;
        this.shared = shared;
        this.identity = identity;
    }

    @Override
    public Session connect(PeerKey responder) {
        return new TunnelSession(trusts(identity.get(), true), responder);
    }

    @Override
    public Session accept(boolean isOnDialledLink) {
        Identity now = identity.get();
        return new TunnelSession(trusts(now, isOnDialledLink && now.credential() == null), null);
    }

    /** Returns the methods of authentication, in order of preference. */
    private List<Trust> trusts(Identity now, boolean allowsDeviceKey) {
        boolean isCertified = now.mode() == Identity.Mode.CERTIFIED;
        PeerCredential credential = now.credential();
        List<Trust> trusts = new ArrayList<>();
        if (shared != null) {
            PublicKey issuer = shared.publicKey();
            trusts.add(new Trust(BY_SHARED_KEY, ofDevice(certificate()), remote -> {
                remote.verify(issuer);
                return new Proof.BySharedKey(remote);
            }));
        }
        if (credential != null && (shared == null || isCertified)) {
            TunnelSession.Verifier verifier =
                    remote -> new Proof.ByCertificate(credential.verify(remote), credential, now);
            CertifiedKey own = ofDevice(credential.certificate());
            trusts.add(new Trust(BY_LOGIN, now.linkKey() == null ? own : now.linkKey(), verifier));
        }
        if (shared == null && !isCertified && allowsDeviceKey) {
            trusts.add(new Trust(BY_DEVICE_KEY, ofDevice(certificate()), remote -> new Proof.None()));
        }
        if (trusts.isEmpty()) {
            throw new IbidException(ErrorCode.TRANSPORT_IDENTITY_REQUIRED, String.valueOf(now.defect()));
        }
        return trusts;
    }

    private CertifiedKey ofDevice(X509Certificate certified) {
        return new CertifiedKey(device.getPrivate(), certified);
    }

    private synchronized X509Certificate certificate() {
        if (certificate == null) {
            certificate = shared == null ? selfSigned() : shared.certify(device.getPublic(), peerKey);
        }
        return certificate;
    }

    private X509Certificate selfSigned() {
        byte[] name = CertificateBuilder.name(peerKey);
        try {
            return new CertificateBuilder(name, name, device.getPublic(), Instant.EPOCH, CertificateAuthority.NEVER)
                    .sign(device.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.TRANSPORT_IDENTITY_REQUIRED,
                    "cannot create the certificate of this device: " + e.getMessage(),
                    e);
        }
    }
}
