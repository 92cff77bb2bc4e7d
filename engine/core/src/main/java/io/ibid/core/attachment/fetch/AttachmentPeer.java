package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The attachment protocol with one remote peer: routes its requests to an {@link AttachmentSender}, its responses to
 * {@link Fetches}, and offers and receipts to the {@link DeliveryHooks}. Loop only.
 */
public final class AttachmentPeer implements SideChannel.Handler {
    /** One retry covers all changes of rights within this time. */
    private static final long RETRY_DELAY_MS = 500;

    private final ChannelLink link;
    private final Fetches fetches;
    private final Inventory inventory;
    private final CoalescingTimer retry;
    /** Created at the first request, because most remote peers never send one. */
    private @Nullable AttachmentSender sender;

    private long lastDataMs = Long.MIN_VALUE;

    /** The blobs for which the remote peer has got a WANT, each with the time of the last one. */
    private Map<AttachmentId, Long> wanted = Collections.emptyMap();

    final RequestWindow requests = new RequestWindow();

    public AttachmentPeer(ChannelLink link, Fetches fetches, Inventory inventory) {
        this.link = link;
        this.fetches = fetches;
        this.inventory = inventory;
        this.retry = new CoalescingTimer(inventory.env.timers(), this::retryDenied);
    }

    private AttachmentSender sender() {
        AttachmentSender now = sender;
        if (now == null) {
            now = new AttachmentSender(link, fetches, inventory);
            sender = now;
        }
        return now;
    }

    public String name() {
        return link.peerKey().toString();
    }

    public void send(BlobMessage message) {
        link.send(BlobCodec.frame(message));
    }

    public ChannelLink link() {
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

    /** Returns whether the last WANT for the blob has used up a third of its lifetime, or none was sent. */
    boolean isWantOld(AttachmentId id) {
        Long sentMs = wanted.get(id);
        return sentMs == null || 3 * (fetches.now() - sentMs) >= ChannelThreshold.ATTACHMENT_WANT_LIFETIME_MS.value();
    }

    /** Withdraws a WANT. If the remote peer got none, nothing is sent, because that peer must not learn the id. */
    void drop(AttachmentId id) {
        if (wanted.remove(id) != null) {
            send(new BlobMessage.Drop(id));
        }
    }

    public void reportFault(String what) {
        link.reportFault(what);
    }

    @Override
    public void received(byte[] frame) {
        List<BlobMessage> messages = BlobCodec.messages(frame);
        for (BlobMessage message : messages) {
            switch (message) {
                case BlobMessage.Want want -> sender().on(want);
                case BlobMessage.Drop drop -> {
                    sender().on(drop);
                    fetches.delivery().onDrop(this, drop.id());
                }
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
                case BlobMessage.Offer offer -> fetches.delivery().on(this, offer);
                case BlobMessage.Receipt receipt -> fetches.delivery().on(this, receipt);
                case BlobMessage.Hashes hashes -> receiveData(hashes);
                case BlobMessage.Data data -> receiveData(data);
                case BlobMessage.AskVouch ask -> fetches.sharing.on(this, ask);
                case BlobMessage.Vouch vouch -> fetches.sharing.on(this, vouch);
            }
        }
    }

    private void receiveAvailability(BlobMessage message, boolean isWhole) {
        fetches.on(this, message);
        if (isWhole) {
            fetches.delivery().onHaveWhole(this, message.id());
        }
    }

    private void receiveData(BlobMessage message) {
        lastDataMs = fetches.now();
        fetches.on(this, message);
    }

    /** Returns the time at which the remote peer last sent hashes or data of any blob. */
    public long lastDataMs() {
        return lastDataMs;
    }

    @Override
    public void drained() {
        if (sender != null) {
            sender.drained();
        }
    }

    @Override
    public void onRightsChanged() {
        if (sender != null) {
            sender.onRightsChanged();
        }
        fetches.delivery().onRightsChanged(this);
        if (fetches.delivery().isServer(link)) {
            retry.schedule(RETRY_DELAY_MS);
        } else {
            fetches.delivery().offerAgain();
        }
    }

    /** The server may now grant the requests and accept the offers that it has denied. */
    private void retryDenied() {
        fetches.wantAgain(this);
        fetches.delivery().offerAgain();
    }

    @Override
    public void closed() {
        retry.cancel();
        if (sender != null) {
            sender.close();
        }
        fetches.disconnected(this);
        fetches.delivery().disconnected(this);
    }

    /** Announces which chunks of the blob are here now, if the remote peer wants the blob. */
    void announce(AttachmentId id) {
        if (sender != null) {
            sender.announce(id);
        }
    }

    /**
     * Returns how many further hops the remote peer's WANT allows for the search, or a negative number if there is no
     * WANT.
     */
    int wantedTtl(AttachmentId id) {
        return sender == null ? -1 : sender.wantedTtl(id);
    }

    void expireWants() {
        if (sender != null) {
            sender.expireWants();
        }
    }

    /**
     * Limits the requests that all fetches together have in flight to one remote peer. On a slow link the limit is low.
     * So blobs arrive one after the other, and the slow peer leaves capacity for the fetches from other peers. Loop
     * only.
     */
    static final class RequestWindow {
        private static final int LIMIT_MIN = 2;
        private static final int LIMIT_AT_START = 4;
        private static final long SLOW_CHUNK_MS = 1_000;

        private int inFlight;
        private int limit = LIMIT_AT_START;
        private long waitingSinceMs;

        boolean hasCapacity() {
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
