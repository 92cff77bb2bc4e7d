package io.ibid.core.store.change;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the signed versions that a store keeps of one document. A version is dropped only for another that has all
 * its events and at least its {@linkplain SignatureRules#rankOf rank}. So concurrent writers' versions stay side by
 * side, and a server's version outlasts a later one whose permit expires. Confined to one thread.
 */
public final class MaximalVersions {
    private record Ranked(SignedVersion version, VersionVector vv, int rank) {
        boolean replaces(VersionVector otherVv, int otherRank) {
            return otherRank <= rank && otherVv.isAtMost(vv);
        }
    }

    private final SignatureRules rules;
    private final DocumentKey key;
    private final @Nullable Record record;
    private final List<Ranked> kept = new ArrayList<>(1);

    /** @param stored the signed versions of the record */
    public MaximalVersions(SignatureRules rules, DocumentKey key, @Nullable Record record, List<SignedVersion> stored) {
        this.rules = rules;
        this.key = key;
        this.record = record;
        for (SignedVersion version : stored) {
            int rank = rules.rankOf(key, version.signature());
            // A server may still want a lapsed device's version for review, but no retired authority's.
            if (rank > 0 || version.signature().isOfDevice()) {
                kept.add(new Ranked(
                        version, version.vv(Objects.requireNonNull(record).vv()), rank));
            }
        }
    }

    /**
     * Whether a further version would be kept. At the bound it must replace or outrank another, or two relays would
     * exchange their versions for ever.
     */
    public boolean wouldKeep(VersionVector vv, VersionSignature signature) {
        int rank = rules.rankOf(key, signature);
        return rank > 0
                && kept.stream().noneMatch(other -> other.replaces(vv, rank))
                && (!SyncThreshold.SIGNED_VERSIONS_PER_DOCUMENT.isReachedBy(kept.size())
                        || kept.stream()
                                .anyMatch(other -> other.rank < rank || (other.rank == rank && other.vv.isAtMost(vv))));
    }

    /** @param arrived has its signed form */
    void add(SignedVersion arrived) {
        VersionVector vv = Objects.requireNonNull(arrived.copy()).vv();
        if (wouldKeep(vv, arrived.signature())) {
            Ranked added = new Ranked(arrived, vv, rules.rankOf(key, arrived.signature()));
            kept.removeIf(other -> added.replaces(other.vv, other.rank));
            if (SyncThreshold.SIGNED_VERSIONS_PER_DOCUMENT.isReachedBy(kept.size())) {
                kept.remove(
                        kept.stream().min(Comparator.comparingInt(Ranked::rank)).orElseThrow());
            }
            kept.add(added);
        }
    }

    /** Returns the versions to store with the merged document. */
    List<SignedVersion> storedWith(Document merged) {
        List<SignedVersion> versions = new ArrayList<>(kept.size());
        boolean keepsCopies = rules.keepsSignedCopies(key);
        for (Ranked each : kept) {
            boolean hasAllEvents = each.vv.equals(merged.vv());
            if (hasAllEvents || keepsCopies) {
                Delta form = each.version.copy() != null
                        ? each.version.copy()
                        : each.version.signedForm(Objects.requireNonNull(record));
                // Equal vectors have other cells only if some writer has forged an event.
                boolean isCurrent =
                        hasAllEvents && form.slots().equals(merged.slots().live());
                versions.add(new SignedVersion(each.version.signature(), isCurrent ? null : form));
            }
        }
        return versions;
    }
}
