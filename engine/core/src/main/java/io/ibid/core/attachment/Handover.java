package io.ibid.core.attachment;

import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.StoreId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Connects the parts that deliver blobs. {@link UndeliveredBlobs} records which blobs this store must deliver, and
 * {@link OutgoingOffers} offers them. The next peer's {@link IncomingOffers} fetch a blob or forward its offer. See
 * docs/guide/attachments.md. Loop only.
 */
final class Handover {
    /** The occasion for auditing a folder that an earlier release has written. */
    private static final byte[] FOLDER = {};

    final Routes routes;
    final OutgoingOffers outgoing;
    final IncomingOffers incoming;

    private final Fetches fetches;
    final Custody custody;

    /** The servers of earlier releases that this process has met. Any thread. */
    private final Set<StoreId> serversWithoutReceipts = new ConcurrentSkipListSet<>();

    Handover(Fetches fetches, Supplier<Published> published, Writer writer, Destinations destinations, Pins pins) {
        this.fetches = fetches;
        this.routes = new Routes(destinations, fetches);
        this.custody = new Custody(published, writer, destinations, fetches.collector::discard);
        this.outgoing = new OutgoingOffers(fetches, published, destinations, routes, custody);
        this.incoming = new IncomingOffers(fetches, published, destinations, routes, pins, fetches.collector);
    }

    void auditFolder() {
        custody.audit(FOLDER, fetches.inventory, outgoing::wake);
    }

    void onCommit(Commit commit) {
        commit.givenUpContents().forEach(custody::discardIfForbidden);
        commit.givenUpContents().forEach(outgoing::onGivenUp);
        if (commit.origin() == null
                && (commit.evicts() || !commit.newReferences().isEmpty())) {
            outgoing.wake();
        }
    }

    void connected(AttachmentPeer peer) {
        if (routes.isServer(peer.link())) {
            StoreId store = peer.link().storeId();
            if (peer.link().sendsReceipts()) {
                serversWithoutReceipts.remove(store);
            } else {
                serversWithoutReceipts.add(store);
            }
            custody.audit(store.bytes(), fetches.inventory, outgoing::wake);
        }
        outgoing.wake();
    }

    void disconnected(AttachmentPeer peer) {
        incoming.disconnected(peer);
        outgoing.disconnected(peer);
    }

    /**
     * Passes a receipt to both sides, because this peer may have offered a blob itself and also forwarded an offer of
     * it.
     */
    void on(AttachmentPeer peer, BlobMessage.Receipt receipt) {
        incoming.on(peer, receipt);
        outgoing.on(peer, receipt);
    }

    /** See {@link UndeliveredBlobs#store}. */
    void store(AttachmentId id, List<SidePut> rows, boolean isOnServer, Consumer<Decided> done) {
        if (fetches.inventory.isDamaged(id)) {
            fetches.inventory.damaged.remove(id); // the new file is durable, and the rows stay the same
        }
        custody.store(id, rows, isOnServer, incoming.of(id), decided -> {
            done.accept(decided);
            outgoing.wake();
        });
    }

    boolean hides(AttachmentId id) {
        return custody.hides(id);
    }

    /** Any thread. */
    boolean hasMetServerWithoutReceipts() {
        return !serversWithoutReceipts.isEmpty();
    }
}
