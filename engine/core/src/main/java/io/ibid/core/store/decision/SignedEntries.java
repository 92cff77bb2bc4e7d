package io.ibid.core.store.decision;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.IncomingUnit.Staged;
import io.ibid.core.store.change.MaximalVersions;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.SignatureRules;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link UnitDecision} that checks signed entries. Used once; confined to the holder of the write lock.
 */
final class SignedEntries {
    /** What becomes of an entry whose sender may not write the document. */
    enum Admission {
        REFUSED,
        /** This store has the entry's events, or has evicted them as a server. The entry must not be merged. */
        KNOWN,
        /** The entry is a digest, or a whole version that a writer of the document has signed. */
        ADMITTED
    }

    private record Verified(Staged entry, Signatory signatory) {}

    private final Head head;
    private final Reception reception;
    private final SignatureRules rules;
    private int invalidSignatures;

    /** Keeps an admitted entry from being hashed again when it is accepted. */
    private @Nullable Verified last;

    SignedEntries(Head head, Reception reception) {
        this.head = head;
        this.reception = reception;
        this.rules = reception.signatures();
    }

    /** Decides an entry whose sender may not write the document. Only an entry that could be stored is verified. */
    Admission admit(Staged entry) {
        DocumentKey key = entry.key();
        VersionSignature signature = entry.signature();
        // A sender that may not read the document must not learn by a guess which version is here.
        if (signature == null || !rules.admitsSigned(key) || (!reception.mayReveal(key) && !isSignedForm(entry))) {
            return Admission.REFUSED;
        }
        Record record = head.record(key);
        if (record != null && entry.vv().isAtMost(record.vv()) ? !hasNewSignature(entry, record) : wasEvicted(entry)) {
            return Admission.KNOWN;
        }
        // A digest changes no cell: the decision requests the whole version, or verifies the signature by the stored
        // one.
        boolean isAdmitted = rules.isEntitled(key, signature, head.newest())
                && (entry.isWhole() ? isSignedForm(entry) : entry.delta().isDigest());
        return isAdmitted ? Admission.ADMITTED : Admission.REFUSED;
    }

    /** Any reader can replay a signed version, which must not bring back what a server has evicted. */
    private boolean wasEvicted(Staged entry) {
        EvictedVersion evicted = rules.keepsSignatures() ? null : EvictedVersion.find(head.image(), entry.key());
        return evicted != null && entry.vv().isAtMost(evicted.version());
    }

    private boolean isSignedForm(Staged entry) {
        return entry.isWhole()
                && formOf(entry, entry.delta().slots()).equals(entry.delta())
                && verify(entry, () -> entry.delta().slots()) != null;
    }

    private static Delta formOf(Staged entry, Slots cells) {
        return Objects.requireNonNull(entry.signature()).signedForm(entry.vv(), cells);
    }

    /**
     * Returns who has signed the only delta of a document, or null if the signature does not count: it is invalid, or
     * a device would not store it.
     */
    @Nullable
    Signatory signatoryOf(Staged entry, @Nullable Record record) {
        if (entry.signature() == null) {
            return null;
        }
        return signatoryOf(entry, record, record == null ? VersionVector.EMPTY : record.vv(), () -> {
            Document merged = record == null ? new Document() : record.document();
            merged.merge(entry.delta(), 1);
            return merged.slots();
        });
    }

    /**
     * Like {@link #signatoryOf(Staged, Record)}, for one of several deltas.
     *
     * @param before the version into which the delta is merged
     * @param merged the cells after that merge
     */
    @Nullable
    Signatory signatoryOf(Staged entry, @Nullable Record record, VersionVector before, Supplier<Slots> merged) {
        VersionSignature signature = entry.signature();
        if (signature == null
                || (!entry.isWhole() && !before.isAtMost(entry.vv()))
                || (rules.keepsSignatures()
                        ? !hasNewSignature(entry, record)
                        : entry.vv().isAtMost(before))
                || !rules.isEntitled(entry.key(), signature, head.newest())) {
            return null;
        }
        return rules.isFromServer() && !signature.isOfDevice()
                ? Signatory.SERVER
                : verify(entry, entry.isWhole() ? () -> entry.delta().slots() : merged);
    }

    /**
     * Verifies a signature. That holds the write lock for up to a millisecond, so the failed verifications of one unit
     * are limited.
     */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Signatory verify(Staged entry, Supplier<Slots> cells) {
        if (last != null && last.entry == entry) {
            return last.signatory;
        }
        Signatory signatory = SyncThreshold.UNIT_INVALID_SIGNATURES.isReachedBy(invalidSignatures)
                ? null
                : rules.verify(entry.key(), formOf(entry, cells.get()), Objects.requireNonNull(entry.signature()));
        if (signatory == null) {
            invalidSignatures++;
        } else {
            last = new Verified(entry, signatory);
        }
        return signatory;
    }

    /**
     * Whether the signed version must come whole, because the document has changes that it lacks.
     *
     * @param before the version into which the delta would be merged
     */
    boolean needsWhole(Staged entry, @Nullable Record record, VersionVector before) {
        return entry.signature() != null
                && !entry.isWhole()
                && !before.isAtMost(entry.vv())
                && rules.keepsSignedCopies(entry.key())
                && hasNewSignature(entry, record);
    }

    /** Whether this store would keep the entry's signature, if that is genuine. */
    boolean hasNewSignature(Staged entry, @Nullable Record record) {
        VersionSignature signature = entry.signature();
        if (signature == null || !rules.keepsSignatures()) {
            return false;
        }
        // A writer signs for itself. It keeps a device's signature only to show who has brought the newest change.
        if (record != null
                && !rules.keepsSignedCopies(entry.key())
                && (!record.vv().isAtMost(entry.vv())
                        || (signature.isOfDevice() && record.vv().equals(entry.vv())))) {
            return false;
        }
        List<SignedVersion> stored = record == null ? List.of() : SignedVersion.of(head.image(), record);
        return new MaximalVersions(rules, entry.key(), record, stored).wouldKeep(entry.vv(), signature);
    }
}
