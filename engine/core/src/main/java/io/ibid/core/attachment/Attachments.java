package io.ibid.core.attachment;

import io.ibid.core.attachment.delivery.BlobDelivery;
import io.ibid.core.attachment.delivery.Destinations;
import io.ibid.core.attachment.fetch.AttachmentPeer;
import io.ibid.core.attachment.fetch.AutoFetch;
import io.ibid.core.attachment.fetch.DeliveryHooks;
import io.ibid.core.attachment.fetch.Fetch;
import io.ibid.core.attachment.fetch.FetchListener;
import io.ibid.core.attachment.fetch.Fetches;
import io.ibid.core.attachment.fetch.FileChecks;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Collector;
import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.attachment.store.MissingBlobs;
import io.ibid.core.attachment.store.Pins;
import io.ibid.core.attachment.store.UnreferencedBlobs;
import io.ibid.core.attachment.store.Upload;
import io.ibid.core.auth.Permissions;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Env;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Grace;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stores, fetches and serves the blobs of one database. Loop only, unless a method says otherwise. */
public final class Attachments implements SideChannel {
    private final Env env;
    private final BlobTable table;
    private final Inventory inventory;
    private final Writer writer;
    private final Pins pins = new Pins();
    private final Fetches fetches;
    private final BlobDelivery delivery;
    private final FileChecks fileChecks;
    private final Collector collector;
    private final MissingBlobs missing;
    private final boolean isServer;

    /** The pinned blobs that a single upload has brought, and that no other upload has added since. */
    private final SortedSet<AttachmentId> withdrawable = new TreeSet<>();

    /**
     * Deletes the files without a row, which an earlier process has left. Blocks, and must run before the loop does.
     *
     * @param published returns the newest durable state, which this class closes
     * @param checksPermissions whether every remote peer must name the document in which it has found the token
     */
    public Attachments(
            Env env,
            BlobTable table,
            Supplier<Published> published,
            Writer writer,
            BooleanSupplier checksPermissions,
            Destinations destinations) {
        this.env = env;
        this.table = table;
        this.writer = writer;
        this.isServer = destinations.isServer();
        this.inventory = new Inventory(env, table, published);
        this.collector = new Collector(inventory, published, writer, pins, this::isFetching, isServer);
        this.fetches = new Fetches(inventory, published, writer, pins, checksPermissions, collector, this::delivery);
        this.delivery = new BlobDelivery(fetches, published, writer, destinations, pins);
        this.fileChecks = new FileChecks(env);
        this.missing = new MissingBlobs(inventory, published, this::isFetching, fetches::stamp);
        inventory.damaged.listen((id, damage) -> {
            delivery.onDamaged(id, damage);
            fetches.onDamaged();
        });
        env.blobs().retain(name -> hasFile(name, true), name -> hasFile(name, false));
    }

    private boolean isFetching(AttachmentId id) {
        return fetches.isRunning(id);
    }

    private DeliveryHooks delivery() {
        return delivery;
    }

    private boolean hasFile(String name, boolean isWhole) {
        AttachmentId id = AttachmentId.parse(name);
        BlobTable.Head head = id == null ? null : table.head(id);
        return head != null && head.isWhole() == isWhole && head.isFile();
    }

    /** See {@link Collector#collectLeftovers}. */
    public void collectLeftovers() {
        collector.collectLeftovers();
    }

    /** Starts the garbage collection, which deletes the blobs that were not needed for the grace period. */
    public void collect(LongSupplier graceMs, Supplier<UnreferencedBlobs.Awaited> awaited) {
        collector.start(graceMs, awaited);
        if (!isServer) {
            delivery.auditFolder();
        }
    }

    /** Reschedules the garbage collection if the grace period has changed. */
    public void graceChanged() {
        collector.graceChanged();
    }

    /** Any thread may call this. The methods of the result state their own threads. */
    public UnreferencedBlobs unreferenced() {
        return collector.unreferenced;
    }

    /** Schedules the periodic work again, which a failed read or a full heap may have interrupted. */
    public void resumeWork() {
        collector.resumeWork();
        fetches.resumeWork();
    }

    /** Handles a commit. The database must pass every commit. */
    public void onCommit(Commit commit) {
        commit.newReferences().forEach(collector::onReferenced);
        delivery.onCommit(commit);
    }

    /**
     * Keeps all blobs until {@link #resumeCollection}. Pauses nest.
     *
     * @param paused called once the deletions in flight are complete
     */
    public void pauseCollection(Runnable paused) {
        collector.pause(paused);
    }

    public void resumeCollection() {
        collector.resume();
    }

    /**
     * From now on, fetches every blob that a document refers to. It may be called only once.
     *
     * @return the listener that must receive every later commit
     */
    public Consumer<Commit> fetchAutomatically() {
        AutoFetch autoFetch = new AutoFetch(inventory, fetches, pins, collector);
        fetches.reportTo(autoFetch);
        return autoFetch::onCommit;
    }

