package io.ibid.core.sync.session;

import io.ibid.core.env.Link;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.receive.Receiver;
import io.ibid.core.sync.send.Sender;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One link to one partner: the greeting, the frames, the heartbeat of the link, and two independent directions. A state machine: frames,
 * timers and commits go in, frames come out; loop only.
 *
 * <p>A partner that breaks the protocol gets an ERROR that names what it did, and the link is closed; no other session notices.
 */
public final class Session implements Link.Handler, SessionContext {
    private static final Logger log = Logs.of(Session.class);

    private static final long DENIED_RETRY_MS = 1_000;

    private final SessionHost host;
    private final Link link;
    private final FrameWriter out;
    private final FrameReader in;
    private final Handshake greeting;
    private final Keepalive linkWatch;
    private final ChannelMultiplexer sideTalk;
    private final String dialled;

    private @Nullable RemotePeer partner;
    private @Nullable Directions directions;
    private boolean compresses;
    private boolean ended;
    private @Nullable FaultCode error;
    private long retryAfterMs;
    private boolean closed;
    private Timers.@Nullable Timer watch;

    /**
     * Greets the partner.
     *
     * @param dialled the address that was dialled; empty when the partner dialled
     */
    public Session(SessionHost host, Link link, String dialled) {
        this.host = host;
        this.link = link;
        this.dialled = dialled;
        this.sideTalk = new ChannelMultiplexer(host);
        this.in = new FrameReader(host.ablation());
        this.greeting = new Handshake(host, link);
        this.out = new FrameWriter(greeting.hlc());
        this.linkWatch = new Keepalive(now());
        event(() -> {
            send(greeting.hello());
            host.sideChannels().forEach(channel -> out.introduce(channel.introduction()));
            watch();
        });
    }

    // ---- events

    /** Runs what an event causes, sends what came of it, and ends the session when the partner was found to break the protocol. */
    @Override
    public void event(Runnable body) {
        if (ended) {
            return;
        }
        try {
            body.run();
            flush();
        } catch (ProtocolException e) {
            fail(e.fault(), String.valueOf(e.getMessage()));
            if (e.fault().isViolation()) {
                host.violated(this, String.valueOf(e.getMessage()));
            }
        } catch (IbidException e) {
            host.unreadable(this, e);
        }
    }

    @Override
    public void received(byte[] frame) {
        event(() -> {
            linkWatch.received(now());
            if (ChannelMultiplexer.isAside(frame)) {
                sideTalk.received(frame);
                return;
            }
            in.open(frame);
            for (Message message = in.next(); message != null && !ended; message = in.next()) {
                Message passed = host.interceptor().inbound(this, message);
                if (passed != null) {
                    on(passed);
                }
            }
        });
    }

    @Override
    public void drained() {
        event(() -> {
            if (directions != null) {
                directions.supply().drained();
            }
            sideTalk.drained();
        });
    }

    @Override
    public void closed(String reason) {
        if (closed) {
            return;
        }
        closed = true;
        if (!ended) {
            host.broken(this, reason);
        }
        end();
        host.ended(this, reason);
    }

    /** A commit was published. */
    public void onCommit(Commit commit) {
        event(() -> {
            if (directions != null) {
                directions.onCommit(commit);
            }
        });
    }

    /** What this side lets through has changed. */
    public void filterChanged() {
        event(() -> {
            if (directions != null) {
                directions.supply().filterChanged();
            }
        });
    }

    /** A download that was shown early has ended, and nobody has to wait for it any more. */
    public void previewEnded() {
        if (directions != null) {
            directions.supply().wake();
        }
    }

    /** The set of subscriptions has changed. */
    public void wantedChanged() {
        event(() -> {
            if (directions != null) {
                directions.receive().wantedChanged();
            }
        });
    }

    // ---- messages

    private void on(Message message) {
        log.trace("{} says {}", link.remoteAddress(), message);
        if (message instanceof Message.Hello hello) {
            greet(hello);
            return;
        }
        if (message instanceof Message.Ping ping) {
            if (!ping.isAnswer()) {
                send(new Message.Ping(true, ping.echo()));
            }
            return;
        }
        if (message instanceof Message.Fault fault) {
            error = fault.code();
            if (fault.code() == FaultCode.AUTH) {
                link.credentialRefused();
            }
            retryAfterMs = fault.code() == FaultCode.DENIED || fault.code() == FaultCode.AUTH
                    ? Math.max(DENIED_RETRY_MS, fault.retryAfterMs())
                    : fault.retryAfterMs();
            host.failed(this, fault.code(), fault.text(), true);
            end("the partner ended the session: " + fault.code().name().toLowerCase(Locale.ROOT) + ": " + fault.text());
            return;
        }
        if (directions == null) {
            throw new ProtocolException(message.label() + " before HELLO");
        }
        if (message instanceof Message.Subs) {
            linkWatch.handshakeAdvanced(now());
        }
        directions.on(message);
    }

