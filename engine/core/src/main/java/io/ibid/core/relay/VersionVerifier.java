package io.ibid.core.relay;

import io.ibid.core.crdt.Delta;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Verifies the signatures on versions, once for each batch. Any thread. */
public final class VersionVerifier {
    private final String databaseId;
    private final Signatures signatures;

    /** Hashes of authority, message and signature. */
    private final Set<BigInteger> verified = new ConcurrentSkipListSet<>();

    public VersionVerifier(String databaseId, Signatures signatures) {
        this.databaseId = databaseId;
        this.signatures = signatures;
    }

    /** Returns whether one of the authorities has signed this version of this document in this database. */
    public boolean isSigned(List<PeerKey> authorities, DocumentKey key, Delta signedForm, VersionSignature signature) {
        MerkleBatch.Claim claim;
        try {
            claim = MerkleBatch.claim(databaseId, MerkleBatch.leaf(key, signedForm), signature.proof());
        } catch (MalformedException notAProof) {
            return false;
        }
        return authorities.stream()
                .anyMatch(authority ->
                        VersionSignature.idOf(authority) == signature.authority() && holds(authority, claim));
    }

    private boolean holds(PeerKey authority, MerkleBatch.Claim claim) {
        MessageDigest digest = Sha256.digest();
        digest.update(authority.bytes());
        digest.update(claim.message());
        BigInteger batch = new BigInteger(digest.digest(claim.signature()));
        if (verified.contains(batch)) {
            return true;
        }
        if (!signatures.isSigned(authority, claim.message(), claim.signature())) {
            return false;
        }
        if (SyncThreshold.CACHED_VERIFIED_BATCHES.isReachedBy(verified.size())) {
            verified.clear();
        }
        verified.add(batch);
        return true;
    }
}
