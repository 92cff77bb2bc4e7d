package io.ibid.core.attachment;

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

/** Stores, fetches and serves the attachment contents of one database. Loop only, unless a method says otherwise. */
public final class Attachments implements SideChannel {
    private final Env env;
    private final BlobTable table;
    private final Inventory inventory;
    private final Writer writer;
    private final Pins pins = new Pins();
    private final Fetches fetches;
    private final FileChecks fileChecks;
    private final Collector collector;
    private final MissingContents missing;
    private final boolean isServer;

    /** The pinned contents that one upload has brought, and that nobody else has added since. */
    private final SortedSet<AttachmentId> withdrawable = new TreeSet<>();

    /**
     * Deletes the files that no row knows, which an earlier process has left. Blocks; before the loop runs.
     *
     * @param published the newest durable state; each call's result is closed here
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
        this.fetches = new Fetches(inventory, published, writer, pins, checksPermissions, destinations);
        this.fileChecks = new FileChecks(env);
        this.collector = fetches.collector;
        this.missing = new MissingContents(inventory, published, fetches::isRunning);
        env.blobs().retain(name -> is(name, true), name -> is(name, false));
    }

    private boolean is(String name, boolean isWhole) {
        AttachmentId id = AttachmentId.parse(name);
        BlobTable.Head head = id == null ? null : table.head(id);
        return head != null && head.isWhole() == isWhole && head.isFile();
    }

    /** From now on, deletes what nobody has needed for the grace period. */
    public void collect(LongSupplier graceMs) {
        collector.start(graceMs);
        if (!isServer) {
            fetches.handover.auditFolder();
        }
    }

    /** The grace period may have changed. */
    public void graceChanged() {
        collector.graceChanged();
    }

    /** Any thread; the result says which of its methods are. */
    public UnreferencedContents unreferenced() {
        return collector.unreferenced;
    }

    /** Schedules the periodic work again, which a failed read may have interrupted. */
    public void resumeWork() {
        fetches.resumeWork();
    }

    /** Must be given every commit. */
    public void onCommit(Commit commit) {
        commit.newReferences().forEach(collector::onReferenced);
        fetches.handover.onCommit(commit);
    }

    /**
     * Keeps all contents until {@link #resumeCollection}. Pauses nest.
     *
     * @param paused called once the deletions that had begun are complete
     */
    public void pauseCollection(Runnable paused) {
        collector.pause(paused);
    }

    public void resumeCollection() {
        collector.resume();
    }

    /**
     * From now on, fetches every content that a document refers to. To be called at most once.
     *
     * @return the listener that must be given every later commit
     */
    public Consumer<Commit> fetchAutomatically() {
        AutoFetch autoFetch = new AutoFetch(inventory, fetches, pins, collector);
        fetches.reportTo(autoFetch);
        return autoFetch::onCommit;
    }

    /** Any thread. A content that is to be taken in. */
    public Upload upload() {
        return new Upload(env.blobs());
    }

    /** Any thread. */
    public Blobs blobs() {
        return env.blobs();
    }

    /** Any thread. */
    public MissingContents missing() {
        return missing;
    }

    /** Any thread. Whether this process has met a server of an earlier release, which does not confirm contents. */
    public boolean hasMetServerWithoutReceipts() {
        return fetches.handover.hasMetServerWithoutReceipts();
    }

    /** Any thread. The undelivered contents that a server has refused for their size since this process started. */
    public Set<AttachmentId> tooLargeForServer() {
        return fetches.handover.outgoing.tooLarge();
    }

    /** Any thread. The contents whose files this process has found damaged. */
    public Set<AttachmentId> damaged() {
        return inventory.damaged.ids();
    }

    /** The number and the size of the complete contents, and the number of those that documents refer to in vain. */
    public record Totals(long count, long bytes, long missing) {}

    /** Any thread but the loop: it reads the row of every content. */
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

    /** What became of an {@link #add}. */
    public sealed interface Added {
        /** It is durable and pinned. */
        record Kept(Content content) implements Added {}

        record Failed(Throwable cause) implements Added {}
    }

