package io.ibid.runtime.diagnosis;

import io.ibid.core.database.Database;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reports the undelivered work that a connection alone would not deliver, and that no other check shows: hidden work,
 * and rejected or damaged attachments.
 */
final class UndeliveredCheck {
    private record Checked(Object stamp, List<Finding> findings) {}

    /** Observers ask twice a second, and listing the work takes long. */
    private volatile @Nullable Checked last;

    List<Finding> findings(Database database, Published snapshot) {
        Object stamp = database.sync().status().undelivered().stamp(snapshot);
        Checked checked = last;
        if (checked == null || !checked.stamp.equals(stamp)) {
            checked = new Checked(stamp, check(database, snapshot));
            last = checked;
        }
        return checked.findings;
    }

    private static List<Finding> check(Database database, Published snapshot) {
        // Without retained work nothing is hidden, and listing the visible work may scan all documents.
        if (snapshot.retained().count() == 0
                && LoginTable.presentSince(snapshot.image()) == 0
                && database.attachments().tooLargeForServer().isEmpty()
                && database.attachments().damaged().isEmpty()) {
            return List.of();
        }
        SortedMap<String, List<Undelivered>> byCollection = new TreeMap<>();
        for (Undelivered work : database.sync().status().undelivered().list(snapshot)) {
            if (work.reason().equals(Undelivered.BLOB_TOO_BIG)
                    || work.reason().equals(Undelivered.BLOB_DAMAGED)
                    || (work.isHidden() && !work.reason().equals(Undelivered.WAITING))) {
                byCollection
                        .computeIfAbsent(work.document().collection(), first -> new ArrayList<>())
                        .add(work);
            }
        }
        return byCollection.values().stream().map(UndeliveredCheck::finding).toList();
    }

    private static Finding finding(List<Undelivered> stuck) {
        Undelivered first = stuck.getFirst();
        String collection = first.document().collection();
        long others = stuck.stream().map(Undelivered::document).distinct().count() - 1;
        String why = switch (first.reason()) {
            case Undelivered.OTHER_USER ->
                "was left by "
                        + (first.userId() == null ? "another user" : "the user " + Sentences.quoted(first.userId()));
            case Undelivered.BLOB_TOO_BIG -> "is too large for a cluster without --object-store";
            case Undelivered.BLOB_DAMAGED -> "is damaged on this device";
            default -> "was refused (" + first.reason() + ")";
        };
        boolean isTooBig = first.reason().equals(Undelivered.BLOB_TOO_BIG);
        boolean isDamaged = first.reason().equals(Undelivered.BLOB_DAMAGED);
        String what = isTooBig || isDamaged ? "An attachment of" : "Hidden work on";
        Finding finding = new Finding(
                        Cause.UNDELIVERED_WORK,
                        what + " document " + first.document().id() + " of " + Sentences.quoted(collection) + " "
                                + why + ", and is not delivered yet."
                                + (isTooBig ? " It arrives once the servers are restarted with that option." : "")
                                + (others == 0
                                        ? ""
                                        : " Other documents of the collection with such work: " + others + "."))
                .withCollection(collection);
        return isDamaged
                ? finding.withRemedy(
                        "Pass the same bytes to newAttachment again, or give it up with DELETE FROM system:undelivered.")
                : finding;
    }
}
