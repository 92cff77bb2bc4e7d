package io.ibid.core.sync.receive;

import io.ibid.core.crdt.Delta;
import io.ibid.core.env.PeerKey;
import io.ibid.core.relay.VersionVerifier;
import io.ibid.core.removal.SignerRights;
import io.ibid.core.store.change.SignatureRules;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which signed versions of one unit count. A device believes a signer's permit, and a server checks the
 * signer's present rights. The permit must be valid on arrival, because a signer could backdate a version. Built on
 * the loop, and read under the write lock.
 */
final class SignaturePolicy implements SignatureRules {
    private final Access access;
    private final RemotePeer remote;
    private final VersionVerifier verifier;

    /** Null on a device. */
    private final @Nullable SignerRights rights;

    SignaturePolicy(ReceiveContext context) {
        access = context.access();
        remote = context.remote();
        verifier = access.verifier();
        rights = access.isDevice()
                ? null
                : new SignerRights(
                        context.session().memberships(), context.env().clock()::wallMs);
    }

    private List<PeerKey> authorities() {
        return access.login().authorities();
    }

    /** A server also accepts what a device carries after its own right to read the document has ended. */
    @Override
    public boolean admitsSigned(DocumentKey key) {
        return !key.collection().equals(DocumentKey.SMALL_PEER_INFO)
                && access.mayReceive(key)
                && (access.serves(remote) || access.mayRead(remote, remote.permissionsAtHead(), key));
    }

    @Override
    public @Nullable Signatory verify(DocumentKey key, Delta signedForm, VersionSignature signature) {
        return verifier.verify(authorities(), key, signedForm, signature);
    }

    @Override
    public boolean isEntitled(DocumentKey key, VersionSignature signature, Published head) {
        SignerRights present = rights;
        if (present == null || !signature.isOfDevice()) {
            return rankOf(key, signature) > 0;
        }
        return verifier.permits().of(signature.signerId(), authorities()).stream()
                .anyMatch(known -> known.isValid() && present.mayWrite(known.permit(), key, head));
    }

    @Override
    public int rankOf(DocumentKey key, VersionSignature signature) {
        return verifier.rankOf(authorities(), key, signature);
    }

    @Override
    public boolean isFromServer() {
        return remote.isServer();
    }

    @Override
    public boolean keepsSignatures() {
        return access.keepsSignatures();
    }

    @Override
    public boolean keepsSignedCopies(DocumentKey key) {
        return keepsSignatures()
                && !(access.loginMayWrite(key)
                        && access.login().grant().permissions().mayWrite(key.collection(), key.id()));
    }
}
