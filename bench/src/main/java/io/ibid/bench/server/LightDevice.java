package io.ibid.bench.server;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.HeldStep;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A device without a database. It speaks the sync protocol as a device does that has one subscription and nothing to upload, and drops
 * the documents that it receives. Used by one thread at a time, except for {@link #close}.
 */
final class LightDevice implements Closeable {
    /** Selects one order. The arguments differ for each device, so the server cannot share the compiled query. */
    private static final String QUERY = "SELECT * FROM orders WHERE store = :store OR courier = :device";

    private static final long QUERY_ID = 1;
    private static final long HEAD_COMMIT = 1;
    private static final int BACKFILL_LANE = 1;
    private static final long CAPABILITIES = Message.Hello.LANES
            | Message.Hello.LAZY
            | Message.Hello.REFUSALS
            | Message.Hello.LARGE_VECTORS
            | Message.Hello.LOGINS;

    private final DeviceLogin login;
    private final int store;
    private final StoreId storeId = new StoreId(
            ThreadLocalRandom.current().nextLong(), ThreadLocalRandom.current().nextLong());

    /** Stands for the resume token; null before the first sync. */
    private Message.@Nullable Cut lastCut;

    private volatile @Nullable Connection connection;

    LightDevice(DeviceLogin login, int store) {
        this.login = login;
        this.store = store;
    }

    /** Dials, and returns when the device has received exactly one document and each side has acknowledged the other's backfill. */
    void sync(ServerProcess server) throws IOException {
        close();
        Connection opened = new Connection(new WebSocket(server.sockets(), server.port(), "/_ditto"));
        connection = opened;
        opened.sync();
    }

    /** Answers keepalives and CUTs, and reports each document when its CUT has arrived. Ends only by throwing. */
    void listen(Runnable onDocument) throws IOException {
        Connection open = Objects.requireNonNull(connection);
        while (true) {
            for (int documents = open.handleFrame(); documents > 0; documents--) {
                onDocument.run();
            }
        }
    }

    @Override
    public void close() throws IOException {
        Connection open = connection;
        if (open != null) {
            open.socket.close();
        }
    }

    private final class Connection {
        private final WebSocket socket;
        private final long hlc = HybridClock.at(System.currentTimeMillis());
        private final FrameReader in = new FrameReader();
        private final FrameWriter out = new FrameWriter(hlc);

        private long serverRevision;
        private int stagedDocuments;

        /** Whether the server has acknowledged this device's empty store, in this session or in its resume token. */
        private boolean isAcknowledged;

        Connection(WebSocket socket) {
            this.socket = socket;
        }

        void sync() throws IOException {
            out.add(hello());
            socket.send(out.take());
            int documents = 0;
            while (documents == 0 || !isAcknowledged) {
                documents += handleFrame();
            }
            if (documents != 1) {
                throw new BenchmarkFailure("the subscription brought " + documents + " documents instead of 1");
            }
        }

        private Message.Hello hello() {

            byte[] nonce = new byte[Message.Hello.NONCE_BYTES];
            ThreadLocalRandom.current().nextBytes(nonce);
            return new Message.Hello(
                    Message.Hello.PROTOCOL,
                    BenchServer.DATABASE,
                    login.key().bytes(),
                    storeId,
                    false,
                    HEAD_COMMIT,
                    hlc,
                    nonce,
                    CAPABILITIES,
                    SyncThreshold.FRAME_BYTES.intValue(),
                    0,
                    login.jwt().getBytes(StandardCharsets.US_ASCII));
        }

        /** Returns how many documents a CUT in the frame has closed. */
        private int handleFrame() throws IOException {
            byte[] frame = socket.receive();
            if (frame[0] == ChannelId.REVOCATIONS.number()) {
                socket.send(frame); // the digest of the revocations, of which neither side has any
                return 0;
            }
            int closed = 0;
            in.open(frame);
            for (Message message = in.next(); message != null; message = in.next()) {
                handle(message);
                if (message instanceof Message.Cut) {
                    closed += stagedDocuments;
                    stagedDocuments = 0;
                }
            }
            if (out.size() > 0) {
                socket.send(out.take());
            }
            return closed;
        }

        private void handle(Message message) throws IOException {
            switch (message) {
                case Message.Hello hello -> subscribe(hello.storeId());
                case Message.Ping ping -> out.add(new Message.Ping(true, ping.payload()));

                // From the server to the device.
                case Message.ResumeOk ok ->
                    ok.queries().forEach(id -> out.add(new Message.Recon(id, new ReconStep.Open(Fingerprint.EMPTY))));
                case Message.Chunk chunk -> stagedDocuments += chunk.entries().size();
                case Message.Held held ->
                    out.add(new Message.Held(held.collection(), new HeldStep.Filter(HashFilter.of(new long[0], 0))));
                case Message.Cut cut -> {
                    out.add(new Message.Ack(cut.commit()));
                    lastCut = cut;
                }

                // From the device to the server.
                case Message.Subs subs -> serverRevision = subs.revision();
                case Message.Resume resume -> {
                    openLane(0, List.of());
                    isAcknowledged = resume.commit() == HEAD_COMMIT;
                    if (!isAcknowledged) {
                        openLane(BACKFILL_LANE, List.of(Message.Query.EVERYTHING));
                    }
                }
                case Message.Recon(long query, ReconStep.Open open) -> {
                    if (open.fingerprint().count() > 0) {
                        out.add(new Message.Recon(query, new ReconStep.Declined()));
                    }
                    out.add(new Message.Cut(HEAD_COMMIT, 0, BACKFILL_LANE, 0, 0, serverRevision, 0, Message.NO_TAGS));
                }
                case Message.Ack ack -> isAcknowledged = true;

                default -> throw new IOException("unexpected message from the server: " + message);
            }
        }

        private void subscribe(StoreId serverStore) {
            Value.Struct arguments = Value.Struct.builder()
                    .put("store", Value.of(store))
                    .put("device", Value.of(login.key().toString()))
                    .build();
            SubscriptionQuery query = SubscriptionQuery.prepare(QUERY, StatementOptions.FLEXIBLE, arguments);
            Message.Query added =
                    new Message.Query(QUERY_ID, query.canonicalText(), query.arguments(), Message.Position.NONE);
            out.add(new Message.Subs(1, List.of(added), List.of()));
            out.add(
                    lastCut == null
                            ? new Message.Resume(serverStore, 0, 0, List.of(), Message.NO_TAGS, List.of())
                            : new Message.Resume(
                                    serverStore,
                                    lastCut.commit(),
                                    lastCut.chain(),
                                    List.of(QUERY_ID),
                                    Message.NO_TAGS,
                                    List.of()));
        }

        private void openLane(int lane, List<Long> queries) {
            out.add(new Message.ResumeOk(serverRevision, lane, queries, List.of(), 0, 0, 0));
        }
    }
}
