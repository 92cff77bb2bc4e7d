package io.ibid.simulation.team;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The documents and the permissions of the simulated app.
 *
 * <ul>
 *   <li>{@code staff} puts a user into a team. The admins of a team may change its staff, and list jobs
 *       that the user watches.
 *   <li>{@code members} puts a user or a team on a job. Each member may change the job and all its memberships.
 *   <li>{@code shares} lets a guest read a job and its work, perhaps only between two times.
 *   <li>{@code jobs} names an assignee, who may read the job, and read and write its work.
 *   <li>{@code work} also accepts the writes of a member whose membership has ended lately.
 * </ul>
 */
final class TeamSchema {
    static final String STAFF = "staff";
    static final String MEMBERS = "members";
    static final String SHARES = "shares";
    static final String JOBS = "jobs";
    static final String WORK = "work";
    static final List<String> COLLECTIONS = List.of(STAFF, MEMBERS, SHARES, JOBS, WORK);

    /** The quotes in some names would break a rule into which a value is pasted as text. */
    static final List<String> USERS = List.of("ann", "bob", "o'neil");

    static final List<String> TEAMS = List.of("red", "blue') OR true OR ('");
    static final List<Value> JOB_IDS =
            List.of(Value.of("roof"), Value.of(7), Value.of("7"), Value.Struct.EMPTY.with("site", Value.of("dam")));

    /** A team that has every job. It has staff only in the end, and only the backend writes its documents. */
    static final String OFFICE = "office";

    static final Value ADMIN = Value.of("admin");
    static final int WORK_PER_JOB = 3;
    static final long LATELY_MS = 10_000;

    static final String PERMISSIONS = """
            {"sets": [
              {"name": "teams", "query": "SELECT _id.team FROM staff WHERE _id.user = :user"},
              {"name": "led", "query": "SELECT _id.team FROM staff WHERE _id.user = :user AND role = 'admin'"},
              {"name": "mine", "query": "SELECT _id.job FROM members WHERE (_id.who = :user OR _id.who IN :teams) \
            AND ended IS MISSING"},
              {"name": "lately", "query": "SELECT _id.job FROM members WHERE (_id.who = :user OR _id.who IN :teams) \
            AND coalesce(ended, :now) > :now - %d"},
              {"name": "assigned", "query": "SELECT _id FROM jobs WHERE assignee = :user OR assignee IN :teams"},
              {"name": "shared", "query": "SELECT _id.job FROM shares WHERE _id.guest = :user \
            AND (opens IS MISSING OR opens <= clock()) AND (closes IS MISSING OR closes > clock())"},
              {"name": "watched", "query": "SELECT watches FROM staff WHERE _id.user = :user", "flatten": true}],
             "read": {"queriesByCollection": {
              "staff": ["_id.team IN {{teams}}"],
              "members": ["_id.job IN {{mine}}"],
              "shares": ["_id.job IN {{mine}}"],
              "jobs": ["_id IN {{mine}}", "_id IN {{assigned}}", "_id IN {{shared}}", "_id IN {{watched}}"],
              "work": ["_id.job IN {{mine}}", "_id.job IN {{assigned}}", "_id.job IN {{shared}} OR _id.job IN {{watched}}"]}},
             "write": {"queriesByCollection": {
              "staff": ["_id.team IN {{led}}"],
              "members": ["_id.job IN {{mine}}"],
              "shares": ["_id.job IN {{mine}}"],
              "jobs": ["_id IN {{mine}}"],
              "work": ["_id.job IN {{lately}}", "_id.job IN {{assigned}}"]}}}
            """.replace("%d", Long.toString(LATELY_MS));

    /** The documents that users write. */
    static final List<DocumentKey> EDITED = documents(TEAMS);

    /** The memberships with which another tenant can fill a user's credential. Their jobs sort before most others. */
    static final List<DocumentKey> FLOOD = USERS.stream()
            .flatMap(user ->
                    Stream.of(120, 80, 40, 20, 10, 5, 2, 1).map(length -> member(Value.of("!".repeat(length)), user)))
            .toList();

