package io.ibid.core.attachment.delivery;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_SCAN_ROWS;

import io.ibid.core.attachment.fetch.BlobMessage;
import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.ReferenceTrust.Reference;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.image.UndeliveredBlobTable.Entry;
import io.ibid.core.store.image.UndeliveredBlobTable.Version;
import io.ibid.core.store.read.OwnValues;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Maintains the {@link UndeliveredBlobTable}: adds the entries that no local commit adds, and removes those that are
 * delivered. Loop only.
 *
 * <ul>
 * <li>A blob that arrives from a device may have its last copy here, so a relay or a regional server must deliver it
 *     too.
 * <li>An <i>audit</i> marks every blob as undelivered when its state is unknown: in a folder of an earlier release, and
 *     for a server's store that this store has not met, or that has lost commits.
 * </ul>
 */
final class UndeliveredBlobs {
    private static final Logger log = Logs.of(UndeliveredBlobs.class);
    private static final long RETRY_MS = 2_000;

    private final Supplier<Published> published;
    private final Writer writer;
    private final Destinations destinations;
    private final Consumer<AttachmentId> discard;

    /** The writes that the storage has rejected, and that no later event would repeat. */
    private final List<Runnable> retries = new ArrayList<>();

    private final CoalescingTimer retryTimer;

    /**
     * The audits that found no blob. They are written with the first one, so that a store without attachments writes
     * nothing.
     */
    private final SortedSet<byte[]> emptyAudits = new TreeSet<>(Arrays::compare);

    /** @param discard deletes a blob that is no longer needed */
    UndeliveredBlobs(
            Supplier<Published> published,
            Writer writer,
            Timers timers,
            Destinations destinations,
            Consumer<AttachmentId> discard) {
        this.retryTimer = new CoalescingTimer(timers, this::retry);
        this.published = published;
        this.writer = writer;
        this.destinations = destinations;
        this.discard = discard;
    }

    /**
     * Lists a blob whose file is damaged or gone in {@code system:losses}, with the documents that have yet to
     * deliver it.
     */
    void listLoss(AttachmentId id, IbidException damage) {
        String detail = String.valueOf(damage.getMessage());
        submitUntilWritten(
                "Listing the loss of the attachment " + id,
                head -> {
                    List<Loss> losses = new ArrayList<>();
                    new UndeliveredBlobTable(head.newest().image()).first(id, entry -> !losses.add(entry.loss(detail)));
                    return head.addLosses(
                            losses.isEmpty()
                                    ? List.of(new Loss(Loss.DAMAGED, detail)
                                            .withBlob(id)
                                            .withUndelivered(false))
                                    : losses);
                },
                () -> {});
    }

    private void submitUntilWritten(String subject, Decision decision, Runnable done) {
        submitUntilWritten(subject, decision, Level.WARN, done);
    }

