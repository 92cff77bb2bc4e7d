package io.ibid.core.store;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.store.change.Parts;
import io.ibid.core.store.decision.GeneratedId;
import io.ibid.core.store.hidden.HiddenCopyMigration;
import io.ibid.core.store.image.CopyHold;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.FormerIdentities;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.IndexTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.Recent;
import io.ibid.core.store.image.Residence;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.image.Stubs;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.value.ByteWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The result of opening a storage, which either holds a store or gets a new one.
 *
 * <p>A store that is a copy of another, or an old state of itself, continues under a new store id. Otherwise remote
 * peers would mistake its new commits for those that they have already seen under the same numbers. They then offer it
 * all documents again.
 *
 * @param hasNewMarker whether this opening has written a new location marker. If not, the store needs one before its
 *     first write
 */
record Opening(Names names, Image image, long lease, boolean hasNewMarker) {
    private static final Logger LOG = Logs.of(Opening.class);

    static Opening open(Storage storage, StoreIdentity identity, Clock clock, Randomness randomness) {
        Batch batch = new Batch();
        boolean writesMarker = true;
        if (isNew(storage)) {
            create(batch, identity, randomness);
        } else {
            Parts.recover(storage);
            writesMarker = claim(storage, batch, identity, clock, randomness);
            listDoubts(storage, batch, clock);
        }
        if (writesMarker) {
            writeMarker(storage, batch, identity.residence());
        } else {
            // The writes of a killed process may not be durable yet. Readers may see them only after an fsync.
            storage.sync();
        }
        return migrate(storage, writesMarker);
    }

    /**
     * Reads the store after converting its hidden copies. If the disk is full, the next opening converts the rest. A replica
     * that is opened outside its cluster leaves that to the leader.
     */
    private static Opening migrate(Storage storage, boolean hasNewMarker) {
        while (true) {
            Opening opened = read(storage, hasNewMarker);
            Batch page;
            try {
                page = HiddenCopyMigration.nextPage(opened.image);
            } catch (RuntimeException | Error e) {
                opened.image.snapshot().close();
                throw e;
            }
            if (page.isEmpty()) {
                return opened;
            }
            opened.image.snapshot().close();
            try {
                storage.write(page);
                storage.sync();
            } catch (IbidException e) {
                if (e.code() != ErrorCode.STORE_BACKEND && e.code() != ErrorCode.CLUSTER_UNAVAILABLE) {
                    throw e;
                }
                LOG.warn(
                        "Converting the copies of delivered documents failed, and is retried at the next opening: {}",
                        e.getMessage());
                return read(storage, hasNewMarker);
            }
        }
    }

    /** Reads a store, and writes only to complete an interrupted change. Returns null if the storage is empty. */
    static @Nullable Opening peek(Storage storage) {
        if (isNew(storage)) {
            return null;
        }
        Parts.recover(storage);
        return read(storage, false);
    }

    /** Writes the batch durably, together with a new location marker, which invalidates all older markers. */
    static void writeMarker(Storage storage, Batch batch, Residence residence) {
        String place = residence.mark();
        if (!place.isEmpty()) {
            batch.put(Keys.meta(Keys.PLACE), new ByteWriter(64).text(place).toByteArray());
        }
        if (!batch.isEmpty()) {
            storage.write(batch);
        }
        storage.sync();
        if (!place.isEmpty()) {
            residence.onSaved(place);
        }
    }

    private static Opening read(Storage storage, boolean hasNewMarker) {
        Snapshot snapshot = storage.snapshot();
        try {
            Names names = Names.open(snapshot, storage);
            Image image = new Image(
                    snapshot,
                    names,
                    Metadata.head(snapshot),
                    Metadata.identity(snapshot),
                    0,
                    names.collections.size(),
                    Metadata.evictions(snapshot),
                    Recent.NONE,
                    IndexTable.load(snapshot),
                    FeedSet.load(snapshot));
            return new Opening(names, image, Metadata.lease(snapshot), hasNewMarker);
        } catch (RuntimeException | Error e) {
            snapshot.close();
            throw e;
        }
    }

    private static boolean isNew(Storage storage) {
        try (Snapshot snapshot = storage.snapshot()) {
            if (Metadata.isSalvaging(snapshot)) {
                throw new IbidException(
                        ErrorCode.STORE_CORRUPT,
                        "Cannot open the store: a salvage of it was interrupted" + Damage.REMEDY);
            }
            return !Metadata.checkFormat(snapshot);
        }
    }

    private static void create(Batch batch, StoreIdentity identity, Randomness randomness) {
        Metadata.putFormat(batch, 0);
        batch.put(Keys.meta(Keys.HEAD), Metadata.Head.NONE.encode());
        putIdentity(batch, identity, randomness);
    }

    private static void putIdentity(Batch batch, StoreIdentity identity, Randomness randomness) {
        Metadata.Identity made = new Metadata.Identity(
                identity.databaseId(), identity.devicePublicKey(), GeneratedId.ofStore(randomness), 0);
        batch.put(Keys.meta(Keys.IDENTITY), made.encode());
    }

    private static void listDoubts(Storage storage, Batch batch, Clock clock) {
        List<Loss> losses = storage.doubts().stream()
                .map(doubt -> new Loss(Loss.DAMAGED, doubt))
                .toList();
        try (Snapshot snapshot = storage.snapshot()) {
            LossTable.additions(snapshot, losses, clock.wallMs()).forEach(put -> put.writeTo(batch, 0));
        }
    }

    /**
     * Checks the stored identity, and replaces it if the store is a copy. Returns whether the store needs a new
     * location marker at once.
     */
    private static boolean claim(
            Storage storage, Batch batch, StoreIdentity identity, Clock clock, Randomness randomness) {
        try (Snapshot snapshot = storage.snapshot()) {
            Metadata.Identity found = Metadata.identity(snapshot);
            if (!found.databaseId().equals(identity.databaseId())) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "The store belongs to the database \"" + found.databaseId() + "\", not to \""
                                + identity.databaseId() + "\"");
            }
            String place = Metadata.place(snapshot);
            boolean fits = place != null && identity.residence().isAt(place);
            boolean hasMoved = place != null && !fits;
            if (hasMoved) {
                LOG.warn(
                        "The store of database {} was restored or copied. It continues under a new store id, and remote peers will"
                                + " offer it all their documents again",
                        identity.databaseId());
            }
            if (hasMoved && !StoreCheckpoint.RESTORED.equals(place)) { // a restore begins its own hold
                CopyHold.begin(snapshot, batch, clock.wallMs());
            }
            // Remote peers may have seen the commits that are in doubt.
            boolean isAnother = hasMoved
                    || !found.belongsTo(identity.devicePublicKey())
                    || !storage.doubts().isEmpty();
            if (isAnother) {
                FormerIdentities.addPresent(snapshot, batch);
                putIdentity(batch, identity, randomness);
                batch.put(
                        Keys.meta(Keys.INHERITED),
                        Metadata.number(Metadata.head(snapshot).commit()));
                long left = Metadata.evictions(snapshot) - Stubs.clear(snapshot, batch);
                batch.put(Keys.meta(Keys.EVICTIONS), Metadata.number(left));
            }
            return isAnother || !fits;
        }
    }
}
