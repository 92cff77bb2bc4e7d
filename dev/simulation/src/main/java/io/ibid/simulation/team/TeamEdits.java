package io.ibid.simulation.team;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.Dot;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Draws the statements of users and of the backend. One thread. */
final class TeamEdits {
    private final SplittableRandom random;
    private final VirtualTime time;
    private int notes;

    /**
     * One document's part of a transaction.
     *
     * @param note a field that no other write touches, so that it keeps the value. Null for a change of membership
     */
    record Write(DocumentKey key, Dot dot, @Nullable String note, Value value) {
        boolean isDeletion() {
            return value.equals(Value.of("delete"));
        }

        /** Returns false for a write that cannot be meant to give anyone a right. */
        boolean canGrant() {
            return note == null
                    && !isDeletion()
                    && !value.equals(Value.of("end"))
                    && (key.collection().equals(TeamSchema.STAFF) || !value.equals(Value.of("update")));
        }

        @Override
        public String toString() {
            String what = note == null ? Json.write(value) : (AttachmentToken.is(value) ? "photo " : "") + note;
            return TeamSchema.name(key) + " " + what + " " + dot;
        }
    }

    TeamEdits(SplittableRandom random, VirtualTime time) {
        this.random = random;
        this.time = time;
    }

    /** Creates the jobs, and about a third of the possible memberships. */
    void populate(Transaction transaction) {
        for (DocumentKey key : TeamSchema.EDITED) {
            if (key.collection().equals(TeamSchema.STAFF) && random.nextInt(3) > 0) {
                put(transaction, key, "role", TeamSchema.ADMIN);
            } else if (key.collection().equals(TeamSchema.JOBS) || random.nextInt(3) == 0) {
                put(transaction, key, "title", Value.of("first"));
            }
        }
    }

    /** Gives every user every job. */
    static void openOffice(Transaction transaction) {
        TeamSchema.OF_COMPANY.stream()
                .filter(key -> !TeamSchema.EDITED.contains(key))
                .forEach(key -> put(transaction, key, "title", Value.of("office")));
    }

    static void closeOffice(Transaction transaction) {
        TeamSchema.USERS.forEach(user -> transaction.delete(
                TeamSchema.STAFF, TeamSchema.staff(TeamSchema.OFFICE, user).id()));
    }

    static void flood(Transaction transaction, String user) {
        TeamSchema.floodOf(user).forEach(key -> put(transaction, key, "title", Value.of("flood")));
    }

    static void drain(Transaction transaction) {
        TeamSchema.FLOOD.forEach(key -> transaction.delete(key.collection(), key.id()));
    }

    static void shareBetween(Transaction transaction, DocumentKey share, long opensMs, long closesMs) {
        put(transaction, share, "opens", Value.of(opensMs));
        put(transaction, share, "closes", Value.of(closesMs));
    }

    /** Makes the user of a document in the staff or the members an admin, whether or not it exists or has ended. */
    static List<Write> enrol(Transaction transaction, DocumentKey key) {
        add(transaction, key, TeamSchema.ADMIN);
        return written(transaction, key, null, Value.of("add"));
    }

    private static void add(Transaction transaction, DocumentKey key, Value role) {
        put(transaction, key, "role", role);
        Stream.of("ended", "opens", "closes")
                .forEach(field -> update(transaction, key, new Modification.Unset(Path.of(field))));
    }

    /** Draws a document that would name the user in the staff or the members, if possible a writable one. */
    DocumentKey drawOwn(Permissions rights, String user) {
        return drawWritable(rights, naming(user).toList());
    }

    private static Stream<DocumentKey> naming(String user) {
        return Stream.concat(
                TeamSchema.TEAMS.stream().map(team -> TeamSchema.staff(team, user)),
                TeamSchema.JOB_IDS.stream().map(job -> TeamSchema.member(job, user)));
    }

    /** Draws a document of these collections, nearly always one that the permissions cover, if there is one. */
    DocumentKey draw(Permissions rights, String... collections) {
        List<DocumentKey> all = TeamSchema.EDITED.stream()
                .filter(key -> List.of(collections).contains(key.collection()))
                .toList();
        return drawWritable(rights, all);
    }

    private DocumentKey drawWritable(Permissions rights, List<DocumentKey> all) {
        List<DocumentKey> writable = all.stream()
                .filter(key -> rights.mayWrite(key.collection(), key.id()))
                .toList();
        return pick(writable.isEmpty() || random.nextInt(12) == 0 ? all : writable);
    }

    List<Write> addNote(Transaction transaction, DocumentKey key) {
        return addNote(transaction, key, Value.of("text".repeat(random.nextInt(random.nextInt(8) == 0 ? 300 : 5))));
    }

    List<Write> addNote(Transaction transaction, DocumentKey key, Value value) {
        String note = "note" + notes++;
        put(transaction, key, note, value);
        return written(transaction, key, note, value);
    }

