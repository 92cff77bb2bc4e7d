package io.ibid.core.sync.session;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.Membership;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.receive.Receiver;
import io.ibid.core.sync.send.Sender;
import io.ibid.core.sync.send.SetsPublisher;
import io.ibid.core.sync.wire.BaseRetention;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.LinkTerms;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ParseBudget;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state machine of one link to a remote peer: frames, timers and commits go in, and frames come out. After the
 * {@link Handshake} it dispatches each message to its {@link Sender} or its {@link Receiver}. {@link SessionRights}
 * holds the remote peer's login, and {@link SessionKeepalive} watches the link.
 *
 * <p>A remote peer that breaks the protocol gets an ERROR that names the violation, and the link is closed. Loop only.
 */
public final class Session implements Link.Handler, SessionContext {
    private static final Logger log = Logs.of(Session.class);

    /** The least delay before reconnecting to a peer that has rejected our credential or denied the connection. */
    private static final long DENIED_RETRY_MS = 1_000;

    /** The least delay before a peer whose sets cannot be evaluated reconnects. */
    private static final long SETS_RETRY_MS = 2_000;

    private sealed interface Phase extends CheckedPhase<Phase> {
        /** Our HELLO is sent. The remote peer's HELLO has not arrived, or is being checked. */
        record Handshaking() implements Phase {}

        /**
         * The remote peer is admitted, and this link is to replace a worse or a half-open link. The other link stays
         * until a message of the remote peer shows that it has admitted this link too.
         */
        record Probation(RemotePeer admitted) implements Phase {}

        /** The remote peer is admitted, and both directions run. */
        record Open(Directions directions) implements Phase {}

        /** Nothing is sent or handled any more, but the link has not reported its close. */
        record Ended(@Nullable Directions directions, Message.@Nullable Fault fault) implements Phase {}

        /** The link has closed. */
        record Closed(@Nullable Directions directions, Message.@Nullable Fault fault) implements Phase {}

        /** Returns null unless the session has been open. The owner still reads the directions after the end. */
        default @Nullable Directions directions() {
            return null;
        }

        /** Returns the ERROR that has ended the session, sent or received; null if there was none. */
        default Message.@Nullable Fault fault() {
            return null;
        }

