package io.ibid.simulation.team;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.database.Database;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks M1 for one process or term of the server: it sends a user only versions and blobs that a document had while
 * the user could read it. The commit that removes a member is already too new for that member. One thread.
 */
final class RemovalOracle {
    private static final int ATTACHMENT_CHANNEL = 2;
    private static final int DATA = 8;
    private static final int BLOB_ID_AT = 3;

    private final Database server;
    private final ClockHistory clocks;
    private final Checks checks;
    private final Map<String, Reader> readers = new TreeMap<>();
    private long newestCommit = -1;

    /** What one user has been entitled to. */
    private static final class Reader {
        private final Map<DocumentKey, VersionVector> versions = new HashMap<>();
        private final Set<AttachmentId> blobs = new HashSet<>();
        private final Set<DocumentKey> readable = new HashSet<>();

        /** The versions of the last observed state that only the time keeps from the user. */
        private final List<Timed> timed = new ArrayList<>();
    }

    private record Timed(DocumentKey key, VersionVector version, List<Value.Struct> photos, MembershipModel model) {}

    RemovalOracle(Database server, ClockHistory clocks, Checks checks) {
        this.clocks = clocks;
        clocks.read(server);
        this.server = server;
        this.checks = checks;
        catchUp();
        server.listen(this::onCommit);
    }

    private Reader readerOf(String user) {
        return readers.computeIfAbsent(user, first -> new Reader());
    }

    private void onCommit(Commit commit) {
        observe(commit.after());
        for (Touch touch : commit.touched()) {
            readers.values().stream()
                    .filter(reader ->
                            reader.versions.containsKey(touch.key()) && !reader.readable.contains(touch.key()))
                    .forEach(removed -> checks.count("versions after a removal"));
        }
    }

    /** Sync may learn of a commit before this oracle does. */
    void catchUp() {
        try (Published state = server.published()) {
            if (state.commitId() > newestCommit) {
                observe(state);
            }
        }
        readers.values().forEach(this::admitDue);
    }

    private void observe(Published state) {
        newestCommit = Math.max(newestCommit, state.commitId());
        for (String user : TeamSchema.USERS) {
            MembershipModel model = new MembershipModel(state, user);
            Reader reader = readerOf(user);
            admitDue(reader);
            reader.timed.clear();
            reader.readable.clear();
            for (DocumentKey key : TeamSchema.ALL) {
                Record record = model.mayRead(key, ClockRange.ALWAYS) ? state.record(key) : null;
                if (record != null) {
                    reader.timed.add(new Timed(key, record.vv(), TeamSchema.photosIn(record), model));
                }
            }
            admitDue(reader);
        }
    }

    private void admitDue(Reader reader) {
        ClockRange times = clocks.lastMinute();
        for (Timed due : reader.timed) {
            if (due.model().mayRead(due.key(), times)) {
                reader.readable.add(due.key());
                reader.versions.merge(due.key(), due.version(), VersionVector::join);
                due.photos().forEach(token -> reader.blobs.add(AttachmentToken.idOf(token)));
            }
        }
        reader.timed.removeIf(version -> reader.readable.contains(version.key()));
    }

    /** Checks a change, a deletion or a digest that the server has sent. {@link #catchUp} must have run at the sending. */
    void onSent(String user, Message.Entry entry) {
        checks.count(entry.signature() == null ? "M1 versions" : "M1 signed versions");
        VersionVector allowed = readerOf(user).versions.getOrDefault(entry.key(), VersionVector.EMPTY);
        if (!entry.delta().vv().isAtMost(allowed)) {
            reportLeak(user, "version " + entry.delta().vv() + " of " + TeamSchema.name(entry.key()));
        }
    }

    /** Checks a frame that the server sends, if it has data of an attachment. */
    void onSent(String user, byte[] frame) {
        if (frame[0] == ATTACHMENT_CHANNEL && frame[2] == DATA) {
            catchUp();
            checks.count("M1 pieces of blobs");
            AttachmentId blob =
                    AttachmentId.of(Arrays.copyOfRange(frame, BLOB_ID_AT, BLOB_ID_AT + AttachmentId.LENGTH));
            if (!readerOf(user).blobs.contains(blob)) {
                reportLeak(user, "blob " + blob);
            }
        }
    }

    private void reportLeak(String user, String what) {
        checks.report("M1", "at commit " + newestCommit + " the server sends " + user + " the forbidden " + what);
    }
}
