package io.ibid.core.store.decision;

import io.ibid.core.query.data.Warning;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.List;

/** Warns of an upsert that may discard the work of others, since it does not say what its author has read. Used once. */
final class UpsertWarning {
    private static final int PHRASES_MAX = 5;

    private final List<String> phrases = new ArrayList<>(0);

    /** Notes what the upsert has done, such as "restarted the COUNTER likes". */
    void note(String phrase) {
        if (phrases.size() < PHRASES_MAX && !phrases.contains(phrase)) {
            phrases.add(phrase);
        }
    }

    void addTo(List<Warning> warnings, Record document) {
        if (!phrases.isEmpty()) {
            warnings.add(Warning.about(
                    document.row(),
                    "the upsert " + String.join(" and ", phrases) + ", which may discard the changes of others."
                            + " Create a document with DO NOTHING, and save an edited copy with UPDATE "
                            + document.key().collection() + " APPLY CHANGES FROM :read TO :edited WHERE _id = :id"));
        }
    }
}
