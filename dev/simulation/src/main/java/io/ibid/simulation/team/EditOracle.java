package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.database.Database;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks M3: each acknowledged edit reaches the server with its photo, once its author is logged in on its device and
 * may write the document. One thread.
 */
final class EditOracle {
    private final Checks checks;
    private final List<Edit> pending = new ArrayList<>();
    private final Set<Edit> endangered = new HashSet<>();

    /** The edits that their user has deleted without the right to write the document, with the tombstone's version. */
    private final Map<Edit, VersionVector> deletedWithoutRight = new HashMap<>();

    /** One document's part of an acknowledged transaction. */
    private record Edit(SimulatedPeer device, String user, TeamEdits.Write write) {
        @Override
        public String toString() {
            return user + "'s edit " + write + " on " + device.address();
        }
    }

    EditOracle(Checks checks) {
        this.checks = checks;
    }

    void onAcknowledged(SimulatedPeer device, Grant login, TeamEdits.Write write) {
        Edit edit = new Edit(device, login.userId(), write);
        pending.add(edit);
        if (write.isDeletion() && !isWithinCredential(edit, login) && device.process() != null) {
            onForbiddenDeletion(edit);
        }
    }

    private void onForbiddenDeletion(Edit deletion) {
        DocumentKey key = deletion.write().key();
        try (Published state = databaseOf(deletion).published()) {
            Record tombstone = state.recordOrRetained(key);
            for (Edit edit : pending) {
                if (edit.device() == deletion.device() && edit.write().key().equals(key) && covers(tombstone, edit)) {
                    deletedWithoutRight.put(
                            edit, Objects.requireNonNull(tombstone).vv());
                }
            }
        }
    }

    /** A server ignores the forbidden deletion of a document that it has never had, since nothing would remain anyway. */
    private boolean isDeletedUnseen(Edit edit, @Nullable Record atServer) {
        VersionVector deleted = deletedWithoutRight.get(edit);
        return deleted != null
                && (atServer == null
                        || deleted.filter(event -> atServer.vv().indexOf(event.actor()) >= 0)
                                .isEmpty());
    }

    /** Exempts the edits that a device's backup does not show. */
    void onDeviceRestored(SimulatedPeer device, Published backup) {
        for (Edit edit : List.copyOf(pending)) {
            if (edit.device() == device
                    && !covers(backup.recordOrRetained(edit.write().key()), edit)) {
                pending.remove(edit);
                checks.count("M3 exempt by a restore");
            }
        }
    }

    /** From now on a device may list an earlier edit as lost, and it may have deleted a photo that it had delivered. */
    void onServerRestored() {
        endangered.addAll(pending);
    }

    /** Returns the first rightful edit of this login that the server lacks, or null if there is none. */
    @Nullable
    Violation missing(Database server, SimulatedPeer device, Grant login) {
        try (Published state = server.published()) {
            MembershipModel model = new MembershipModel(state, login.userId());
            for (Edit edit : List.copyOf(pending)) {
                if (edit.device() == device
                        && edit.user().equals(login.userId())
                        && model.mayWrite(edit.write().key(), login.issuedAtMs())
                        && (!HoldingsOracle.isBounded(device, model) || isWithinCredential(edit, login))) {
                    String outcome =
                            outcomeOf(edit, server, state.record(edit.write().key()));
                    if (outcome == null) {
                        return new Violation("M3", "the server lacks " + edit);
                    }
                    pending.remove(edit);
                    checks.count(outcome);
                }
            }
        }
        return null;
    }

    private static boolean isWithinCredential(Edit edit, Grant login) {
        DocumentKey key = edit.write().key();
        return login.permissions().mayWrite(key.collection(), key.id());
    }

    /** Returns the count to which a settled edit belongs, or null if the edit must still arrive. */
    private @Nullable String outcomeOf(Edit edit, Database server, @Nullable Record record) {
        TeamEdits.Write write = edit.write();
        if (isDeletedUnseen(edit, record)) {
            return "M3 exempt as deleted unseen";
        }
        if (record == null || !covers(record, edit)) {
            return endangered.contains(edit) && isListedAsLost(edit) ? "M3 listed as lost" : null;
        }
        if (write.note() != null && !record.row().field(Path.of(write.note())).equals(write.value())) {
            return null;
        }
        AttachmentId photo = AttachmentToken.idOf(write.value());
        if (photo == null) {
            return "M3 edits";
        }
        if (has(server, photo)) {
            return "M3 photos";
        }
        return endangered.contains(edit) && !has(databaseOf(edit), photo) ? "M3 exempt by a restore" : null;
    }

    private static boolean covers(@Nullable Record record, Edit edit) {
        return record != null && record.vv().covers(edit.write().dot());
    }

    private static boolean has(Database database, AttachmentId photo) {
        boolean isStored = database.attachments().find(photo) != null;
        if (isStored) {
            database.attachments().unpin(photo);
        }
        return isStored;
    }

    private static boolean isListedAsLost(Edit edit) {
        DocumentKey key = edit.write().key();
        return databaseOf(edit).losses().rows().stream()
                .filter(row -> row.get("reason").equals(Value.of(Loss.SERVER_ROLLBACK)))
                .anyMatch(row -> row.get("collection").equals(Value.of(key.collection()))
                        && row.get("document_id").equals(key.id().value()));
    }

    private static Database databaseOf(Edit edit) {
        return Objects.requireNonNull(edit.device().process()).database();
    }

    boolean hasPending(SimulatedPeer device, String user) {
        return pending.stream()
                .anyMatch(edit -> edit.device() == device && edit.user().equals(user));
    }

    /** Counts the edits that their authors could not write at any check. */
    void countForbidden() {
        pending.forEach(edit -> checks.count("M3 exempt as forbidden"));
    }
}
