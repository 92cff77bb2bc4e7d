package io.ibid.core.attachment;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The attachment protocol with one remote peer: routes its requests to an {@link AttachmentSender}, its responses to
 * {@link Fetches}, and offers and receipts to the {@link Handover}. Loop only.
 */
final class AttachmentPeer implements SideChannel.Handler {
    private final ChannelLink link;
    private final Fetches fetches;
    private final Inventory inventory;
    /** Created at the first request, because most remote peers never send one. */
    private @Nullable AttachmentSender sender;

    private long lastDataMs = Long.MIN_VALUE;

    /** The running fetches that the remote peer was told of, each with the time of the last WANT. */
    private Map<AttachmentId, Long> wanted = Collections.emptyMap();

    final RequestWindow requests = new RequestWindow();

    AttachmentPeer(ChannelLink link, Fetches fetches, Inventory inventory) {
        this.link = link;
        this.fetches = fetches;
        this.inventory = inventory;
    }

    private AttachmentSender sender() {
        AttachmentSender now = sender;
        if (now == null) {
            now = new AttachmentSender(link, fetches, inventory);
            sender = now;
        }
        return now;
    }

    String name() {
        return link.peerKey().toString();
    }

    void send(BlobMessage message) {
        link.send(BlobCodec.frame(message));
    }

    ChannelLink link() {
        return link;
    }

    void want(BlobMessage.Want want) {
        if (wanted.isEmpty()) {
            wanted = new TreeMap<>();
        }
        wanted.put(want.id(), fetches.now());
        send(want);
    }

    boolean wasAskedFor(AttachmentId id) {
        return wanted.containsKey(id);
    }

    /** Whether the last WANT for the content has used up a third of its lifetime, or there was none. */
    boolean isWantOld(AttachmentId id) {
        Long sentMs = wanted.get(id);
        return sentMs == null || 3 * (fetches.now() - sentMs) >= ChannelThreshold.ATTACHMENT_WANT_LIFETIME_MS.value();
    }

    /** Withdraws a WANT. A remote peer that got none must not learn the id. */
    void drop(AttachmentId id) {
        if (wanted.remove(id) != null) {
            send(new BlobMessage.Drop(id));
        }
    }

    void reportFault(String what) {
        link.reportFault(what);
    }

    @Override
    public void received(byte[] frame) {
        List<BlobMessage> messages = BlobCodec.messages(frame);
        for (BlobMessage message : messages) {
            switch (message) {
                case BlobMessage.Want want -> sender().on(want);
                case BlobMessage.Drop drop -> fetches.handover.outgoing.onDrop(this, drop.id(), sender().on(drop));
                case BlobMessage.AskHashes ask -> sender().on(ask);
                case BlobMessage.Ask ask -> sender().on(ask);
                case BlobMessage.AskRest ask -> sender().on(ask);
                case BlobMessage.None none -> receiveAvailability(none, false);
                case BlobMessage.Have have ->
                    receiveAvailability(
                            have,
                            have.ranges() == null
                                    && AttachmentId.ofContent(have.root(), have.length())
                                            .equals(have.id()));
                case BlobMessage.Offer offer -> fetches.handover.incoming.on(this, offer);
                case BlobMessage.Receipt receipt -> fetches.handover.on(this, receipt);
                case BlobMessage.Hashes hashes -> receiveData(hashes);
                case BlobMessage.Data data -> receiveData(data);
                case BlobMessage.AskVouch ask -> fetches.sharing.on(this, ask);
                case BlobMessage.Vouch vouch -> fetches.sharing.on(this, vouch);
            }
        }
    }

    private void receiveAvailability(BlobMessage message, boolean isWhole) {
        fetches.on(this, message);
        fetches.handover.outgoing.onAvailability(this, message.id(), isWhole);
    }

    private void receiveData(BlobMessage message) {
        lastDataMs = fetches.now();
        fetches.on(this, message);
    }

    /** When the remote peer last sent hashes or a piece of any attachment. */
    long lastDataMs() {
        return lastDataMs;
    }

    @Override
    public void drained() {
        if (sender != null) {
            sender.drained();
        }
    }

    @Override
    public void closed() {
        if (sender != null) {
            sender.close();
        }
        fetches.disconnected(this);
        fetches.handover.disconnected(this);
    }

    /** Announces which chunks of the content are here now, if the remote peer wants the content. */
    void announce(AttachmentId id) {
        if (sender != null) {
            sender.announce(id);
        }
    }

    /** How many hops further the remote peer wants the content to be looked for; negative when it does not want it. */
    int wantedTtl(AttachmentId id) {
        return sender == null ? -1 : sender.wantedTtl(id);
    }

    /** Whether the remote peer is fetching another content from here. */
    boolean wantsOther(AttachmentId id) {
        return sender != null && sender.wantsOther(id);
    }

    void expireWants() {
        if (sender != null) {
            sender.expireWants();
        }
    }

    /**
     * Limits what all fetches together have requested from one remote peer. On a slow link the limit is low, so that
     * contents arrive one after the other, and the peer does not occupy the requests that the fetches from other peers
     * need. Loop only.
     */
    static final class RequestWindow {
        private static final int LIMIT_MIN = 2;
        private static final int LIMIT_AT_START = 4;
        private static final long SLOW_CHUNK_MS = 1_000;

        private int inFlight;
        private int limit = LIMIT_AT_START;
        private long waitingSinceMs;

        boolean hasRoom() {
            return inFlight < limit;
        }

        void add(long nowMs) {
            if (inFlight++ == 0) {
                waitingSinceMs = nowMs;
            }
        }

        void remove(int requests) {
            inFlight -= requests;
            if (inFlight < 0) {
                throw new AssertionError("more requests have ended than were made");
            }
        }

        void chunkArrived(long nowMs) {
            remove(1);
            limit = nowMs - waitingSinceMs > SLOW_CHUNK_MS
                    ? LIMIT_MIN
                    : Math.min(2 * limit, ChannelThreshold.ATTACHMENT_IN_FLIGHT_REQUESTS.intValue());
            waitingSinceMs = nowMs;
        }
    }
}
