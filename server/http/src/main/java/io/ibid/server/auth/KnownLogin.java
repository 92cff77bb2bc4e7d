package io.ibid.server.auth;

import com.nimbusds.jose.util.DeflateUtils;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.server.auth.DeviceTokens.LoginToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/** One device's login, with its rules compressed, since a server remembers thousands. Thread-safe. */
final class KnownLogin {
    /** How the server knows the login. */
    enum Origin {
        /** The server has issued its token, or has been shown it. */
        TOKEN,
        /** The provider has accepted the user, but a set has failed or logins are held, so the device got no token. */
        ATTEMPT,
        /** Only the grant of a session is known, as with a certificate on the peer port. */
        SESSION
    }

    /** The {@link #rank} of a login that the next diagnosis examines first. */
    static final long SUSPECT = -1;

    private final Origin origin;
    private final PeerKey device;
    /** It has neither permissions nor sets. */
    private final LoginToken token;

    private final boolean hasSets;
    /** The deflated CBOR of the template if the login has sets, and otherwise of the permissions. */
    private final byte[] rules;

    private volatile WeakReference<@Nullable Membership> ofSession = new WeakReference<>(null);
    private volatile boolean isOlderDevice;

    /** The number of the last diagnosis that has examined the login, 0 if none has, or {@link #SUSPECT}. */
    volatile long rank;

    /** @param template null if the login has no sets */
    KnownLogin(Origin origin, LoginToken full, @Nullable PermissionsTemplate template) {
        this.origin = origin;
        this.device = PeerKey.parse(full.peerKey());
        this.token = new LoginToken(full.peerKey(), full.grant().withoutPermissions(), full.development())
                .signedBy(full.generation(), full.isOfOverlap());
        this.hasSets = template != null;
        this.rank = origin == Origin.ATTEMPT ? SUSPECT : 0;
        try {
            this.rules = DeflateUtils.compress(Cbor.encode(
                    template != null
                            ? template.toValue()
                            : full.grant().permissions().toValue()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Origin origin() {
        return origin;
    }

    PeerKey device() {
        return device;
    }

    LoginToken token() {
        return token;
    }

    /** Returns the grant without its permissions. */
    Grant grant() {
        return token.grant();
    }

    int bytes() {
        return rules.length;
    }

    void setSessionSets(Membership membership, boolean areFollowed) {
        ofSession = new WeakReference<>(membership);
        isOlderDevice = !areFollowed;
    }

    /** Returns whether the device's last session had only the values of its credential. */
    boolean isOlderDevice() {
        return isOlderDevice;
    }

    /** Returns the sets that a session keeps evaluated, or null. */
    @Nullable
    Membership sessionSets() {
        return ofSession.get();
    }

    EvaluatedRights evaluate(Memberships memberships, Published snapshot) {
        try {
            Value.Struct value = (Value.Struct) Cbor.read(new ByteReader(DeflateUtils.decompress(rules)));
            return hasSets
                    ? EvaluatedRights.of(memberships.of(PermissionsTemplate.ofValue(value), grant()), snapshot)
                    : EvaluatedRights.of(Permissions.parse(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
