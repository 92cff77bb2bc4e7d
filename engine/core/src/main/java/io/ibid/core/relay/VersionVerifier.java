package io.ibid.core.relay;

import io.ibid.core.auth.WritePermit;
import io.ibid.core.crdt.Delta;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.relay.KnownPermits.KnownPermit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** Verifies the signatures on versions, once for each batch, and ranks them by their signers' rights. Any thread. */
public final class VersionVerifier {
    /** The rank of a signature that a valid permit backs. A server's signatures rank above it, since they never expire. */
    static final int DEVICE_RANK = 1;

    private final String databaseId;
    private final Signatures signatures;
    private final KnownPermits permits;

    /** Hashes of key, message and signature. */
    private final Set<BigInteger> verified = new ConcurrentSkipListSet<>();

    public VersionVerifier(String databaseId, Signatures signatures, KnownPermits permits) {
        this.databaseId = databaseId;
        this.signatures = signatures;
        this.permits = permits;
    }

    public KnownPermits permits() {
        return permits;
    }

    /**
     * Returns 0 unless the signer whom the signature names may write the document now. The newest authority has the
     * highest rank. Verifies nothing.
     *
     * @param authorities the newest first
     */
    public int rankOf(List<PeerKey> authorities, DocumentKey key, VersionSignature signature) {
        if (signature.isOfDevice()) {
            return permits.entitle(signature.signerId(), authorities, key) ? DEVICE_RANK : 0;
        }
        for (int i = 0; i < authorities.size(); i++) {
            if (VersionSignature.idOf(authorities.get(i)) == signature.authority()) {
                return DEVICE_RANK + authorities.size() - i;
            }
        }
        return 0;
    }

    /**
     * Returns who has signed this version of this document in this database, whatever that signer's rights are. Returns
     * null unless it is one of the authorities, or a device with a permit from one.
     */
    public @Nullable Signatory verify(
            List<PeerKey> authorities, DocumentKey key, Delta signedForm, VersionSignature signature) {
        MerkleBatch.Claim claim;
        try {
            claim = MerkleBatch.claim(databaseId, MerkleBatch.leaf(key, signedForm), signature);
        } catch (MalformedException notAProof) {
            return null;
        }
        if (!signature.isOfDevice()) {
            boolean isSigned = authorities.stream()
                    .anyMatch(authority ->
                            VersionSignature.idOf(authority) == signature.authority() && holds(authority, claim));
            return isSigned ? Signatory.SERVER : null;
        }
        List<KnownPermit> ofSigner = permits.of(signature.signerId(), authorities);
        WritePermit permit = ofSigner.isEmpty() ? null : ofSigner.getFirst().permit();
        return permit != null && holds(permit.device(), claim)
                ? new Signatory.DeviceUser(permit.login().userId(), permit.device(), signature.signerStore())
                : null;
    }

    private boolean holds(PeerKey signer, MerkleBatch.Claim claim) {
        MessageDigest digest = Sha256.digest();
        digest.update(signer.bytes());
        digest.update(claim.message());
        BigInteger batch = new BigInteger(digest.digest(claim.signature()));
        if (verified.contains(batch)) {
            return true;
        }
        if (!signatures.isSigned(signer, claim.message(), claim.signature())) {
            return false;
        }
        if (SyncThreshold.CACHED_VERIFIED_BATCHES.isReachedBy(verified.size())) {
            verified.clear();
        }
        verified.add(batch);
        return true;
    }
}
