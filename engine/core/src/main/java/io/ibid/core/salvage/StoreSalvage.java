package io.ibid.core.salvage;

import io.ibid.core.attachment.store.BlobSalvage;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.store.check.DamagedTables;
import io.ibid.core.store.check.Rebuild;
import io.ibid.core.store.check.SalvageReport;
import io.ibid.core.store.decision.GeneratedId;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.image.LostCommits;
import io.ibid.core.store.image.LostCommits.LostRange;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.sync.progress.BackfillHistory;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.sync.setaside.SetAside;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One salvage of a store. First the engine makes the files readable and fills the {@link #damage} report. Then
 * {@link #finish} makes the tables agree with each other, and lists the losses. Between the two, a {@link #mark} in the
 * store carries the report over a crash. Confined to one thread.
 */
public final class StoreSalvage {
    /** The dependencies of a salvage, other than the store. */
    public record Surroundings(StoreIdentity identity, Blobs blobs, Clock clock, Randomness randomness) {}

    /** The trigger of a salvage. */
    public enum Mode {
        /**
         * A device has found damage by itself. The tables are rebuilt only if entries were lost, and the files of
         * attachments are not read.
         */
        UNASKED,
        /** An operator has requested the salvage, or an entry cannot be decoded. */
        THOROUGH
    }

    private static final byte[] MARKS = Keys.meta(Keys.SALVAGING);

    private final Surroundings surroundings;
    private final DamageReport damage = new DamageReport();
    private final Mode mode;
    private final List<Batch.Put> spareEntries;
    private final SalvageReport report;
    private long leastCommit;
    private long documents;

    /** @param spareEntries the entries that {@link SpareNames} has kept */
    public StoreSalvage(Surroundings surroundings, Mode mode, List<Batch.Put> spareEntries, SalvageReport report) {
        this.surroundings = surroundings;
        this.mode = mode;
        this.spareEntries = spareEntries;
        this.report = report;
    }

    /**
     * Sets the least commit at which the store continues. A running database has shown commit numbers that the salvaged
     * store must not reuse.
     */
    void continueFrom(long commit) {
        leastCommit = commit;
    }

    public DamageReport damage() {
        return damage;
    }

    /** Returns the number of documents in the rebuilt store. */
    public long documents() {
        return documents;
    }

    /**
     * Returns the batch that stores the damage report. Its key is random, so that it overwrites no mark of an earlier
     * salvage that a crash has interrupted.
     */
    public Batch mark() {
        Batch batch = new Batch();
        if (!damage.sentences().isEmpty()) {
            ByteWriter value = new ByteWriter().blob(damage.lostFirstBytes());
            damage.sentences().forEach(value::text);
            int number = (int) surroundings.randomness.below(Integer.MAX_VALUE);
            batch.put(Keys.meta(Keys.SALVAGING, number), value.toByteArray());
        }
        return batch;
    }

    /** Completes the salvage of a readable storage, durably. It can be repeated after a failure or a crash. */
    public void finish(Storage storage) {
        try (DamagedTables tables = new DamagedTables(storage, damage, report, surroundings.clock.wallMs())) {
            tables.forEach(MARKS, (key, value) -> {
                ByteReader in = new ByteReader(value);
                damage.addLostFirstBytes(in.blob());
                while (in.remaining() > 0) {
                    damage.note(in.text());
                }
            });
            boolean rebuilds = damage.hasLosses() || mode == Mode.THOROUGH;
            Rebuild rebuild = new Rebuild(tables);
            long head = rebuilds ? rebuild.findHead() : 0;
            if (rebuilds && !SpareNames.restore(spareEntries, tables, head) && head > 0) {
                LoginTable.putUsersLostAt(head).writeTo(tables.batch(), head);
            }
            for (String sentence : damage.sentences()) {
                tables.lose(
                        new Loss(Loss.DAMAGED, sentence).withUndelivered(damage.hasLosses() ? null : Boolean.FALSE));
            }
            if (rebuilds) {
                rebuild(rebuild, tables, Math.max(head, leastCommit));
            }
            tables.clear(MARKS);
            tables.endStep();
        }
    }

    private void rebuild(Rebuild rebuild, DamagedTables tables, long head) {
        StoreIdentity identity = surroundings.identity;
        AcknowledgedCommits delivery = new AcknowledgedCommits(tables);
        rebuild.metadata(
                new Metadata.Identity(
                        identity.databaseId(),
                        identity.devicePublicKey(),
                        GeneratedId.ofStore(surroundings.randomness),
                        0),
                head);
        documents = rebuild.documents(delivery);
        new BlobSalvage(tables, surroundings.blobs, mode == Mode.THOROUGH).run();
        rebuild.dropWhatCheckRefuses();
        tables.endStep();
        if (tables.mayHaveLost(Keys.LOCAL_STATE)) {
            BackfillHistory.afterLoss().writeTo(tables.batch(), head);
        }
        if (mayHaveLostWork(tables)) {
            LostRange lost = new LostRange(LostCommits.Reason.DAMAGED, delivery.deliveredUpTo(), head, null);
            LostCommits.addition(tables.snapshot(), List.of(lost)).writeTo(tables.batch(), head);
        }
    }

    /** The change index names each lost document, unless it is damaged too. Nothing names a lost retained copy. */
    private static boolean mayHaveLostWork(DamagedTables tables) {
        return (tables.mayHaveLost(Keys.DOCUMENTS) && tables.mayHaveLost(Keys.CHANGES))
                || tables.mayHaveLost(HiddenKeys.TABLE)
                || LossTable.rows(tables.snapshot()).stream().anyMatch(LossTable::namesDamagedWork);
    }

    /**
     * Determines from the stored acknowledgements whether a lost write was delivered. They are stored lazily, so the
     * newest writes count as undelivered.
     */
    private static final class AcknowledgedCommits implements Rebuild.Delivery {
        private record DecodedAcknowledgement(boolean isServer, long commit, SetAsideList refused) {}

        private final List<DecodedAcknowledgement> acknowledgements = new ArrayList<>();
        private final Set<String> withheld;

        /** Whether the store has synced, and may have lost its newest acknowledgements. */
        private boolean areIncomplete;

        AcknowledgedCommits(DamagedTables tables) {
            tables.forEach(Keys.acknowledgements(), (key, value) -> {
                Acknowledgement row =
                        Acknowledgement.read(Keys.reader(key).skip(1).bytes(StoreIdentity.KEY_LENGTH), value);
                acknowledgements.add(new DecodedAcknowledgement(
                        row.isServer(), row.commit(), SetAside.decode(row).outgoing()));
            });
            withheld = Deliveries.withheldFromServers(tables.snapshot());
            if (tables.mayHaveLost(Keys.ACKNOWLEDGEMENTS)) {
                areIncomplete = !acknowledgements.isEmpty() || tables.mayHaveLost(Keys.TOKENS);
                tables.forEach(new byte[] {Keys.TOKENS}, (key, value) -> areIncomplete = true);
            }
        }

        /** Returns a commit up to which a server has everything. */
        long deliveredUpTo() {
            return acknowledgements.stream()
                    .filter(DecodedAcknowledgement::isServer)
                    .mapToLong(acknowledgement -> Math.min(acknowledgement.commit, acknowledgement.refused.leastMark()))
                    .max()
                    .orElse(0);
        }

        /** A device's subscriptions are not stored, so its acknowledgement proves nothing about a single document. */
        @Override
        public @Nullable Boolean isUndelivered(DocumentKey document, long ownCommit) {
            if (ownCommit == 0 || document.collection().equals(DocumentKey.SMALL_PEER_INFO)) {
                return false; // others have written it, or the device writes it again by itself
            }
            boolean mayHaveArrived = areIncomplete;
            for (DecodedAcknowledgement acknowledgement : acknowledgements) {
                if (ownCommit <= Math.min(acknowledgement.commit, acknowledgement.refused.mark(document))) {
                    if (acknowledgement.isServer && !withheld.contains(document.collection())) {
                        return false;
                    }
                    mayHaveArrived |= !acknowledgement.isServer;
                }
            }
            return mayHaveArrived ? null : Boolean.TRUE;
        }
    }
}
