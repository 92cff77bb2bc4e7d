package io.ibid.core.attachment.fetch;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.store.Decided;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The view that fetches have of the delivery of blobs, which is built on top of them. Loop only. */
public interface DeliveryHooks {
    void connected(AttachmentPeer peer);

    void disconnected(AttachmentPeer peer);

    void onRightsChanged(AttachmentPeer peer);

    /** Ends the backoff of declined offers. */
    void offerAgain();

    void on(AttachmentPeer peer, BlobMessage.Offer offer);

    void on(AttachmentPeer peer, BlobMessage.Receipt receipt);

    void onDrop(AttachmentPeer peer, AttachmentId id);

    /** Called for a valid HAVE of the complete blob. */
    void onHaveWhole(AttachmentPeer peer, AttachmentId id);

    /** Returns whether delivery ends at the remote peer for every collection. */
    boolean isServer(ChannelLink link);

    /** Returns the document for which the remote peer offers the blob, or null. */
    @Nullable
    DocumentKey offeredBy(ChannelLink link, AttachmentId id);

    /** Returns whether this peer has forwarded an offer of the blob to the remote peer. */
    boolean isForwardedTo(ChannelLink link, AttachmentId id);

    /**
     * Writes the rows of a blob that has become complete, and records whether it must be delivered further.
     *
     * @param isOnServer whether a server is known to have the blob
     */
    void store(AttachmentId id, List<SidePut> rows, boolean isOnServer, Consumer<Decided> done);
}
