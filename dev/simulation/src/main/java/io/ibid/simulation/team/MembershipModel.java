package io.ibid.simulation.team;

import io.ibid.core.query.data.Row;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rights of one user in one state of the server. It restates {@link TeamSchema#PERMISSIONS} in plain Java, and
 * reads documents only by their ids, so it shares no query, set or rule with the product. Immutable.
 */
final class MembershipModel {
    /** A time of login for which no membership has ended lately. */
    static final long MUCH_LATER_MS = Long.MAX_VALUE;

    private static final Map<String, List<DocumentKey>> GRANTING =
            TeamSchema.USERS.stream().collect(Collectors.toMap(user -> user, TeamSchema::grantingTo));

    private final Set<Value> teams = new HashSet<>();
    private final Set<Value> ledTeams = new HashSet<>();
    private final Set<Value> memberships = new HashSet<>();
    private final Set<DocumentKey> ownMemberships = new HashSet<>();
    private final Set<Value> assignments = new HashSet<>();
    private final Set<Value> watched = new HashSet<>();
    private final Map<Value, ClockRange> shares = new HashMap<>();

    /** For each job, the latest time at which a membership of the user has ended. */
    private final Map<Value, Long> endedAtMs = new HashMap<>();

    MembershipModel(Published state, String user) {
        this(state::record, user);
    }

    MembershipModel(Function<DocumentKey, @Nullable Record> state, String user) {
        // The staff comes first in the list, so the teams are known when the jobs are read.
        for (DocumentKey key : GRANTING.getOrDefault(user, List.of())) {
            Record record = state.apply(key);
            if (record != null && record.isVisible(/* hideHusks= */ true)) {
                add(Value.of(user), key, record.row());
            }
        }
    }

    private void add(Value user, DocumentKey key, Row row) {
        Value subject = TeamSchema.subjectOf(key);
        String collection = key.collection();
        if (collection.equals(TeamSchema.STAFF)) {
            teams.add(subject);
            if (row.field(Path.of("watches")) instanceof Value.Array(List<Value> jobs)) {
                watched.addAll(jobs);
            }
            if (row.field(Path.of("role")).equals(TeamSchema.ADMIN)) {
                ledTeams.add(subject);
            }
        } else if (collection.equals(TeamSchema.MEMBERS) && includes(TeamSchema.part(key, "who"), user)) {
            if (row.field(Path.of("ended")) instanceof Value.Int ended) {
                endedAtMs.merge(subject, ended.value(), Math::max);
            } else {
                memberships.add(subject);
                if (TeamSchema.part(key, "who").equals(user)) {
                    ownMemberships.add(key);
                }
            }
        } else if (collection.equals(TeamSchema.JOBS) && includes(row.field(Path.of("assignee")), user)) {
            assignments.add(subject);
        } else if (collection.equals(TeamSchema.SHARES)) {
            shares.put(
                    subject,
                    new ClockRange(
                            row.field(Path.of("opens")) instanceof Value.Int(long opensMs) ? opensMs : Long.MIN_VALUE,
                            row.field(Path.of("closes")) instanceof Value.Int(long closesMs)
                                    ? closesMs - 1
                                    : Long.MAX_VALUE));
        }
    }

    private boolean includes(Value userOrTeam, Value user) {
        return userOrTeam.equals(user) || teams.contains(userOrTeam);
    }

    boolean isNamedBy(DocumentKey membership) {
        return ownMemberships.contains(membership);
    }

    boolean isFlooded() {
        return !TeamSchema.JOB_IDS.containsAll(memberships);
    }

    /** Returns whether the user may read the document at any of these times. */
    boolean mayRead(DocumentKey key, ClockRange times) {
        return mayReadWith(key, times::overlaps);
    }

    boolean mayReadAtAllTimes(DocumentKey key) {
        return mayReadWith(key, ClockRange.ALWAYS::equals);
    }

    private boolean mayReadWith(DocumentKey key, Predicate<ClockRange> isShareOpen) {
        Value subject = TeamSchema.subjectOf(key);
        return switch (key.collection()) {
            case TeamSchema.STAFF -> teams.contains(subject);
            case TeamSchema.JOBS, TeamSchema.WORK ->
                memberships.contains(subject)
                        || assignments.contains(subject)
                        || watched.contains(subject)
                        || (shares.containsKey(subject) && isShareOpen.test(shares.get(subject)));
            default -> memberships.contains(subject);
        };
    }

    /** @param loginMs the time of the login, from which "lately" is measured */
    boolean mayWrite(DocumentKey key, long loginMs) {
        Value subject = TeamSchema.subjectOf(key);
        return switch (key.collection()) {
            case TeamSchema.STAFF -> ledTeams.contains(subject);
            case TeamSchema.WORK ->
                memberships.contains(subject)
                        || assignments.contains(subject)
                        || endedAtMs.getOrDefault(subject, 0L) > loginMs - TeamSchema.LATELY_MS;
            default -> memberships.contains(subject);
        };
    }
}