    /** Begins a new blob. Any thread. */
    public Upload upload() {
        return new Upload(env.blobs());
    }

    /** Any thread. */
    public Blobs blobs() {
        return env.blobs();
    }

    /** Any thread. */
    public MissingBlobs missing() {
        return missing;
    }

    /** Marks all blobs as undelivered, unless that is recorded as done for this server's store. Loop only. */
    public void auditFor(StoreId server) {
        env.timers().assertOnLoop();
        delivery.auditFor(server);
    }

    /**
     * Returns the undelivered blobs that a server has rejected for their size since this process started. Any thread.
     */
    public Set<AttachmentId> tooLargeForServer() {
        return delivery.tooLarge();
    }

    /** Adds a listener that runs when a blob joins the {@link #damaged} ones. */
    public void whenDamaged(Runnable listener) {
        inventory.damaged.listen((id, damage) -> listener.run());
    }

    /** Returns the blobs whose files this process has found damaged. Any thread. */
    public Set<AttachmentId> damaged() {
        return inventory.damaged.ids();
    }

    /** The number and the size of the complete blobs, and the number of referenced blobs that are missing. */
    public record Totals(long count, long bytes, long missing) {}

    /** Reads the row of every blob, so it must run off the loop. */
    public Totals totals() {
        long count = 0;
        long bytes = 0;
        AttachmentId last = null;
        List<BlobTable.Entry> page;
        do {
            page = table.heads(last, ChannelThreshold.ATTACHMENT_SCAN_ROWS.intValue());
            for (BlobTable.Entry entry : page) {
                last = entry.id();
                if (entry.head().isWhole()) {
                    count++;
                    bytes += entry.head().length();
                }
            }
        } while (ChannelThreshold.ATTACHMENT_SCAN_ROWS.isReachedBy(page.size()));
        return new Totals(count, bytes, missing.count());
    }

    /** The outcome of an {@link #add}. */
    public sealed interface Added {
        /** The blob is durable and pinned. */
        record Kept(Blob blob) implements Added {}

        record Failed(Throwable cause) implements Added {}
    }

    /**
     * Stores a finished upload as a blob. A blob that is here already is not stored twice. The caller closes the upload
     * afterwards.
     */
    public void add(Upload upload, Consumer<Added> done) {
        AttachmentId id = upload.id();
        if (collector.isBeingDeleted(id, () -> add(upload, done))) {
            return;
        }
        Blob known;
        try {
            known = inventory.blob(id);
            if (known != null && !isServer) {
                collector.endStoredGrace(id);
            }
        } catch (IbidException unreadable) {
            done.accept(new Added.Failed(unreadable));
            return;
        }
        if (known == null && !pins.holds(id)) {
            withdrawable.add(id);
        } else {
            withdrawable.remove(id);
        }
        pins.add(id);
        collector.onAdded(id);
        fileChecks.trust(id);
        if (known != null && isServer) {
            writer.submit(head -> head.sidePutsOnly(List.of(newGrace(id))), decided -> added(id, decided, done));
            return;
        }
        if (known != null && known.length() <= BlobTable.CONTENT_BYTES_MAX) {
            done.accept(new Added.Kept(known));
            return;
        }
        inventory.finisher(upload.length()).run(upload::store, failure -> {
            if (failure == null && known != null) {
                // The upload has replaced the file, whose damage no read may have found yet.
                inventory.damaged.remove(id);
                keep(known, done);
            } else if (failure == null) {
                List<SidePut> rows = new ArrayList<>(upload.puts());
                if (isServer) {
                    rows.add(newGrace(id));
                }
                delivery.store(id, rows, false, decided -> added(id, decided, done));
            } else {
                unpin(id);
                done.accept(new Added.Failed(failure));
            }
        });
    }

    /** Passes the blob to the caller, even if a failed read prevents announcing it. */
    private void keep(Blob blob, Consumer<Added> done) {
        try {
            fetches.arrived(blob.id());
        } finally {
            done.accept(new Added.Kept(blob));
        }
    }

    /** Each upload gives its document the whole grace period to be written. */
    private SidePut newGrace(AttachmentId id) {
        return new Grace(env.clock().wallMs(), 0).put(id);
    }

    /**
     * Undoes an {@link #add} whose document will not be written. The blob stays if it was here before, if another
     * upload has added it too, or if a document refers to it.
     *
     * @param done called once the blob is deleted or known to stay. The pin is released in both cases
     */
    public void withdraw(AttachmentId id, Runnable done) {
        boolean isOnlyUpload = withdrawable.contains(id);
        unpin(id);
        if (isOnlyUpload) {
            collector.discard(id);
        }
        collector.afterDeletions(done);
    }

