package io.ibid.server.undo;

import io.ibid.core.value.Value;
import io.ibid.server.database.RestorePoint;
import io.ibid.server.http.Fields;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /api/v5/undo}.
 *
 * @param from the state before the span
 * @param to the state after the span
 * @param collections empty for all but the skipped ones
 * @param skippedMemberships the collections that sets read and that the request does not name
 * @param origins whose commits are mistaken. It is empty if the caller has not chosen, and may have {@link #ALL}
 * @param forced the connected collections that are undone although their rows may not return as they were
 * @param isApplied false for a preview
 */
record UndoRequest(
        RestorePoint from,
        RestorePoint to,
        Set<String> collections,
        Set<String> skippedMemberships,
        Set<String> origins,
        Set<String> forced,
        @Nullable Erased erased,
        boolean isApplied) {

    static final String ALL = "all";

    private static final int NAMES_MAX = 1_000;

    /** What happens to an attachment whose data the server has erased since the mistake. */
    enum Erased {
        RESTORE,
        OMIT
    }

    static UndoRequest parse(Value body) {
        if (!(body instanceof Value.Struct object)) {
            throw Fields.invalid("the body must be an object with \"from\" and \"to\"");
        }
        Fields fields = new Fields(object);
        fields.allowOnly("from", "to", "collections", "origins", "force", "erasedAttachments", "apply");
        boolean isApplied = fields.flag("apply");
        if (isApplied && !fields.has("to")) {
            throw Fields.invalid("an undo needs the end of its span (--to), or it would take back later writes too");
        }
        RestorePoint first = point(fields, "from");
        RestorePoint last = fields.has("to") ? point(fields, "to") : RestorePoint.NEWEST;
        requireOrder(first, last);
        return new UndoRequest(
                first instanceof RestorePoint.Commit(long commit) ? new RestorePoint.Commit(commit - 1) : first,
                last,
                names(fields, "collections"),
                Set.of(),
                names(fields, "origins"),
                names(fields, "force"),
                erased(fields.optionalText("erasedAttachments")),
                isApplied);
    }

    private static RestorePoint point(Fields fields, String name) {
        Value given = fields.get(name);
        if (given instanceof Value.Int(long commit) && commit > 0) {
            return new RestorePoint.Commit(commit);
        }
        Instant time = given instanceof Value.Text(String text) ? timeOf(text) : null;
        if (time == null) {
            throw Fields.invalid("\"" + name + "\" must be a commit, such as 1207, or a time with a zone, such as"
                    + " 2026-03-02T09:30:00Z");
        }
        return new RestorePoint.Time(time);
    }

    private static @Nullable Instant timeOf(String text) {
        try {
            OffsetDateTime time = OffsetDateTime.parse(text.replace(' ', 'T'));
            // The archive counts milliseconds in 64 bits.
            return time.getYear() < 0 || time.getYear() > 9999 ? null : time.toInstant();
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    private static void requireOrder(RestorePoint first, RestorePoint last) {
        if ((first instanceof RestorePoint.Commit a && last instanceof RestorePoint.Commit b && a.commit() > b.commit())
                || (first instanceof RestorePoint.Time start
                        && last instanceof RestorePoint.Time end
                        && start.time().isAfter(end.time()))) {
            throw Fields.invalid("the span ends before it begins: \"to\" is earlier than \"from\"");
        }
    }

    private static Set<String> names(Fields fields, String name) {
        Set<String> names = Set.copyOf(fields.texts(name));
        if (names.size() > NAMES_MAX) {
            throw Fields.invalid("\"" + name + "\" has " + names.size() + " names; the limit is " + NAMES_MAX);
        }
        return names;
    }

    private static @Nullable Erased erased(@Nullable String choice) {
        return switch (choice) {
            case null -> null;
            case "restore" -> Erased.RESTORE;
            case "omit" -> Erased.OMIT;
            default -> throw Fields.invalid("\"erasedAttachments\" must be \"restore\" or \"omit\"");
        };
    }

    /** Leaves out the memberships unless the request names them, since their return gives removed members access. */
    UndoRequest skipping(Set<String> memberships) {
        Set<String> skipped = collections.isEmpty() ? memberships : Set.of();
        return new UndoRequest(from, to, collections, skipped, origins, forced, erased, isApplied);
    }

    boolean selectsCollection(String name) {
        return collections.isEmpty() ? !skippedMemberships.contains(name) : collections.contains(name);
    }

    boolean selectsOrigin(String origin) {
        return origins.isEmpty() || origins.contains(ALL) || origins.contains(origin);
    }
}