    private void submitUntilWritten(String subject, Decision decision, Level level, Runnable done) {
        writer.submit(decision, decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.atLevel(level).log("{} failed, and will be retried: {}", subject, cause.getMessage());
                retries.add(() -> submitUntilWritten(subject, decision, Level.DEBUG, done));
                retryTimer.schedule(RETRY_MS);
            } else {
                done.run();
            }
        });
    }

    private void retry() {
        List<Runnable> due = List.copyOf(retries);
        retries.clear();
        due.forEach(Runnable::run);
    }

    void close() {
        retryTimer.cancel();
    }

    /** Audits the blobs, unless that was done for this occasion. The callback runs only if an audit was written. */
    void audit(byte[] occasion, Inventory inventory, Runnable done) {
        try (Published now = published.get()) {
            if (new UndeliveredBlobTable(now.image()).wasAudited(occasion)) {
                return;
            }
        }
        if (inventory.table.heads(null, 1).isEmpty()) {
            emptyAudits.add(occasion);
            return;
        }
        submitUntilWritten("Recording which attachments a server may lack", head -> audit(head, occasion), done);
    }

    /** Holds the write lock throughout, so that no eviction can overtake the audit. */
    private static Change audit(Head head, byte[] occasion) {
        Published newest = head.newest();
        if (new UndeliveredBlobTable(newest.image()).wasAudited(occasion)) {
            return Change.NOTHING; // by a later session, before this retry
        }
        List<SidePut> puts = new ArrayList<>(List.of(UndeliveredBlobTable.audit(occasion)));
        AttachmentId last = null;
        List<BlobTable.Entry> page;
        do {
            page = BlobTable.heads(newest.image().snapshot(), last, ATTACHMENT_SCAN_ROWS.intValue());
            for (BlobTable.Entry blob : page) {
                last = blob.id();
                if (blob.head().isWhole()) {
                    addEntries(newest, blob.id(), document -> true, puts);
                }
            }
        } while (ATTACHMENT_SCAN_ROWS.isReachedBy(page.size()));
        return head.localState(puts);
    }

    /** Adds an entry for each confirmed token of the blob in an accepted document. */
    private static void addEntries(
            Published newest, AttachmentId id, Predicate<DocumentKey> accepts, List<SidePut> puts) {
        UndeliveredBlobTable entries = new UndeliveredBlobTable(newest.image());
        References.first(newest.image(), id, DocumentKey::isUserCollection, document -> {
            Record held = newest.recordOrRetained(document);
            Record record = held == null ? newest.retained().carried(document) : held;
            if (record != null
                    && !record.isLocalSeed()
                    && accepts.test(document)
                    && entries.get(id, document) == null
                    && !ReferenceTrust.isUnconfirmed(newest.image(), id, document)) {
                puts.addAll(new Entry(id, document, Version.of(record, id)).puts());
            }
            return false;
        });
    }

    /**
     * Writes the rows of a blob that has become complete, together with its entries.
     *
     * @param isOnServer whether a server is known to have the blob
     * @param offers the accepted offers of the blob, whose documents need not be here
     */
    void store(
            AttachmentId id,
            List<SidePut> rows,
            boolean isOnServer,
            List<BlobMessage.Offer> offers,
            Consumer<Decided> done) {
        List<SidePut> audits =
                emptyAudits.stream().map(UndeliveredBlobTable::audit).toList();
        writer.submitBlob(
                head -> {
                    UndeliveredBlobTable entries =
                            new UndeliveredBlobTable(head.newest().image());
                    Predicate<DocumentKey> passesOn = document -> !isOnServer && passesOn(head.newest(), document);
                    List<SidePut> added = new ArrayList<>();
                    addEntries(head.newest(), id, passesOn, added);
                    for (BlobMessage.Offer offer : offers) {
                        DocumentKey document = offer.document();
                        if (offer.isConfirmed() && passesOn.test(document) && entries.get(id, document) == null) {
                            added.addAll(new Entry(id, document, offer.version()).puts());
                        }
                    }
                    List<SidePut> puts = new ArrayList<>(rows);
                    puts.addAll(audits);
                    puts.addAll(added);
                    return added.isEmpty() ? head.sidePutsOnly(puts) : head.localState(puts);
                },
                done);
    }

    /** Returns whether this peer delivers the document to a server: as a writer, or under another device's signature. */
    private boolean passesOn(Published newest, DocumentKey document) {
        if (!destinations.isExpected(document.collection()) || destinations.endsAtPeer(document.collection())) {
            return false;
        }
        Record record = destinations.mayWrite(document) ? null : newest.record(document);
        return record == null
                ? destinations.mayWrite(document)
                : SignedVersion.of(newest.image(), record).stream()
                        .anyMatch(version -> version.signature().isOfDevice());
    }

    /** Removes the entry of a blob that is delivered. */
    void release(Entry entry, Runnable done) {
        replace(entry, List.of(), () -> {
            discardIfForbidden(entry.reference());
            done.run();
        });
    }

    /** Keeps the blob, and lets its commit count as synced. */
    void stopWaiting(Entry entry, Runnable done) {
        replace(entry, new Entry(entry.id(), entry.document(), 0, entry.version(), entry.author()).puts(), done);
    }

    /** Replaces an entry, unless its token was added again meanwhile. */
    private void replace(Entry entry, List<SidePut> puts, Runnable done) {
        writer.submit(
                head -> entry.equals(new UndeliveredBlobTable(head.newest().image()).get(entry.id(), entry.document()))
                        ? head.localState(Stream.concat(entry.removals().stream(), puts.stream())
                                .toList())
                        : Change.NOTHING,
                decided -> {
                    if (decided instanceof Decided.Failed(Throwable cause)) {
                        log.debug("Recording the receipt for attachment {} failed: {}", entry.id(), cause.getMessage());
                    }
                    done.run(); // after a failure, the next round offers the blob again
                });
    }

    /**
     * Discards a blob that has lost an entry, without a grace period, if this peer's user may not read its document.
     */
    void discardIfForbidden(Reference removed) {
        try (Published now = published.get()) {
            if (destinations.mayRead(now, removed.document())) {
                return;
            }
        }
        discard.accept(removed.id());
    }

    /** Returns whether the blob is here only for the delivery of documents that this peer's user may not see. */
    boolean hides(AttachmentId id) {
        try (Published now = published.get()) {
            Predicate<DocumentKey> shows = document -> shows(now, document, id);
            return now.isReferenced(id) && References.first(now.image(), id, collection -> true, shows) == null;
        }
    }

    /** A user's own attachment stays readable in a hidden copy, so that the application can save refused work. */
    private boolean shows(Published now, DocumentKey document, AttachmentId id) {
        Record stored = now.record(document);
        if (References.of(stored).contains(id)) {
            return true;
        }
        HiddenCopies retained = now.retained();
        if (References.of(retained.get(document)).contains(id)) {
            return destinations.isUserPresent(now)
                    && (destinations.mayRead(now, document) || new OwnValues(now).hasToken(document, id));
        }
        List<HiddenCopies.Copy> ofOthers = retained.ofOtherUsers(document);
        if (HiddenCopies.references(ofOthers).contains(id)) {
            return false;
        }
        if (References.of(retained.carried(document)).contains(id)) {
            return destinations.mayRead(now, document);
        }
        return stored != null
                || (destinations.mayRead(now, document) && (ofOthers.isEmpty() || retained.get(document) != null));
    }
}