    private void added(AttachmentId id, Decided decided, Consumer<Added> done) {
        Blob blob;
        try {
            blob = inventory.blob(id);
        } catch (IbidException unreadable) {
            unpin(id);
            done.accept(new Added.Failed(unreadable));
            return;
        }
        if (decided instanceof Decided.Failed(Throwable cause)) {
            unpin(id);
            // The file has no row now, so the next start deletes it.
            done.accept(new Added.Failed(cause));
        } else if (inventory.isDamaged(id)) {
            unpin(id);
            done.accept(new Added.Failed(new IbidException(
                    ErrorCode.STORE_CORRUPT, "The stored file of the attachment " + id + " is damaged; add it again")));
        } else if (blob == null) {
            throw new AssertionError("the attachment " + id + " is durable and not here");
        } else {
            keep(blob, done);
        }
    }

    /** Pins and returns the blob. Returns null unless the blob is complete and this peer's login may see it. */
    public @Nullable Blob find(AttachmentId id) {
        if (collector.isBeingDeleted(id, () -> {}) || isHidden(id)) {
            return null;
        }
        Blob blob = inventory.blob(id);
        if (blob != null) {
            pins.add(id);
        }
        return blob;
    }

    /** A pin does not make a blob visible, because it may belong to a handle or a transfer of the former user. */
    private boolean isHidden(AttachmentId id) {
        return collector.isDiscarded(id) || (!collector.isUnattached(id) && delivery.hides(id));
    }

    /**
     * Records that a client has supplied a blob that is pinned here. The client may then download the blob, and any
     * holder of its permissions may write tokens for it.
     *
     * @param done called with null once the record is durable, or with the failure
     */
    public void recordUpload(AttachmentId id, String client, Permissions uploader, Consumer<@Nullable Throwable> done) {
        writer.submit(
                head -> head.localState(ReferenceTrust.upload(id, client, uploader)),
                decided -> done.accept(decided.failure()));
    }

    /**
     * Deletes a blob at once and erases it from the files, unless a document refers to it. A blob that is in use is
     * hidden, and deleted when it is released.
     */
    public void discard(AttachmentId id) {
        collector.discard(id);
    }

    /** Discards every blob that documents no longer refer to, and then calls back with null or with the failure. */
    public void discardUnreferenced(Consumer<@Nullable Throwable> done) {
        collector.discardUnreferenced(null, done);
    }

    /**
     * Pins a blob for a handle that the application already has, perhaps from an earlier process. Returns null if the
     * blob is gone.
     *
     * @param wasAdded whether the handle came from {@link #add}, so that the application may be about to write its
     *     token
     */
    public @Nullable Blob reclaim(AttachmentId id, boolean wasAdded) {
        Blob blob = collector.isBeingDeleted(id, () -> {}) ? null : inventory.blob(id);
        if (blob != null) {
            pins.add(id);
            if (wasAdded && !collector.isReferenced(id)) {
                collector.onAdded(id);
            }
        }
        return blob;
    }

    /** Adds a further pin to a blob that is pinned already. */
    public void pin(AttachmentId id) {
        pins.add(id);
    }

    public void unpin(AttachmentId id) {
        pins.remove(id);
        withdrawable.remove(id);
        collector.retryDiscard(id);
    }

    /**
     * Fetches a blob from any remote peer that has it, however long that takes. If the blob is here, the fetch
     * completes without a transfer.
     *
     * @param length the length in the token
     */
    public void fetch(AttachmentId id, long length, FetchListener listener) {
        if (collector.isBeingDeleted(id, () -> fetch(id, length, listener))) {
            return;
        }
        Blob blob = find(id);
        if (blob == null) {
            fetches.fetch(id, length, listener);
        } else if (!isServer && fileChecks.isDue(blob)) {
            fileChecks.check(blob, listener, () -> unpin(id), () -> fetch(id, length, listener));
        } else if (blob.length() == length) {
            listener.completed(blob);
        } else {
            pins.remove(id);
            listener.failed(Fetch.wrongLength(id, length, blob.length()));
        }
    }

    /** Removes a listener, which then receives no further event. */
    public void cancel(AttachmentId id, FetchListener listener) {
        fileChecks.cancel(id, listener);
        fetches.cancel(id, listener);
    }

    @Override
    public ChannelId id() {
        return ChannelId.ATTACHMENTS;
    }

    @Override
    public Handler open(ChannelLink link) {
        AttachmentPeer peer = new AttachmentPeer(link, fetches, inventory);
        try {
            fetches.connected(peer);
            // On a device, most unconfirmed references are to blobs that it will never fetch.
            if (isServer && link.usesLogins()) {
                fetches.sharing.askToVouchForAll(peer);
            }
            return peer;
        } catch (IbidException unreadable) {
            peer.closed(); // otherwise offers would go to the dead link for ever
            throw unreadable;
        }
    }

    /** Fails all fetches with this cause, because the database closes. */
    public void close(IbidException cause) {
        fileChecks.close(cause);
        delivery.close();
        fetches.close(cause);
    }
}