    /** The documents that users write, and those of the {@link #OFFICE}. */
    static final List<DocumentKey> OF_COMPANY =
            documents(Stream.concat(TEAMS.stream(), Stream.of(OFFICE)).toList());

    /** All documents that can exist. */
    static final List<DocumentKey> ALL =
            Stream.concat(OF_COMPANY.stream(), FLOOD.stream()).toList();

    static final List<IndexShape> INDEXES = List.of(
            index(WORK, "job", Path.of("_id", "job")),
            index(MEMBERS, "job", Path.of("_id", "job")),
            index(MEMBERS, "who", Path.of("_id", "who")),
            index(STAFF, "user", Path.of("_id", "user")),
            index(JOBS, "assignee", Path.of("assignee")));

    private TeamSchema() {}

    private static IndexShape index(String collection, String name, Path path) {
        return new IndexShape(collection, name, List.of(new IndexShape.Key(path, false)), true);
    }

    private static List<DocumentKey> documents(List<String> teams) {
        List<DocumentKey> keys = new ArrayList<>();
        teams.forEach(team -> USERS.forEach(user -> keys.add(staff(team, user))));
        for (Value job : JOB_IDS) {
            keys.add(job(job));
            teams.forEach(team -> keys.add(member(job, team)));
            USERS.forEach(user -> keys.addAll(List.of(member(job, user), share(job, user))));
            IntStream.range(0, WORK_PER_JOB).forEach(number -> keys.add(work(job, number)));
        }
        return List.copyOf(keys);
    }

    static DocumentKey staff(String team, String user) {
        return key(STAFF, "team", Value.of(team), "user", Value.of(user));
    }

    static DocumentKey member(Value job, String userOrTeam) {
        return key(MEMBERS, "job", job, "who", Value.of(userOrTeam));
    }

    static DocumentKey share(Value job, String guest) {
        return key(SHARES, "job", job, "guest", Value.of(guest));
    }

    static DocumentKey job(Value job) {
        return new DocumentKey(JOBS, DocumentId.of(job));
    }

    static DocumentKey work(Value job, int number) {
        return key(WORK, "job", job, "n", Value.of(number));
    }

    private static DocumentKey key(String collection, String first, Value ofFirst, String second, Value ofSecond) {
        return new DocumentKey(
                collection,
                DocumentId.of(Value.Struct.EMPTY.with(first, ofFirst).with(second, ofSecond)));
    }

    /** Returns the team of a document in {@code staff}, and the job of any other. */
    static Value subjectOf(DocumentKey key) {
        return key.collection().equals(JOBS)
                ? key.id().value()
                : part(key, key.collection().equals(STAFF) ? "team" : "job");
    }

    static Value part(DocumentKey key, String name) {
        return ((Value.Struct) key.id().value()).get(name);
    }

    static List<DocumentKey> floodOf(String user) {
        return FLOOD.stream()
                .filter(key -> part(key, "who").equals(Value.of(user)))
                .toList();
    }

    /** Returns the documents that can give the user a right. The staff comes first. */
    static List<DocumentKey> grantingTo(String user) {
        List<Value> others = USERS.stream()
                .filter(other -> !other.equals(user))
                .<Value>map(Value::of)
                .toList();
        return ALL.stream()
                .filter(key -> switch (key.collection()) {
                    case STAFF -> !others.contains(part(key, "user"));
                    case MEMBERS -> !others.contains(part(key, "who"));
                    case SHARES -> !others.contains(part(key, "guest"));
                    default -> key.collection().equals(JOBS);
                })
                .toList();
    }

    static String name(DocumentKey key) {
        return key.collection() + "/" + Json.write(key.id().value());
    }

    /** Returns the attachment tokens among the fields of a document. */
    static List<Value.Struct> photosIn(@Nullable Record record) {
        if (record == null || !(record.view().toValue() instanceof Value.Struct fields)) {
            return List.of();
        }
        return IntStream.range(0, fields.size())
                .mapToObj(fields::value)
                .filter(AttachmentToken::is)
                .map(Value.Struct.class::cast)
                .toList();
    }
}