    /**
     * Makes an attachment of an upload that has ended. What is here already is not kept twice. Whoever uploads closes
     * the upload afterwards.
     */
    public void add(Upload upload, Consumer<Added> done) {
        AttachmentId id = upload.id();
        if (collector.isLeaving(id, () -> add(upload, done))) {
            return;
        }
        Content known;
        try {
            known = inventory.content(id);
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
            writer.submit(head -> head.beside(List.of(newGrace(id))), decided -> added(id, decided, done));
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
                fetches.handover.store(id, rows, false, decided -> added(id, decided, done));
            } else {
                unpin(id);
                done.accept(new Added.Failed(failure));
            }
        });
    }

    /** The caller gets its content even if announcing it fails on a read. */
    private void keep(Content content, Consumer<Added> done) {
        try {
            fetches.arrived(content.id());
        } finally {
            done.accept(new Added.Kept(content));
        }
    }

    /** Each upload gives its document the whole grace period to be written. */
    private SidePut newGrace(AttachmentId id) {
        return new Grace(env.clock().wallMs(), 0).put(id);
    }

    /**
     * Takes back an {@link #add} whose document will not be written. The content stays if it was here before, or
     * somebody else has added it too, or a document refers to it.
     *
     * @param done called when it is gone or stays. The pin is released either way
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
        Content content;
        try {
            content = inventory.content(id);
        } catch (IbidException unreadable) {
            unpin(id);
            done.accept(new Added.Failed(unreadable));
            return;
        }
        if (decided instanceof Decided.Failed(Throwable cause)) {
            unpin(id);
            // Its file has no row now, and goes at the next start.
            done.accept(new Added.Failed(cause));
        } else if (inventory.isDamaged(id)) {
            unpin(id);
            done.accept(new Added.Failed(new IbidException(
                    ErrorCode.STORE_CORRUPT, "The stored file of the attachment " + id + " is damaged; add it again")));
        } else if (content == null) {
            throw new AssertionError("the attachment " + id + " is durable and not here");
        } else {
            keep(content, done);
        }
    }

    /** The content, pinned, if all of it is here and this peer's login may see it. */
    public @Nullable Content find(AttachmentId id) {
        if (collector.isLeaving(id, () -> {}) || isHidden(id)) {
            return null;
        }
        Content content = inventory.content(id);
        if (content != null) {
            pins.add(id);
        }
        return content;
    }

    /** A handle or a transfer of the former user may still hold a content, so a pin does not show it. */
    private boolean isHidden(AttachmentId id) {
        return collector.isDiscarded(id) || (!collector.isUnattached(id) && fetches.handover.hides(id));
    }

    /**
     * Records that a restricted credential has supplied a content that is pinned here, so that it may write tokens for
     * it.
     *
     * @param done called with null once that is durable, or with the failure
     */
    public void recordUpload(AttachmentId id, Permissions uploader, Consumer<@Nullable Throwable> done) {
        writer.submit(
                head -> head.localState(List.of(ReferenceTrust.upload(id, uploader))),
                decided -> done.accept(decided instanceof Decided.Failed(Throwable cause) ? cause : null));
    }

    /**
     * Deletes a content at once and erases it from the files, unless a document refers to it. One that is held is
     * hidden, and goes when it is released.
     */
    public void discard(AttachmentId id) {
        collector.discard(id);
    }

    /** Discards every content that documents no longer refer to, and then calls back with null or with the failure. */
    public void discardUnreferenced(Consumer<@Nullable Throwable> done) {
        collector.discardUnreferenced(null, done);
    }

    /**
     * Pins a content for a handle that the application has already, perhaps from an earlier process. Null if the
     * content is gone.
     *
     * @param wasAdded whether the handle came from {@link #add}, so that the application may be about to write its
     *     token
     */
    public @Nullable Content reclaim(AttachmentId id, boolean wasAdded) {
        Content content = collector.isLeaving(id, () -> {}) ? null : inventory.content(id);
        if (content != null) {
            pins.add(id);
            if (wasAdded && !collector.isReferenced(id)) {
                collector.onAdded(id);
            }
        }
        return content;
    }

    /** One more holder of a content that is pinned already. */
    public void pin(AttachmentId id) {
        pins.add(id);
    }

    public void unpin(AttachmentId id) {
        pins.remove(id);
        withdrawable.remove(id);
        collector.retryDiscard(id);
    }

    /**
     * Wants a content to be here. The listener is told soon when it is, else when it has come, from whichever remote
     * peer has it, however long that takes.
     *
     * @param length what the token says
     */
    public void fetch(AttachmentId id, long length, FetchListener listener) {
        if (collector.isLeaving(id, () -> fetch(id, length, listener))) {
            return;
        }
        Content content = find(id);
        if (content == null) {
            fetches.fetch(id, length, listener);
        } else if (!isServer && fileChecks.isDue(content)) {
            fileChecks.check(content, listener, () -> unpin(id), () -> fetch(id, length, listener));
        } else if (content.length() == length) {
            listener.completed(content);
        } else {
            pins.remove(id);
            listener.failed(Fetch.wrongLength(id, length, content.length()));
        }
    }

    /** The listener is told nothing more. */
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
        AttachmentPeer peer = new AttachmentPeer(link, fetches, fetches.inventory);
        try {
            fetches.connected(peer);
            // On a device, most unconfirmed references are to contents that it will never fetch.
            if (isServer && link.usesLogins()) {
                fetches.sharing.askToVouchForAll(peer);
            }
            return peer;
        } catch (IbidException unreadable) {
            peer.closed(); // otherwise offers would go to the dead link for ever
            throw unreadable;
        }
    }

    /** The database closes: what is in flight fails with this. */
    public void close(IbidException cause) {
        fileChecks.close(cause);
        fetches.close(cause);
    }
}
