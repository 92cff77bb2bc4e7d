package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.DiagnosticArchives;
import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.ReferenceTrust.Reference;
import io.ibid.core.store.image.References;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which remote peer may have a blob or learn of it, and confirms references with remote peers.
 *
 * <p>A <i>restricted</i> peer, one that may not read everything, gets a blob only through a document that it may
 * read and whose reference is confirmed ({@link ReferenceTrust}). A reference becomes confirmed when a remote peer
 * vouches for it that has access to the blob anyway. So trust spreads from the author of a token along with the
 * blob, and never starts at a peer that knows only the id. Loop only.
 */
public final class Sharing {
    private static final Logger log = Logs.of(Sharing.class);
    private static final ChannelThreshold SEARCHED = ChannelThreshold.ATTACHMENT_SEARCHED_REFERENCES;

    enum Verdict {
        DENIED,
        /** The remote peer may read a document with the token, but no such reference is confirmed yet. */
        UNCONFIRMED,
        ALLOWED
    }

    private final Fetches fetches;
    private final Supplier<Published> published;
    private final Writer writer;
    private final BooleanSupplier checksPermissions;

    /** The references that are confirmed, but whose marks are still being removed. */
    private final Set<Reference> confirming = new TreeSet<>();

    private final Set<Reference> justAsked = new TreeSet<>();

    /** @param checksPermissions whether every remote peer must name the document in which it has found the token */
    Sharing(Fetches fetches, Supplier<Published> published, Writer writer, BooleanSupplier checksPermissions) {
        this.fetches = fetches;
        this.published = published;
        this.writer = writer;
        this.checksPermissions = checksPermissions;
    }

    // ---- serving

    /**
     * Decides whether the remote peer may have the blob. A blob that no document here refers to is denied to all,
     * because deleted data would otherwise keep spreading.
     */
    Verdict decide(ChannelLink link, AttachmentId id, @Nullable DocumentKey named) {
        if (fetches.delivery().isForwardedTo(link, id)) {
            return Verdict.ALLOWED;
        }
        try (Published now = published.get()) {
            boolean isRequired = checksPermissions.getAsBoolean();
            if (!isRestricted(link) && !isRequired) {
                // The right to read everything does not cover the reports of other devices, with their logs.
                Predicate<String> isShared = name -> link.isInScope(name) && !name.equals(DocumentKey.SMALL_PEER_INFO);
                return now.reference(id, isShared) != null || search(now, id, key -> mayShare(link, key)) != null
                        ? Verdict.ALLOWED
                        : Verdict.DENIED;
            }
            boolean isNamed = named != null && mayShare(link, named) && now.refersTo(named, id);
            if (isRequired && !isNamed) {
                return Verdict.DENIED;
            }
            if (!isRestricted(link)
                    || (named != null && isNamed && isConfirmed(now, id, named))
                    || search(now, id, key -> mayShare(link, key) && isConfirmed(now, id, key)) != null) {
                return Verdict.ALLOWED;
            }
            return isNamed || search(now, id, key -> mayShare(link, key)) != null
                    ? Verdict.UNCONFIRMED
                    : Verdict.DENIED;
        }
    }

    /** Returns the WANT for a remote peer, or null if that peer must not learn of the blob. */
    BlobMessage.@Nullable Want want(ChannelLink link, AttachmentId id, int ttl) {
        DocumentKey offered = fetches.delivery().offeredBy(link, id);
        if (offered != null) {
            return new BlobMessage.Want(id, ttl, offered);
        }
        try (Published now = published.get()) {
            if (!isRestricted(link) && !isInForeignReport(link, now, id)) {
                return new BlobMessage.Want(id, ttl, now.reference(id, collection -> true));
            }
            DocumentKey known = search(now, id, key -> knows(link, now, key));
            return known == null ? null : new BlobMessage.Want(id, ttl, known);
        }
    }

    /**
     * Returns whether the blob must be withheld from the remote peer if it is one of the {@link DiagnosticArchives},
     * even if {@link #decide} allows it.
     */
    boolean withholdsArchive(ChannelLink link, AttachmentId id) {
        try (Published now = published.get()) {
            return !fetches.delivery().isForwardedTo(link, id) && isInForeignReport(link, now, id);
        }
    }

    private static boolean isInForeignReport(ChannelLink link, Published now, AttachmentId id) {
        return References.first(now.image(), id, DocumentKey.SMALL_PEER_INFO::equals, report -> !link.mayRead(report))
                != null;
    }

    private static boolean isRestricted(ChannelLink link) {
        return !link.grant().permissions().readsEverything();
    }

    private static boolean mayShare(ChannelLink link, DocumentKey key) {
        return link.isInScope(key.collection()) && link.mayRead(key);
    }

    /** Returns whether the remote peer may receive the document, or has sent its current version. */
    private static boolean knows(ChannelLink link, Published now, DocumentKey key) {
        return mayShare(link, key) || (link.mayWrite(key) && link.storeId().equals(now.origin(key)));
    }

    private boolean isConfirmed(Published now, AttachmentId id, DocumentKey key) {
        return !ReferenceTrust.isUnconfirmed(now.image(), id, key) || confirming.contains(new Reference(id, key));
    }

