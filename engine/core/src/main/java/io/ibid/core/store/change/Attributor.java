package io.ibid.core.store.change;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.Attribution;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Signatory;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Attribution} of each document that a change writes. It relies on a document's deltas being merged one
 * after the other, right before its write. Part of {@link FeedWriter}; one instance per change.
 */
final class Attributor {
    private record MergedDelta(@Nullable Signatory signer, VersionVector news) {}

    private final Change change;
    private final List<MergedDelta> deltas = new ArrayList<>(0);

    /** The document of the {@link #deltas}. */
    private @Nullable DocumentKey merging;

    Attributor(Change change) {
        this.change = change;
    }

    void onMerge(DocumentKey key, @Nullable Signatory signer, VersionVector before, VersionVector delta) {
        if (!key.equals(merging)) {
            merging = key;
            deltas.clear();
        }
        if (!delta.isAtMost(before)) {
            deltas.add(new MergedDelta(signer, delta.filter(dot -> !before.covers(dot))));
        }
    }

    /** Returns null if nothing is known of the write's origin. */
    @Nullable
    Attribution of(DocumentKey key) {
        if (change instanceof Change.Local local) {
            return local.attribution();
        }
        UnitAuthors authors = change instanceof Change.Unit unit ? unit.unit().authors() : null;
        if (authors == null || !key.equals(merging) || deltas.isEmpty()) {
            return null;
        }
        List<Attribution.Contributor> contributors = new ArrayList<>();
        deltas.forEach(delta -> contributors.add(authors.contributorOf(delta.signer, delta.news)));
        return Attribution.ofMerge(authors.receivedAtMs(), contributors);
    }
}