    /** Changes a membership. Half of the transactions also write a note, which a removed member must not get. */
    List<Write> changeMembership(Transaction transaction, Permissions rights) {
        DocumentKey key = draw(
                rights,
                pick(List.of(
                        TeamSchema.STAFF, TeamSchema.MEMBERS, TeamSchema.MEMBERS, TeamSchema.SHARES, TeamSchema.JOBS)));
        String change = change(transaction, key);
        List<Write> writes = new ArrayList<>(written(transaction, key, null, Value.of(change)));
        if (random.nextBoolean() && !key.collection().equals(TeamSchema.STAFF)) {
            writes.addAll(addNote(transaction, TeamSchema.work(TeamSchema.subjectOf(key), 0)));
        }
        return writes;
    }

    /** Returns a description. An update leaves a husk if another admin deletes the document meanwhile. */
    private String change(Transaction transaction, DocumentKey key) {
        if (key.collection().equals(TeamSchema.JOBS)) {
            String assignee = pick(random.nextInt(4) == 0 ? TeamSchema.TEAMS : TeamSchema.USERS);
            put(transaction, key, "assignee", Value.of(assignee));
            return "assign to " + assignee;
        }
        int choice = random.nextInt(6);
        Value role = random.nextBoolean() ? TeamSchema.ADMIN : Value.of("worker");
        if (choice < 2 && key.collection().equals(TeamSchema.MEMBERS)) {
            end(transaction, key);
            return "end";
        } else if (choice < 3) {
            transaction.delete(key.collection(), key.id());
            return "delete";
        } else if (choice == 3) {
            update(transaction, key, new Modification.Set(Path.of("role"), role));
            return "update";
        } else if (choice == 4 && key.collection().equals(TeamSchema.STAFF)) {
            Value jobs = new Value.Array(Stream.generate(() -> pick(TeamSchema.JOB_IDS))
                    .limit(random.nextInt(4))
                    .toList());
            put(transaction, key, "watches", jobs);
            return "watch " + Json.write(jobs);
        } else if (choice == 4 && key.collection().equals(TeamSchema.SHARES)) {
            long opensMs = nowMs() + random.nextLong(-3_000, 5_000);
            long closesMs = opensMs + random.nextLong(8_000);
            shareBetween(transaction, key, opensMs, closesMs);
            return "share from " + opensMs + " to " + closesMs;
        }
        add(transaction, key, role);
        return "add";
    }

    /** Ends every way in which the user has the job. */
    void takeAway(Transaction transaction, Value job, String user) {
        end(transaction, TeamSchema.member(job, user));
        TeamSchema.TEAMS.forEach(team -> end(transaction, TeamSchema.member(job, team)));
        transaction.delete(TeamSchema.SHARES, TeamSchema.share(job, user).id());
        update(transaction, TeamSchema.job(job), new Modification.Unset(Path.of("assignee")));
    }

    private long nowMs() {
        return SimulatedPeer.WALL_START_MS + time.nowUs() / 1_000;
    }

    private void end(Transaction transaction, DocumentKey membership) {
        update(transaction, membership, new Modification.Set(Path.of("ended"), Value.of(nowMs())));
    }

    /** Takes a user out of all teams and off all jobs, as far as the permissions allow. */
    static List<Write> dismiss(Transaction transaction, Permissions rights, String user) {
        List<Write> writes = new ArrayList<>();
        naming(user).filter(key -> rights.mayWrite(key.collection(), key.id())).forEach(key -> {
            transaction.delete(key.collection(), key.id());
            writes.addAll(written(transaction, key, null, Value.of("delete")));
        });
        return writes;
    }

    /** Evicts about half of the documents of one collection, and returns them. */
    List<DocumentKey> evict(Transaction transaction) {
        List<DocumentKey> evicted = new ArrayList<>();
        String collection = random.nextBoolean() ? TeamSchema.WORK : pick(TeamSchema.COLLECTIONS);
        for (DocumentKey key : TeamSchema.EDITED) {
            if (key.collection().equals(collection) && random.nextBoolean()) {
                transaction.evict(collection, key.id());
                evicted.add(key);
            }
        }
        return evicted;
    }

    private static List<Write> written(Transaction transaction, DocumentKey key, @Nullable String note, Value value) {
        Dot dot = transaction.dotOf(key);
        return dot == null ? List.of() : List.of(new Write(key, dot, note, value));
    }

    static void put(Transaction transaction, DocumentKey key, String field, Value value) {
        Value.Struct document = Value.Struct.EMPTY.with("_id", key.id().value()).with(field, value);
        transaction.insert(key.collection(), document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
    }

    private static void update(Transaction transaction, DocumentKey key, Modification modification) {
        transaction.update(key.collection(), key.id(), List.of(modification), Typing.FLEXIBLE);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