        /** Only {@link Session#fail} sends ERROR, because no message may follow it. */
        default boolean maySend(Message message) {
            if (message instanceof Message.Hello) {
                return this instanceof Handshaking;
            }
            return message instanceof Message.Ping || (this instanceof Open && !(message instanceof Message.Fault));
        }

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Handshaking first -> false;
                case Probation probation -> this instanceof Handshaking;
                case Open open -> this instanceof Handshaking || this instanceof Probation;
                case Ended ended -> !(this instanceof Ended || this instanceof Closed);
                case Closed closed -> this instanceof Ended;
            };
        }
    }

    private record Directions(Sender sender, Receiver receiver, PeerProgress progress) {}

    private final SyncHost host;
    private final SessionHost owner;
    private final Link link;
    private final LinkTerms terms;
    private final FrameWriter out;
    private final FrameReader in;
    private final BaseRetention bases;
    private final ParseBudget parsed;
    private final Handshake handshake;
    private final SessionRights rights;
    private final SessionKeepalive keepalive;
    private final Pacer pacer;
    private final ChannelMultiplexer sideChannels;
    private Phase phase = new Phase.Handshaking();

    private LinkTerms remoteTerms = LinkTerms.NONE;

    /** Why the session has ended, unless that was routine or the link just closed. */
    private @Nullable ConnectionFailure failure;

    /**
     * Whether a side channel has sent, or a sender has seen queued bytes. Otherwise the link need not post a task to
     * the loop when its queue becomes empty.
     */
    private volatile boolean awaitsDrain;

    /** Starts the handshake by sending HELLO. */
    public Session(SyncHost host, SessionHost owner, Link link, LinkTerms terms) {
        this.host = host;
        this.owner = owner;
        this.link = link;
        this.terms = terms;
        this.sideChannels = new ChannelMultiplexer(host, owner.sideChannels());
        this.parsed = ParseBudget.ofShare(
                "one message", host.env().memory().of(MemoryUse.SYNC_MESSAGES), 2 * SyncThreshold.ENTRY_BYTES.value());
        this.in = new FrameReader(parsed);
        this.handshake = new Handshake(host, link);
        this.out = new FrameWriter(handshake.hlc());
        this.bases = new BaseRetention(owner.basePool(), out, in);
        this.rights = new SessionRights(this, host, owner, handshake);
        this.keepalive = new SessionKeepalive(this, host, owner, rights, in, out);
        this.pacer = new Pacer(host.env().clock(), link.profile(), this::sendProbe);
        event(() -> {
            send(handshake.hello());
            owner.sideChannels().forEach(channel -> out.addIntroduction(channel.introduction()));
            out.addLinkTerms(terms);
            tick();
        });
    }

    // ---- events

    @Override
    public void event(Runnable body) {
        if (isEnded()) {
            return;
        }
        owner.beforeEvent(this);
        invalidateStatus();
        try {
            rights.requireUnexpiredGrant();
            body.run();
            if (isOpen()) {
                bases.enforceLimits();
            }
            flush();
        } catch (ProtocolException e) {
            if (!e.fault().isRoutine()) {
                failing(e.failure());
            }
            fail(e.fault(), String.valueOf(e.getMessage()));
            if (e.fault().isViolation()) {
                owner.onViolation(this, String.valueOf(e.getMessage()));
            }
        } catch (IbidException e) {
            owner.onStoreFailure(this, e);
        }
    }

    private void invalidateStatus() {
        if (wasOpened()) {
            host.peers().invalidateStatus(progress().key());
        }
    }

    @Override
    public void received(byte[] frame) {
        rights.whenCurrent(() -> handle(frame));
    }

    private void handle(byte[] frame) {
        event(() -> {
            keepalive.onFrameReceived();
            boolean wasInBackground = in.isInBackground();
            if (ChannelMultiplexer.isSideChannel(frame)) {
                keepalive.onReceived();
                endProbation();
                sideChannels.received(frame);
            } else {
                try (parsed) {
                    dispatchMessages(frame);
                }
            }
            if (in.isInBackground() != wasInBackground) {
                keepalive.onRemotePowerProfileChanged();
            }
            if (out.size() == 0 && keepalive.isPingDue()) {
                send(Message.Ping.request(nowMs()));
            }
        });
    }

    private void dispatchMessages(byte[] frame) {
        in.open(frame);
        for (Message message = in.next(); message != null && !isEnded(); message = in.next()) {
            if (message instanceof Message.Hello) {
                remoteTerms = in.linkTerms(frame);
            }
            Message passed = owner.interceptor().inbound(this, message);
            if (passed != null) {
                dispatch(passed);
            }
        }
    }

    @Override
    public void drained() {
        if (awaitsDrain) {
            awaitsDrain = false;
            queuedBytes(); // frames may have been queued since the link was empty
            eventIfOpen(() -> {
                sender().onDrained();
                sideChannels.drained();
            });
        }
    }

    @Override
    public boolean awaitsDrain() {
        return awaitsDrain;
    }

    /**
     * Called for each published commit in order, except those that the session {@linkplain #maySkipCommits skips}.
     *
     * @param routedEvictions the evictions to report, if they are known; null to read them from the commit
     */
    public void onCommit(Commit commit, @Nullable List<DocumentKey> routedEvictions) {
        eventIfOpen(() -> {
            if (receiver().expectsCopyOf(commit)) {
                sender().sendNextUnitAsDigests();
            }
            sender().onCommit(commit);
            receiver().onCommit(commit, routedEvictions, sender()::mayBeInFlight);
        });
    }

    /** Called when the local sync scopes have changed. */
    public void onFilterChanged() {
        eventIfOpen(() -> {
            sender().onFilterChanged();
            sideChannels.onRightsChanged();
        });
    }

    /** Called when the local subscriptions have changed. */
    public void onSubscriptionsChanged() {
        eventIfOpen(() -> receiver().onSubscriptionsChanged());
    }

    /** Called when a progressive initial sync has ended, so that the sender may send the units that it has withheld. */
    public void onProgressiveSyncEnded() {
        if (isOpen()) {
            sender().wake();
        }
    }

    public void onPowerProfileChanged() {
        eventIfOpen(keepalive::announcePowerProfile);
    }

    /** Returns an idle link to the short timeouts until the remote peer has answered a probe. */
    public void onNetworkChanged() {
        eventIfOpen(keepalive::onSent);
    }

    private void eventIfOpen(Runnable body) {
        if (isOpen()) {
            event(body);
        }
    }

    // ---- incoming messages

    /**
     * A message from the remote peer's receiver goes to our sender, and the reverse. Each direction checks whether its
     * phase allows the message. {@link FrameReader} has already rejected a second HELLO, and anything but PING and
     * ERROR before the first.
     */
    private void dispatch(Message message) {
        log.trace("Received from {}: {}", link.remoteAddress(), message);
        if (!(message instanceof Message.Ping)) {
            keepalive.onReceived();
        }
        if (rights.hasSets() && phase instanceof Phase.Handshaking && !(message instanceof Message.Fault)) {
            throw new ProtocolException(message.label() + " in the frame of HELLO");
        }
        if (showsAdmission(message)) {
            endProbation();
        }
        switch (message) {
            case Message.Hello m -> rights.onHello(m, peer -> admit(m, peer));
            case Message.Fault m -> onFault(m);
            case Message.Ping m -> onPing(m);
            case Message.Renew m -> rights.onRenew(m);
            case Message.Permit m -> rights.onPermit(m);
            case Message.RightsQuestion m -> owner.rightsInquiry().on(this, m);
            case Message.RightsChanged m -> owner.rightsInquiry().on(m);
            case Message.Sets m when followsOwnSets() -> receiver().on(m);
            case Message.Sets m -> {
                keepalive.restartHandshakeTimeout();
                sender().on(m);
            }
            case Message.Subs m -> {
                keepalive.restartHandshakeTimeout();
                sender().on(m);
            }
            case Message.Resume m -> {
                sender().on(m);
                if (!m.backfills().isEmpty()) {
                    receiver().onRemoteBackfillOffer();
                }
            }
            case Message.Staged m -> sender().on(m);
            case Message.Ack m -> sender().on(m);
            case Message.Need m -> sender().on(m);
            case Message.Forget m -> sender().on(m);
            case Message.Credit m -> sender().on(m);
            case Message.Mode m -> sender().on(m);
            case Message.Refused m -> sender().on(m);
            case Message.SetAside m -> receiver().on(m);
            case Message.ResumeOk m -> receiver().on(m);
            case Message.Reset m -> receiver().on(m);
            case Message.Chunk m -> receiver().on(m);
            case Message.Reuse m -> receiver().on(m);
            case Message.Cut m -> receiver().on(m, sender().arrivedUpTo());
            case Message.Recon m -> {
                if (m.step().isFromSender()) {
                    receiver().on(m);
                } else {
                    sender().on(m);
                }
            }
            case Message.Held m -> {
                if (m.step().isFromSender()) {
                    receiver().on(m);
                } else {
                    sender().on(m);
                }
            }
        }
    }

    private void admit(Message.Hello hello, RemotePeer peer) {
        owner.onHello(this, peer, hello.nonce());
        if (isEnded()) {
            return;
        }
        handshake.compareClocks(hello, peer);
        if (owner.hasWorseLink(this, peer)) {
            phase = phase.transitionTo(new Phase.Probation(peer), this);
            // The remote peer may be on probation too, and then sends only the reply.
            send(Message.Ping.request(nowMs()));
        } else {
            open(peer);
        }
    }

    /**
     * Returns whether the message proves that the remote peer has admitted the link. A PING request does not: the peer
     * may send one while our HELLO is still arriving, and then reject the link.
     */
    private static boolean showsAdmission(Message message) {
        return message instanceof Message.Ping ping ? ping.isReply() : !(message instanceof Message.Fault);
    }

    /** The worse links end first, so that this session resumes their transfers. */
    private void endProbation() {
        if (phase instanceof Phase.Probation(RemotePeer admitted)) {
            owner.replaceWorseLinks(this, admitted);
            open(admitted);
        }
    }

    private void open(RemotePeer peer) {
        SessionKey key = handshake.sessionKey();
        bases.enable(nowMs());
        if (peer.publishesSets()) {
            owner.endSetFollowers();
        }
        SetsPublisher publisher = rights.publisher();
        Directions directions = new Directions(
                new Sender(host, this, peer, key, out, publisher),
                new Receiver(host, owner.receivers(), this, peer, key, handshake.remoteHead(), in),
                host.progress(peer));
        phase = phase.transitionTo(new Phase.Open(directions), this);

        if (publisher != null) {
            publisher.start();
        }
        receiver().start();
        if (owner.isInBackground()) {
            keepalive.announcePowerProfile();
        }
        sideChannels.open(this, peer);
        invalidateStatus();
        host.refreshStatus();
    }

    @Override
    public void renewed(byte[] credential) {
        event(() -> {
            if (isOpen()) {
                send(new Message.Renew(credential));
            } else {
                rights.restartWithNewLogin();
            }
        });
    }

    /** Called when this device has a further permit, of its own or of another signer. */
    public void onPermitAdded() {
        eventIfOpen(() -> sender().onPermitAdded());
    }

    private void onPing(Message.Ping ping) {
        if (!ping.isReply()) {
            send(ping.reply());
        } else if (pacer.onResponse(ping.payload())) {
            sender().wake();
            wakeSideChannels();
        }
    }

    @Override
    public void wakeSideChannels() {
        // Queued behind the sender's step, so that documents take the capacity before attachments do.
        host.env().timers().after(0, () -> eventIfOpen(sideChannels::drained));
    }

    /**
     * Side channels wait until the sender has started. Otherwise they would fill the first window of each session, and
     * all of a short session.
     */
    int sideChannelAllowance() {
        return isOpen() && sender().isStreaming() && areRightsCurrent() ? bulkAllowance() : 0;
    }

    private void onFault(Message.Fault received) {
        FaultCode code = received.code();
        boolean isDenied = code == FaultCode.DENIED || code == FaultCode.AUTH;
        long retryAfterMs = Math.max(received.retryAfterMs(), isDenied ? DENIED_RETRY_MS : 0);
        String reason = "the remote peer ended the session: " + code.label() + ": " + received.text();
        reportError(code, received.text(), true);
        end(reason, new Message.Fault(code, received.text(), retryAfterMs));
        if (code == FaultCode.AUTH) {
            link.credentialRefused();
        } else if (code == FaultCode.RIGHTS) {
            link.credentialOutdated();
        }
        closeLink(reason);
    }

    // ---- permissions by membership

    @Override
    public void submitIfPermitted(Writer writer, Decision decision, Consumer<Decided> done) {
        rights.submit(writer, decision, done);
    }

    /** Returns whether a direction has yet to transfer what was waiting when the session began. */
    boolean isCatchingUp() {
        return !isOpen() || sender().isCatchingUp() || receiver().isCatchingUp();
    }

    @Override
    public boolean areRightsCurrent() {
        return rights.areCurrent();
    }

    @Override
    public void whenRightsAreCurrent(Runnable body) {
        rights.whenCurrent(() -> event(body));
    }

    @Override
    public void onCredentialOutdated() {
        link.credentialOutdated();
    }

    @Override
    public Membership.Lookup memberships() {
        return owner.memberships();
    }

    @Override
    public void refreshCredential() {
        link.refreshCredential();
    }

    /** Returns whether this peer follows the sets of its own login in this session. */
    public boolean followsOwnSets() {
        return isOpen() && rights.requireRemote().publishesSets();
    }

    /** Called when this peer's own sets or its credential have changed, unless that restarts the session. */
    public void onOwnRightsChanged(Permissions before) {
        eventIfOpen(() -> {
            sender().onOwnRightsChanged(before);
            receiver().onOwnRightsChanged(before);
            sideChannels.onRightsChanged();
        });
    }

    void onRemoteRightsChanged() {
        if (isOpen()) {
            sender().wake();
            sideChannels.onRightsChanged();
            host.refreshStatus();
        }
    }

    /** The cause may quote a document, so only the log names it. */
    void onSetsFailed(Throwable cause) {
        log.warn("Remote peer {} cannot be served: {}", name(), cause.getMessage());
        fail(FaultCode.BUSY, Membership.UNAVAILABLE, SETS_RETRY_MS);
    }

    // ---- calls from one direction to the other

    @Override
    public void enqueueRepairs(List<Message.NeededDocument> behind) {
        sender().enqueueRepairs(behind);
    }

    @Override
    public @Nullable List<SubscriptionQuery> remoteQueries() {
        return sender().isResumed() ? sender().queries() : null;
    }

    @Override
    public void enqueueSurplus(List<DocumentKey> documents) {
        sender().enqueueSurplus(documents);
    }

    @Override
    public void reportEvicted(List<DocumentKey> documents) {
        receiver().reportEvicted(documents);
    }

    @Override
    public boolean mayResumeWithoutToken(Published snapshot) {
        return receiver().mayResumeWithoutToken(snapshot);
    }

    @Override
    public boolean hasResumedDespiteEvictions() {
        return sender().hasResumedDespiteEvictions();
    }

    // ---- outgoing messages

    @Override
    public void send(Message message) {
        if (!isEnded() && !phase.maySend(message)) {
            throw new AssertionError(
                    "this phase must not send " + message.getClass().getSimpleName() + ": " + this);
        }
        Message passed = isEnded() ? null : owner.interceptor().outbound(this, message);
        if (passed == null) {
            return;
        }
        out.add(passed);
        if (!(passed instanceof Message.Ping)) {
            keepalive.onSent();
        }
        if (passed instanceof Message.Hello) {
            return; // the introduction and the link's terms follow in the same frame
        }
        if (SyncThreshold.FRAME_FLUSH_BYTES.isReachedBy(out.size())
                || out.size() >= profile().frameBytes()) {
            flush();
        }
    }

    /**
     * A probe ends its frame. Otherwise its response would wait for the data behind it, and the link would idle
     * meanwhile.
     */
    private void sendProbe(Message probe) {
        send(probe);
        flush();
    }

    private void flush() {
        if (out.size() > 0 && !isEnded()) {
            keepalive.onFrameSent();
            link.send(out.take(), mayCompress());
        }
    }

    private boolean mayCompress() {
        return wasOpened()
                && host.config().compresses()
                && rights.requireRemote().supportsLz4();
    }

    @Override
    public LinkProfile profile() {
        return link.profile();
    }

    @Override
    public boolean isCrowded() {
        return owner.isCrowded();
    }

    @Override
    public int bulkAllowance() {
        return Math.min(pacer.allowance(), profile().frameBytes());
    }

    @Override
    public int liveAllowance() {
        return Math.min(pacer.liveAllowance(), profile().frameBytes());
    }

    @Override
    public void onBulkSent(int bytes) {
        pacer.onSent(bytes);
    }

    @Override
    public void afterRoundTrip(Runnable task) {
        pacer.probe(task);
    }

    @Override
    public long queuedBytes() {
        if (link.queuedBytes() == 0) {
            return 0;
        }
        awaitsDrain = true;
        return link.queuedBytes(); // again, since the link may have emptied before it could see the flag
    }

    /** Sends a frame of a side channel. The channels are woken when their frames have left. */
    void sendOnSideChannel(byte[] frame) {
        if (!isEnded()) {
            if (!isOpen()) {
                throw new AssertionError("a side channel sends before the remote peer is admitted: " + this);
            }
            awaitsDrain = true;
            keepalive.onSent();
            link.send(frame, false);
        }
    }

    // ---- the tick

    /**
     * Runs every few seconds, or on the background tick: checks the link, frees an idle session's dictionaries, and
     * lets both directions start work that is due.
     */
    void tick() {
        if (handshake.isSkewCorrected()) {
            fail(FaultCode.STOPPING, "the session restarts with a corrected clock");
            return;
        }
        boolean isOpen = isOpen();
        Keepalive.Verdict verdict = keepalive.check(!(phase instanceof Phase.Handshaking));
        if (isOpen && out.hasDictionaries() && out.size() == 0 && sender().isQuiet()) {
            out.resetDictionaries();
        }
        if (isOpen) {
            bases.tick(nowMs());
        }
        switch (verdict) {
            case Keepalive.HandshakeTimeout(String cause) -> {
                failing(new ConnectionFailure(kindOfHandshakeTimeout(), cause));
                fail(FaultCode.BUSY, cause);
            }
            case Keepalive.Dead(String cause) -> {
                owner.onLinkBroken(this, cause);
                disconnect(cause);
            }
            case Keepalive.Alive(boolean needsPing, long nextCheckMs) -> {
                keepalive.scheduleNextCheck(nextCheckMs);
                boolean hasSentCut = isOpen && sender().onTick();
                if (needsPing && !hasSentCut) {
                    send(Message.Ping.request(nowMs()));
                }
                if (isOpen && receiver().mustReconcileAgain() && sender().hasDeliveredResumedLanes()) {
                    fail(FaultCode.BUSY, "reconnecting to compare: a resumed transfer may have held evicted documents");
                } else if (isOpen) {
                    receiver().onTick();
                    owner.rightsInquiry().onTick(rights.requireRemote());
                }
            }
        }
    }

    private long nowMs() {
        return host.env().clock().monotonicMs();
    }

    // ---- ending

    @Override
    public void fail(FaultCode code, String text) {
        fail(code, text, 0);
    }

    @Override
    public void fail(FaultCode code, String text, long retryAfterMs) {
        if (isEnded()) {
            return;
        }
        reportError(code, text, false);
        Message.Fault fault = new Message.Fault(code, text, retryAfterMs);
        String reason = code.label() + ": " + text;
        end(reason, fault);
        out.add(fault);
        link.send(out.take(), mayCompress());
        closeLink(reason);
    }

    private void reportError(FaultCode code, String text, boolean isFromRemote) {
        if (!code.isRoutine()) {
            failing(new ConnectionFailure(code.failureKind(), text));
        }
        owner.onError(this, code, text, isFromRemote);
    }

    /**
     * Records the first cause of the session's end. A wrong clock makes valid certificates look expired or not yet
     * valid, so such a rejection is reported as a wrong clock.
     */
    @Override
    public void failing(ConnectionFailure cause) {
        if (failure == null && !isEnded()) {
            boolean mayBeClock = cause.kind() == Kind.LOGIN_EXPIRED || cause.kind() == Kind.LOGIN_REJECTED;
            failure = mayBeClock && StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.isExceededBy(Math.abs(remoteClockAheadMs()))
                    ? new ConnectionFailure(Kind.WRONG_CLOCK, cause.text())
                    : cause;
        }
    }

    /** Ends the session and closes the link, without sending an ERROR. */
    public void disconnect(String reason) {
        if (!isEnded()) {
            end(reason, null);
            closeLink(reason);
        }
    }

    private void closeLink(String reason) {
        release();
        link.close(reason);
    }

    @Override
    public void closed(String reason) {
        if (phase instanceof Phase.Closed) {
            return;
        }
        if (!isEnded()) {
            owner.onLinkBroken(this, reason);
            end(reason, null);
        }
        release(); // perhaps again, since the event that ended the session has continued afterwards
        phase = phase.transitionTo(new Phase.Closed(phase.directions(), phase.fault()), this);
        owner.onClosed(this, reason);
    }

    /** The caller must {@link #release} the session afterwards. */
    private void end(String reason, Message.@Nullable Fault fault) {
        phase = phase.transitionTo(new Phase.Ended(phase.directions(), fault), this);
        invalidateStatus();
        log.debug("The session with {} has ended: {}", name(), reason);
        if (wasEstablished()) {
            progress().setWasCaughtUp(sender().hasDeliveredAll());
        }
    }

    /** Frees the resources of an ended session. Idempotent. */
    private void release() {
        if (!isEnded()) {
            throw new AssertionError("a running session is released: " + this);
        }
        keepalive.cancelTick();
        if (wasOpened()) {
            sender().close();
            receiver().close();
            bases.close();
        }
        rights.close();
        sideChannels.close();
    }

    /**
     * Plain TCP stays on one machine, so a port that accepts it and sends no HELLO is not blocked: it belongs to
     * another program.
     */
    private Kind kindOfHandshakeTimeout() {
        if (remote() != null) {
            return Kind.OTHER;
        }
        return link.isDialler() && link.transport().equals("tcp") ? Kind.NOT_A_PEER : Kind.NO_RESPONSE;
    }

    // ---- state

    public boolean isOpen() {
        return phase instanceof Phase.Open;
    }

    /**
     * Returns whether neither direction would react to a commit that does not {@linkplain Sender#isConcernedBy concern}
     * the sender.
     */
    public boolean maySkipCommits() {
        return isOpen() && sender().maySkipCommits() && !receiver().awaitsOtherSenders();
    }

    @Override
    public boolean isEnded() {
        return phase instanceof Phase.Ended || phase instanceof Phase.Closed;
    }

    /** Returns whether we have admitted the remote peer, so that the directions exist. Stays true after the end. */
    public boolean wasOpened() {
        return phase.directions() != null;
    }

    /**
     * Returns whether the remote peer has admitted us too, which it shows by sending RESUME. Stays true after the end.
     */
    public boolean wasEstablished() {
        return wasOpened() && sender().isResumed();
    }

    /** Requires {@link #wasOpened}. */
    public Sender sender() {
        return directions().sender();
    }

    /** Requires {@link #wasOpened}. */
    public Receiver receiver() {
        return directions().receiver();
    }

    /** Requires {@link #wasOpened}. */
    public PeerProgress progress() {
        return directions().progress();
    }

    private Directions directions() {
        Directions directions = phase.directions();
        if (directions == null) {
            throw new AssertionError("the session was never open: " + this);
        }
        return directions;
    }

    /** Returns null before the remote peer's HELLO. */
    public @Nullable RemotePeer remote() {
        return rights.remote();
    }

    public boolean isWith(PeerKey peer) {
        RemotePeer remote = remote();
        return remote != null && remote.peerKey().equals(peer);
    }

    /** Returns why the dialer has dialed. At the other end, the origin is CONFIGURED until the HELLO arrives. */
    public LinkTerms.Origin origin() {
        return link.isDialler() ? terms.origin() : remoteTerms.origin();
    }

    public LinkTerms remoteTerms() {
        return remoteTerms;
    }

    public Link link() {
        return link;
    }

    /** Returns the nonce of our HELLO. */
    public byte[] nonce() {
        return handshake.nonce();
    }

    /** Returns the code of the ERROR that either side has sent; null if there was none. */
    public @Nullable FaultCode error() {
        Message.Fault fault = phase.fault();
        return fault == null ? null : fault.code();
    }

    /** Returns why the session has ended; null if it runs, if its end was routine, or if the link just closed. */
    public @Nullable ConnectionFailure failure() {
        return failure;
    }

    /** Returns how far the remote peer's clock is ahead of ours; 0 before its HELLO. */
    public long remoteClockAheadMs() {
        return handshake.remoteClockAheadMs();
    }

    /** Returns the least delay before reconnecting that the ERROR implies; 0 for none. */
    public long retryAfterMs() {
        Message.Fault fault = phase.fault();
        return fault == null ? 0 : fault.retryAfterMs();
    }

    /** Returns the remote peer's key, once it is known, and its address. For the log. */
    public String name() {
        RemotePeer remote = remote();
        return (remote == null ? "" : remote.peerKey() + " at ") + link.remoteAddress();
    }

    /** Returns the phase, the remote peer's progress and the state of both directions, in one line. */
    @Override
    public String toString() {
        return !wasOpened()
                ? phase.name() + " " + name()
                : phase.name() + " " + link.remoteAddress() + " | " + progress() + " | " + sender() + " | "
                        + receiver();
    }
}
