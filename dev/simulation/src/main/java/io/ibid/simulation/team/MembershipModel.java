package io.ibid.simulation.team;

import io.ibid.core.query.data.Row;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The rights of one user in one state of the server. It restates {@link TeamSchema#PERMISSIONS} in plain Java, and
 * reads documents only by their ids, so it shares no query, set or rule with the product. Immutable.
 */
final class MembershipModel {
    private final Set<Value> teams = new HashSet<>();
    private final Set<Value> ledTeams = new HashSet<>();
    private final Set<Value> memberships = new HashSet<>();
    private final Set<Value> assignments = new HashSet<>();
    private final Set<Value> shares = new HashSet<>();

    /** For each job, the latest time at which a membership of the user has ended. */
    private final Map<Value, Long> endedAtMs = new HashMap<>();

    MembershipModel(Published state, String user) {
        // The staff comes first in the list, so the teams are known when the jobs are read.
        for (DocumentKey key : TeamSchema.ALL) {
            Record record = key.collection().equals(TeamSchema.WORK) ? null : state.record(key);
            if (record != null && record.isVisible(/* hideHusks= */ true)) {
                add(Value.of(user), key, record.row());
            }
        }
    }

    private void add(Value user, DocumentKey key, Row row) {
        Value subject = TeamSchema.subjectOf(key);
        String collection = key.collection();
        if (collection.equals(TeamSchema.STAFF) && TeamSchema.part(key, "user").equals(user)) {
            teams.add(subject);
            if (row.field(Path.of("role")).equals(TeamSchema.ADMIN)) {
                ledTeams.add(subject);
            }
        } else if (collection.equals(TeamSchema.MEMBERS) && includes(TeamSchema.part(key, "who"), user)) {
            if (row.field(Path.of("ended")) instanceof Value.Int ended) {
                endedAtMs.merge(subject, ended.value(), Math::max);
            } else {
                memberships.add(subject);
            }
        } else if (collection.equals(TeamSchema.JOBS) && includes(row.field(Path.of("assignee")), user)) {
            assignments.add(subject);
        } else if (collection.equals(TeamSchema.SHARES)
                && TeamSchema.part(key, "guest").equals(user)) {
            shares.add(subject);
        }
    }

    private boolean includes(Value userOrTeam, Value user) {
        return userOrTeam.equals(user) || teams.contains(userOrTeam);
    }

    boolean mayRead(DocumentKey key) {
        Value subject = TeamSchema.subjectOf(key);
        return switch (key.collection()) {
            case TeamSchema.STAFF -> teams.contains(subject);
            case TeamSchema.JOBS, TeamSchema.WORK ->
                memberships.contains(subject) || assignments.contains(subject) || shares.contains(subject);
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
