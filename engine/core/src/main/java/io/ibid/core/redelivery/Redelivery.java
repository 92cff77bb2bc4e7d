package io.ibid.core.redelivery;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.MergedWorkDecision;
import io.ibid.core.store.decision.RedeliveryDecision;
import io.ibid.core.store.decision.ServerLoss;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers evicted changes again to a server that may have lost them. Where no copy is left, a {@link LossInquiry} asks
 * the server which changes are missing. The check runs when a session with a server begins, before any of its units, so
 * that an older version from the server is merged with the newer copy. Loop only.
 */
public final class Redelivery implements SideChannel {
    private static final Logger log = Logs.of(Redelivery.class);

    private static final long RETRY_MS = 2_000;

    private final boolean isServer;
    private final Timers timers;
    private final Supplier<Published> published;
    private final Writer writer;
    private final DeliveryStatus delivery;
    private final Consumer<Consumer<@Nullable Throwable>> whenRightsApplied;
    private final Consumer<StoreId> auditBlobs;
    private final List<ServerLink> servers = new ArrayList<>();

    /** The loss that each server's failed checks were about. Its next session may no longer show the rollback. */
    private final Map<PeerKey, ServerLoss> unchecked = new TreeMap<>();

    private Runnable onWorkFound = () -> {};

    /**
     * @param whenRightsApplied calls back with null once the store has the present rights, or with a failure
     * @param auditBlobs marks the blobs as undelivered that a server's store may lack
     */
    public Redelivery(
            boolean isServer,
            Timers timers,
            Supplier<Published> published,
            Writer writer,
            DeliveryStatus delivery,
            Consumer<Consumer<@Nullable Throwable>> whenRightsApplied,
            Consumer<StoreId> auditBlobs) {
        this.isServer = isServer;
        this.timers = timers;
        this.published = published;
        this.writer = writer;
        this.delivery = delivery;
        this.whenRightsApplied = whenRightsApplied;
        this.auditBlobs = auditBlobs;
    }

    /** Sets the listener that runs when copies have become undelivered again, or losses were listed. */
    public void whenWorkIsFound(Runnable listener) {
        onWorkFound = listener;
    }

    @Override
    public ChannelId id() {
        return ChannelId.LOSSES;
    }

    @Override
    public Handler open(ChannelLink link) {
        if (isServer && !link.isUpstream()) {
            return new DeviceLink(new LossResponder(link, writer));
        }
        if (!link.isServer()) {
            return Handler.IGNORING;
        }
        if (servers.stream().anyMatch(each -> each.link.equals(link))) {
            throw new AssertionError("the session with " + link.peerKey() + " opens the loss channel twice");
        }
        ServerLink server = new ServerLink(link);
        servers.add(server);
        server.check(new ServerLoss.Intact());
        return server;
    }

    /** Called when a server shows a loss under an unchanged store id. */
    public void onRollback(PeerKey server, ServerLoss loss) {
        if (loss instanceof ServerLoss.Intact) {
            throw new AssertionError("a rollback of the server " + server + " has lost nothing");
        }
        linksTo(server).forEach(each -> each.check(loss));
    }

    private Stream<ServerLink> linksTo(PeerKey server) {
        return servers.stream().filter(each -> each.link.peerKey().equals(server));
    }

    /** Asks the servers about the earlier users' changes in these blocked copies. The next offer repeats a failed write. */
    public void onCopiesBlocked(List<DocumentKey> documents) {
        try (Published now = published.get()) {
            if (LoginTable.presentSince(now.image()) == 0) {
                return;
            }
        }
        writer.submit(new MergedWorkDecision(documents), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.debug("Recording the earlier users' changes in blocked copies failed: {}", cause.getMessage());
            } else {
                wakeInquiries();
            }
        });
    }

    /** An eviction may remove a document in doubt before sync has sent it. */
    public void onCommit(Commit commit) {
        if (commit.evicts()) {
            servers.stream()
                    .filter(server -> server.inquiry.hasSkippedStored())
                    .forEach(server -> server.recheck.schedule(RETRY_MS));
        }
    }

    /** Called when a server may have to be asked about further documents, for example because their copies were dropped. */
    public void wakeInquiries() {
        servers.forEach(server -> server.inquiry.wake());
    }

    private final class ServerLink implements Handler {
        private final ChannelLink link;
        private final LossInquiry inquiry;
        private final CoalescingTimer recheck = new CoalescingTimer(timers, this::checkWithNewRights);
        private boolean hasFailed;

        ServerLink(ChannelLink link) {
            this.link = link;
            this.inquiry = new LossInquiry(link, published, writer, () -> onWorkFound.run());
        }

        /** A copy that is in doubt may have waited for the right to send it. */
        @Override
        public void onRightsChanged() {
            recheck.schedule(RETRY_MS);
        }

        private void checkWithNewRights() {
            whenRightsApplied.accept(failure -> {
                if (!servers.contains(this)) {
                    return;
                }
                if (failure == null) {
                    check(new ServerLoss.Intact());
                } else {
                    recheck.schedule(RETRY_MS);
                }
            });
        }

        void check(ServerLoss shown) {
            ServerLoss failed = unchecked.remove(link.peerKey());
            ServerLoss loss = failed == null ? shown : shown.and(failed);
            RedeliveryDecision decision =
                    new RedeliveryDecision(link.peerKey().bytes(), link.storeId(), loss, delivery);
            writer.submit(decision, decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    retry(loss, cause);
                    return;
                }
                if (decision.isAuditDue()) {
                    auditBlobs.accept(link.storeId());
                }
                if (decision.suspected() > 0) {
                    log.warn(
                            "The server {} is new or has lost commits, so it may lack the changes of {} documents that this peer has evicted."
                                    + " {} of them are sent again, and system:losses will list those that are lost",
                            link.peerKey(),
                            decision.suspected(),
                            decision.redelivered());
                }
                if (decision.redelivered() > 0) {
                    onWorkFound.run();
                }
                inquiry.wake();
            });
        }

        /** Repeats a failed check, in this session or in the next. */
        private void retry(ServerLoss loss, Throwable cause) {
            if (cause instanceof IbidException e && e.code() == ErrorCode.STORE_CLOSED) {
                return;
            }
            if (!hasFailed) {
                hasFailed = true;
                log.warn(
                        "Checking whether the server {} has lost evicted changes failed, and will be retried: {}",
                        link.peerKey(),
                        cause.getMessage());
            }
            unchecked.merge(link.peerKey(), loss, ServerLoss::and);
            linksTo(link.peerKey()).forEach(each -> each.recheck.schedule(RETRY_MS));
        }

        @Override
        public void received(byte[] frame) {
            if (!(LossMessage.decode(frame) instanceof LossMessage.Missing missing)) {
                throw new MalformedException("an ASK from a server");
            }
            inquiry.on(missing);
        }

        @Override
        public void closed() {
            servers.remove(this);
            recheck.cancel();
            inquiry.close();
        }
    }

    private record DeviceLink(LossResponder responder) implements Handler {
        @Override
        public void received(byte[] frame) {
            if (!(LossMessage.decode(frame) instanceof LossMessage.Ask ask)) {
                throw new MalformedException("a MISSING from a device");
            }
            responder.on(ask);
        }

        @Override
        public void closed() {}
    }
}