    private void greet(Message.Hello hello) {
        RemotePeer greeted = greeting.partner(hello);
        partner = greeted;
        host.greeted(this, hello.nonce());
        if (ended) {
            return;
        }
        greeting.compareClocks(hello, greeted);
        compresses = greeting.compresses(hello);
        SessionKey key = greeting.key(hello, link.isDialler());
        Directions both =
                new Directions(new Sender(host, this, greeted, key, out), new Receiver(host, this, greeted, key));
        directions = both;
        both.receive().start();
        sideTalk.begin(this, greeted);
        host.changed();
    }

    @Override
    public void owe(List<Message.Wanted> behind) {
        if (directions != null) {
            directions.supply().owe(behind);
        }
    }

    @Override
    public void offer(List<DocumentKey> documents) {
        if (directions != null) {
            directions.supply().offer(documents);
        }
    }

    @Override
    public void reportEvicted(List<DocumentKey> documents) {
        if (directions != null) {
            directions.receive().reportEvicted(documents);
        }
    }

    @Override
    public void send(Message message) {
        Message passed = ended ? null : host.interceptor().outbound(this, message);
        if (passed == null) {
            return;
        }
        out.add(passed);
        if (SyncThreshold.FRAME_FLUSH_BYTES.isReachedBy(out.size())) {
            flush();
        }
    }

    private void flush() {
        if (out.size() > 0 && !ended) {
            linkWatch.sent(now());
            link.send(out.take(), compresses);
        }
    }

    @Override
    public int chunkBytesMax() {
        return host.config().chunkBytes();
    }

    @Override
    public long queuedBytes() {
        return link.queuedBytes();
    }

    // ---- the link's own heartbeat

    /** Looks at the link: says what is to be done, and when to look again. */
    private void watch() {
        Sender supplying = supply();
        Keepalive.Verdict verdict = linkWatch.look(now(), partner != null, supplying != null && supplying.isResumed());
        if (!out.isForgotten() && out.size() == 0 && supplying != null && supplying.isQuiet()) {
            out.forget();
        }
        switch (verdict) {
            case Keepalive.Verdict.Overdue overdue -> fail(FaultCode.BUSY, overdue.what());
            case Keepalive.Verdict.Dead dead -> {
                host.broken(this, dead.what());
                end(dead.what());
            }
            case Keepalive.Verdict.Fine fine -> {
                if (fine.asks()) {
                    send(new Message.Ping(false, now()));
                }
                watch = host.env().timers().after(fine.againMs(), () -> event(this::watch));
                if (directions != null) {
                    directions.receive().look();
                }
            }
        }
    }

    // ---- the end

    @Override
    public void fail(FaultCode code, String text) {
        fail(code, text, 0);
    }

    @Override
    public void fail(FaultCode code, String text, long retryAfterMs) {
        if (ended) {
            return;
        }
        host.failed(this, code, text, false);
        error = code;
        this.retryAfterMs = retryAfterMs;
        out.add(new Message.Fault(code, text, retryAfterMs));
        flush();
        end(code.name().toLowerCase(Locale.ROOT) + ": " + text);
    }

    /** Ends the session without a word. */
    public void end(String reason) {
        if (!ended) {
            end();
            link.close(reason);
        }
    }

    private void end() {
        ended = true;
        if (watch != null) {
            watch.cancel();
        }
        if (directions != null) {
            directions.close();
        }
        sideTalk.close();
    }

    @Override
    public boolean isEnded() {
        return ended;
    }

    // ---- for the engine

    public Link link() {
        return link;
    }

    public byte[] nonce() {
        return greeting.nonce();
    }

    /** What one side has ended it with; null when neither has. */
    public @Nullable FaultCode error() {
        return error;
    }

    /** How long the partner asked us to stay away. */
    public long retryAfterMs() {
        return retryAfterMs;
    }

    /** The address that was dialled; empty when the partner dialled. */
    public String dialled() {
        return dialled;
    }

    @Nullable
    public RemotePeer partner() {
        return partner;
    }

    /** The partner, once both sides have said HELLO. */
    public RemotePeer greeted() {
        return Objects.requireNonNull(partner, "a session without a partner");
    }

    /** The partner as far as it is known, for the log. */
    @Override
    public String toString() {
        return (partner == null ? "" : partner.peerKey() + " at ") + link.remoteAddress();
    }

    /** The partner has what it may have up to this commit, or will be asked about it when it resumes. */
    public long deliveredUpTo() {
        return directions == null ? Long.MAX_VALUE : directions.supply().deliveredUpTo();
    }

    @Nullable
    public Sender supply() {
        return directions == null ? null : directions.supply();
    }

    @Nullable
    public Receiver receive() {
        return directions == null ? null : directions.receive();
    }

    /** Both sides have said HELLO and neither has ended the session. */
    public boolean isConnected() {
        return directions != null && !ended;
    }

    /** Whether the remote peer has accepted the handshake, which it shows by sending RESUME. Stays true after the end. */
    public boolean wasEstablished() {
        return directions != null && directions.supply().isResumed();
    }

    private long now() {
        return host.env().clock().monotonicMs();
    }
}
