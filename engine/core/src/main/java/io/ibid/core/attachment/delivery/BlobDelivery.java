package io.ibid.core.attachment.delivery;

import io.ibid.core.attachment.fetch.AttachmentPeer;
import io.ibid.core.attachment.fetch.BlobMessage;
import io.ibid.core.attachment.fetch.DeliveryHooks;
import io.ibid.core.attachment.fetch.Fetches;
import io.ibid.core.attachment.store.Pins;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the parts that deliver blobs. {@link UndeliveredBlobs} records which blobs this store must deliver, and
 * {@link OutgoingOffers} offers them. The next peer's {@link IncomingOffers} fetch a blob or forward its offer. See
 * docs/guide/attachments.md. Loop only.
 */
public final class BlobDelivery implements DeliveryHooks {
    /** The occasion for auditing a folder that an earlier release has written. */
    private static final byte[] FOLDER = {};

    private final Routes routes;
    private final OutgoingOffers outgoing;
    private final IncomingOffers incoming;

    private final Fetches fetches;
    private final Destinations destinations;
    private final UndeliveredBlobs undelivered;

    public BlobDelivery(
            Fetches fetches, Supplier<Published> published, Writer writer, Destinations destinations, Pins pins) {
        this.fetches = fetches;
        this.destinations = destinations;
        this.routes = new Routes(destinations, fetches);
        this.undelivered = new UndeliveredBlobs(
                published, writer, fetches.inventory.env.timers(), destinations, fetches.collector::discard);
        this.outgoing = new OutgoingOffers(fetches, published, destinations, routes, undelivered);
        this.incoming = new IncomingOffers(fetches, published, destinations, routes, pins, fetches.collector);
    }

    public void auditFolder() {
        undelivered.audit(FOLDER, fetches.inventory, outgoing::wake);
    }

    public void auditFor(StoreId server) {
        undelivered.audit(server.bytes(), fetches.inventory, outgoing::wake);
    }

    public void onCommit(Commit commit) {
        commit.givenUpBlobs().forEach(undelivered::discardIfForbidden);
        commit.givenUpBlobs().forEach(outgoing::onGivenUp);
        if (commit.origin() == null
                && (commit.evicts() || !commit.newReferences().isEmpty())) {
            outgoing.wake();
        }
    }

    @Override
    public void connected(AttachmentPeer peer) {
        if (routes.isServer(peer.link())) {
            auditFor(peer.link().storeId());
        }
        outgoing.wake();
    }

    @Override
    public void disconnected(AttachmentPeer peer) {
        incoming.disconnected(peer);
        outgoing.disconnected(peer);
    }

    @Override
    public void onRightsChanged(AttachmentPeer peer) {
        incoming.declineForbidden(peer);
    }

    @Override
    public void offerAgain() {
        outgoing.wake();
    }

    /**
     * Passes a receipt to both sides, because this peer may have offered a blob itself and also forwarded an offer of
     * it.
     */
    @Override
    public void on(AttachmentPeer peer, BlobMessage.Receipt receipt) {
        incoming.on(peer, receipt);
        outgoing.on(peer, receipt);
    }

    /** See {@link UndeliveredBlobs#store}. */
    @Override
    public void store(AttachmentId id, List<SidePut> rows, boolean isOnServer, Consumer<Decided> done) {
        if (fetches.inventory.isDamaged(id)) {
            fetches.inventory.damaged.remove(id); // the new file is durable, and the rows stay the same
        }
        undelivered.store(id, rows, isOnServer, incoming.of(id), decided -> {
            done.accept(decided);
            outgoing.wake();
        });
    }

    @Override
    public void on(AttachmentPeer peer, BlobMessage.Offer offer) {
        incoming.on(peer, offer);
    }

    @Override
    public void onDrop(AttachmentPeer peer, AttachmentId id) {
        outgoing.onDrop(peer, id);
    }

    @Override
    public void onHaveWhole(AttachmentPeer peer, AttachmentId id) {
        outgoing.onHaveWhole(peer, id);
    }

    @Override
    public boolean isServer(ChannelLink link) {
        return routes.isServer(link);
    }

    @Override
    public @Nullable DocumentKey offeredBy(ChannelLink link, AttachmentId id) {
        return incoming.offeredBy(link, id);
    }

    @Override
    public boolean isForwardedTo(ChannelLink link, AttachmentId id) {
        return incoming.forwardedTo(link, id) != null;
    }

    public void onDamaged(AttachmentId id, IbidException damage) {
        if (!destinations.isServer()) {
            undelivered.listLoss(id, damage);
        }
        outgoing.onDamaged(id);
    }

    /** Any thread. */
    public Set<AttachmentId> tooLarge() {
        return outgoing.tooLarge();
    }

    public void close() {
        outgoing.close();
        undelivered.close();
    }

    public boolean hides(AttachmentId id) {
        return undelivered.hides(id);
    }
}
