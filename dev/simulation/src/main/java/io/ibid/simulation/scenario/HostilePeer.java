package io.ibid.simulation.scenario;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.oracle.Violation;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A hostile peer: it completes the handshake, and then sends what no honest peer would. One thread. */
final class HostilePeer implements SimulatedNetwork.Port, Links.Dialler, Link.Handler {
    /** The number of the absent peer whose address the hostile peer uses. */
    static final int NUMBER = 2;

    private static final long CLOCK = 1L << 56;
    private static final int CHUNK = 8;
    private static final int ENTRY_BYTES_MAX = 16 << 20;
    private static final int DECLARED_BYTES = 100 << 20;

    private final SimulatedNetwork network;
    private final int number;
    private final FrameWriter out = new FrameWriter(CLOCK);
    private final FrameReader in = new FrameReader();
    private @Nullable Link link;
    private boolean isOpen;
    private boolean isCut;
    private @Nullable FaultCode fault;
    private long credit = 64 << 10;
    private long pieces;
    private long tokenCommit;
    private boolean isTokenRefused;

    HostilePeer(SimulatedNetwork network, int number) {
        this.network = network;
        this.number = number;
    }

    /** Sends an endless document. The receiver must disconnect once it exceeds the largest allowed document. */
    static void endlessDocument(ScenarioDriver driver) {
        driver.start(0, 1);
        HostilePeer hostile = driver.hostilePeer(NUMBER);
        hostile.dial(0);
        driver.await(() -> hostile.isOpen);
        byte[] piece = new byte[32 << 10];
        long sent = 0;
        for (int i = 0; i < 2_000 && sent < 2L * ENTRY_BYTES_MAX && !hostile.isCut; i++) {
            if (hostile.credit - sent >= piece.length) {
                ByteWriter bytes = new ByteWriter(piece.length);
                if (sent == 0) {
                    bytes.varint(DECLARED_BYTES);
                }
                bytes.bytes(piece);
                byte[] next = Arrays.copyOf(bytes.toByteArray(), piece.length);
                hostile.frame(new ByteWriter(piece.length + 16)
                        .u8(0)
                        .u8(0x10)
                        .u8(CHUNK)
                        .u8(0)
                        .blob(next));
                sent += piece.length;
            }
            driver.run(1);
        }
        if (!hostile.isCut) {
            throw new Violation(
                    "I11", "peer 0 has accepted " + sent + " bytes of one document, and is still connected");
        }
    }

    /**
     * Sends a cell whose event is missing from the document's version vector. The receiver must reject such a document.
     */
    static void unknownEvent(ScenarioDriver driver) {
        driver.start(0, 1);
        HostilePeer hostile = driver.hostilePeer(NUMBER);
        hostile.dial(0);
        driver.await(() -> hostile.isOpen);
        Delta known = document(CLOCK + 1, 1);
        hostile.sendDocument(new Delta(
                known.vv(),
                VersionVector.EMPTY,
                known.epochs(),
                document(CLOCK + 2, 2).slots(),
                false,
                VersionVector.EMPTY,
                null));
        driver.await(() -> hostile.isCut);
        if (hostile.fault != FaultCode.PROTOCOL) {
            throw new Violation(
                    "I12", "peer 0 has not rejected an invalid document with PROTOCOL, but with " + hostile.fault);
        }
    }

    /** Sends a resume token of another store. The receiver must reject it. */
    static void foreignToken(ScenarioDriver driver) {
        driver.start(0, 1);
        driver.put(0, "x");
        HostilePeer hostile = driver.hostilePeer(NUMBER);
        hostile.tokenCommit = 1;
        hostile.dial(0);
        driver.await(() -> hostile.isTokenRefused);
        if (!hostile.isTokenRefused) {
            throw new Violation("I12", "peer 0 has accepted the resume token of another store");
        }
    }

    private static Delta document(long hlc, long value) {
        byte[] actor = new byte[Actor.LENGTH];
        actor[0] = 1;
        Edit edit = new Document().edit(new Dot(hlc, Actor.of(actor)));
        edit.insert(false);
        edit.set(Path.of("v"), Value.of(value));
        return edit.delta();
    }

    private void dial(int victim) {
        network.links(SimulatedPeer.ADDRESS + number, this).dial(SimulatedPeer.ADDRESS + victim, this);
    }

    /** Sends one document as a unit. */
    private void sendDocument(Delta delta) {
        int length = out.lane(0).append(ScenarioDriver.key("lie"), delta);
        pieces++;
        send(
                new Message.Chunk(0, pieces, 1, Message.NO_TAGS, length, List.of()),
                new Message.Cut(1, 7, 0, pieces, 0, 1, 0, Message.NO_TAGS));
    }

    private void send(Message... messages) {
        for (Message message : messages) {
            out.add(message);
        }
        frame(new ByteWriter(64).bytes(out.take()));
    }

    private void frame(ByteWriter bytes) {
        if (link != null) {
            link.send(bytes.toByteArray(), false);
        }
    }

    @Override
    public Link.Handler connected(Link connected) {
        link = connected;
        byte[] key = new byte[PeerKey.LENGTH];
        key[0] = 3;
        send(
                new Message.Hello(
                        Message.Hello.PROTOCOL,
                        SimulatedPeer.DATABASE,
                        key,
                        new StoreId(7, 7),
                        false,
                        1,
                        CLOCK,
                        new byte[Message.Hello.NONCE_BYTES],
                        Message.Hello.MANDATORY,
                        1 << 20,
                        0,
                        new byte[0]),
                new Message.Subs(1, List.of(), List.of()),
                new Message.Resume(new StoreId(7, 7), tokenCommit, 0, List.of(), Message.NO_TAGS, List.of()));
        return this;
    }

    @Override
    public void received(byte[] frame) {
        if (frame[0] != 0) {
            return;
        }
        in.open(frame);
        for (Message message = in.next(); message != null; message = in.next()) {
            if (message instanceof Message.Subs subs) {
                send(new Message.ResumeOk(subs.revision(), 0, List.of(), List.of(), 0, 0, 0));
                isOpen = true;
            } else if (message instanceof Message.Reset reset) {
                isTokenRefused = reset.reason() == Message.Reset.Reason.STORE;
            } else if (message instanceof Message.Credit more) {
                credit = more.total();
            } else if (message instanceof Message.Fault ended) {
                fault = ended.code();
                isCut = true;
            }
        }
    }

    @Override
    public void drained() {}

    @Override
    public void closed(String reason) {
        isCut = true;
        link = null;
    }

    @Override
    public void failed(ConnectionFailure failure) {
        isCut = true;
    }

    @Override
    public boolean isUp() {
        return true;
    }

    @Override
    public Link.Handler accepted(Link accepted) {
        throw new AssertionError("a peer has dialled the hostile peer");
    }
}