    /** Returns the first accepted document with the token. Returns null also if too many other documents precede it. */
    private static @Nullable DocumentKey search(Published now, AttachmentId id, Predicate<DocumentKey> accepts) {
        int[] seen = new int[1];
        DocumentKey last = References.first(
                now.image(), id, collection -> true, key -> accepts.test(key) || SEARCHED.isReachedBy(++seen[0]));
        return last != null && accepts.test(last) ? last : null;
    }

    // ---- confirming

    /**
     * Asks the remote peers to vouch for the unconfirmed references to the blob, each for the documents that it
     * knows.
     */
    void askToVouch(List<AttachmentPeer> peers, AttachmentId id) {
        try (Published now = published.get()) {
            ask(peers, now, ReferenceTrust.unconfirmed(now.image(), id, SEARCHED));
        }
    }

    /**
     * Seeks a confirmation of the reference through which a restricted peer wants a blob that is here. The peer that
     * sent the document may be a relay that has never needed the blob, so it is sent a WANT: once it has fetched
     * from the author, it can vouch.
     */
    void confirm(Reference reference, int ttl) {
        try (Published now = published.get()) {
            if (isConfirmed(now, reference.id(), reference.document()) || !startAsking(reference)) {
                return;
            }
            ask(fetches.peers(), now, List.of(reference));
            StoreId origin = now.origin(reference.document());
            for (AttachmentPeer peer : fetches.peers()) {
                if (ttl > 0 && peer.link().storeId().equals(origin) && knows(peer.link(), now, reference.document())) {
                    peer.send(new BlobMessage.Want(reference.id(), ttl - 1, reference.document()));
                }
            }
        }
    }

    /**
     * Returns false if the remote peers were just asked. Otherwise each reader of a document would cause a message to
     * every other reader.
     */
    private boolean startAsking(Reference reference) {
        if (justAsked.isEmpty()) {
            fetches.inventory.env.timers().after(Fetches.TICK_MS, justAsked::clear);
        }
        return justAsked.add(reference);
    }

    /** Asks a remote peer that has just connected about all blobs that are here. */
    public void askToVouchForAll(AttachmentPeer peer) {
        try (Published now = published.get()) {
            ask(
                    List.of(peer),
                    now,
                    ReferenceTrust.unconfirmed(now.image(), null, SEARCHED).stream()
                            .filter(reference -> fetches.inventory.blob(reference.id()) != null)
                            .toList());
        }
    }

    private static void ask(List<AttachmentPeer> peers, Published now, List<Reference> references) {
        for (Reference reference : references) {
            for (AttachmentPeer peer : peers) {
                if (peer.link().usesLogins() && knows(peer.link(), now, reference.document())) {
                    peer.send(new BlobMessage.AskVouch(reference.id(), reference.document()));
                }
            }
        }
    }

    void on(AttachmentPeer peer, BlobMessage.AskVouch ask) {
        AttachmentId id = ask.id();
        DocumentKey document = ask.document();
        try (Published now = published.get()) {
            if (!mayShare(peer.link(), document) || !now.refersTo(document, id) || !isConfirmed(now, id, document)) {
                return;
            }
        }
        Blob blob = fetches.inventory.blob(id);
        PartialDownload part = fetches.download(id);
        if (blob != null) {
            peer.send(new BlobMessage.Vouch(id, document, blob.length(), blob.root()));
        } else if (part != null) {
            peer.send(new BlobMessage.Vouch(id, document, part.layout.length(), part.root()));
        } else {
            peer.send(new BlobMessage.Vouch(id, document, 0, new byte[0]));
        }
    }

    /**
     * Accepts a vouch from a peer that has access to the blob. Knowing the root proves that: the id is a hash of the
     * root, and only a peer that may have the blob learns the root.
     */
    void on(AttachmentPeer peer, BlobMessage.Vouch vouch) {
        AttachmentId id = vouch.id();
        try (Published now = published.get()) {
            boolean knowsRoot = vouch.root().length == TreeHash.BYTES
                    && AttachmentId.ofContent(vouch.root(), vouch.length()).equals(id);
            if (isConfirmed(now, id, vouch.document())
                    || !knows(peer.link(), now, vouch.document())
                    || !(knowsRoot
                            || ReferenceTrust.hasUploaded(
                                    now.image(), peer.link().grant(), id)
                            || ReferenceTrust.mayRefer(
                                    now.image(), peer.link().grant().permissions(), id))) {
                return;
            }
        }
        recordConfirmation(new Reference(id, vouch.document()), isDurable -> {});
    }

    /** Confirms a reference, and reports whether that and all earlier writes are durable. */
    public void recordConfirmation(Reference reference, Consumer<Boolean> done) {
        AttachmentId id = reference.id();
        boolean isMarked;
        try (Published now = published.get()) {
            isMarked = ReferenceTrust.isUnconfirmed(now.image(), id, reference.document());
        }
        if (!isMarked) {
            fetches.awaitFsync(done);
            return;
        }
        confirming.add(reference);
        writer.submit(head -> head.localState(List.of(ReferenceTrust.confirmation(reference))), decided -> {
            confirming.remove(reference);
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn("Cannot record that a reference to attachment {} is confirmed: {}", id, cause.getMessage());
            }
            done.accept(!(decided instanceof Decided.Failed));
        });
        fetches.announce(id);
    }
}
