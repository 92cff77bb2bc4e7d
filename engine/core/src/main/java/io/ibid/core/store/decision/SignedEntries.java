package io.ibid.core.store.decision;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.IncomingUnit.Staged;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link UnitDecision} that checks entries with a server's signature. Used once; confined to the holder
 * of the write lock.
 */
final class SignedEntries {
    private final Head head;
    private final Reception reception;
    private int invalidSignatures;

    SignedEntries(Head head, Reception reception) {
        this.head = head;
        this.reception = reception;
    }

    /**
     * Whether the entry is admitted although its sender may not write the document. Only an entry that could be stored
     * is verified.
     */
    boolean admits(Staged entry) {
        VersionSignature signature = entry.signature();
        if (signature == null || !reception.admitsSigned(entry.key())) {
            return false;
        }
        Record record = head.record(entry.key());
        if (record != null && entry.vv().isAtMost(record.vv()) && !hasNewSignature(entry, record)) {
            return true;
        }
        if (entry.isWhole()) {
            Delta form = signature.signedForm(entry.vv(), entry.delta().slots());
            return form.equals(entry.delta()) && isGenuine(entry, form, signature);
        }
        if (record != null && entry.vv().equals(record.vv())) {
            Delta form = signature.signedForm(record.vv(), record.document().slots());
            return isGenuine(entry, form, signature);
        }
        // A digest of another version changes nothing: the decision requests the whole version, or ignores the digest.
        return entry.delta().isDigest();
    }

    /**
     * Verifies a signature. That holds the write lock for up to a millisecond, so the failed verifications of one unit
     * are limited.
     */
    private boolean isGenuine(Staged entry, Delta form, VersionSignature signature) {
        boolean isGenuine = !SyncThreshold.UNIT_INVALID_SIGNATURES.isReachedBy(invalidSignatures)
                && reception.isSigned(entry.key(), form, signature);
        invalidSignatures += isGenuine ? 0 : 1;
        return isGenuine;
    }

    /**
     * Whether the entry is worth a commit for its signature alone. The commit offers the document to the remote peers
     * again.
     */
    boolean addsSignature(Staged entry, @Nullable Record record) {
        return record != null
                && hasNewSignature(entry, record)
                && (entry.isWhole() || entry.vv().equals(record.vv()));
    }

    /** Whether the signed version must come whole, because the stored document has changes that it lacks. */
    boolean needsWhole(Staged entry, @Nullable Record record) {
        return record != null
                && hasNewSignature(entry, record)
                && !entry.isWhole()
                && !record.vv().isAtMost(entry.vv());
    }

    private boolean hasNewSignature(Staged entry, Record record) {
        VersionSignature signature = entry.signature();
        if (signature == null || !reception.keepsSignatures()) {
            return false;
        }
        SignedVersion stored = SignedVersion.of(head.image(), record);
        VersionVector signed = stored == null || reception.rankOf(signature) > reception.rankOf(stored.signature())
                ? VersionVector.EMPTY
                : stored.vv(record);
        return !entry.vv().isAtMost(record.vv()) || (signed.isAtMost(entry.vv()) && !signed.equals(entry.vv()));
    }
}
