package io.ibid.bench.server;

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
import java.util.concurrent.ThreadLocalRandom;

/**
 * A device without a database. It speaks the sync protocol as a new device does that has one subscription and nothing to upload, and drops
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

    private final WebSocket socket;
    private final DeviceLogin login;
    private final int store;
    private final long hlc = HybridClock.at(System.currentTimeMillis());
    private final FrameReader in = new FrameReader();
    private final FrameWriter out = new FrameWriter(hlc);

    private long serverRevision;
    private int receivedDocuments;

    /** A backfill in each direction. */
    private int openBackfills = 2;

    LightDevice(WebSocket socket, DeviceLogin login, int store) {
        this.socket = socket;
        this.login = login;
        this.store = store;
    }

    /** Returns when each side has acknowledged the other's backfill. */
    void sync() throws IOException {
        out.add(hello());
        socket.send(out.take());
        while (openBackfills > 0) {
            handleFrame();
        }
        if (receivedDocuments != 1) {
            throw new IOException("the subscription brought " + receivedDocuments + " documents instead of 1");
        }
    }

    /** Answers keepalives. Ends only by throwing. */
    void idle() throws IOException {
        while (true) {
            handleFrame();
        }
    }

    private Message.Hello hello() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        byte[] nonce = new byte[Message.Hello.NONCE_BYTES];
        random.nextBytes(nonce);
        return new Message.Hello(
                Message.Hello.PROTOCOL,
                BenchServer.DATABASE,
                login.key().bytes(),
                new StoreId(random.nextLong(), random.nextLong()),
                false,
                HEAD_COMMIT,
                hlc,
                nonce,
                CAPABILITIES,
                SyncThreshold.FRAME_BYTES.intValue(),
                0,
                login.jwt().getBytes(StandardCharsets.US_ASCII));
    }

    private void handleFrame() throws IOException {
        byte[] frame = socket.receive();
        if (frame[0] == ChannelId.REVOCATIONS.number()) {
            socket.send(frame); // the digest of the revocations, of which neither side has any
            return;
        }
        in.open(frame);
        for (Message message = in.next(); message != null; message = in.next()) {
            handle(message);
        }
        if (out.size() > 0) {
            socket.send(out.take());
        }
    }

    private void handle(Message message) throws IOException {
        switch (message) {
            case Message.Hello hello -> subscribe(hello.storeId());
            case Message.Ping ping -> out.add(new Message.Ping(true, ping.payload()));

            // From the server to the device.
            case Message.ResumeOk ok ->
                ok.queries().forEach(id -> out.add(new Message.Recon(id, new ReconStep.Open(Fingerprint.EMPTY))));
            case Message.Chunk chunk -> receivedDocuments += chunk.entries().size();
            case Message.Held held ->
                out.add(new Message.Held(held.collection(), new HeldStep.Filter(HashFilter.of(new long[0], 0))));
            case Message.Cut cut -> {
                out.add(new Message.Ack(cut.commit()));
                openBackfills -= cut.backfillLane() == 0 ? 0 : 1;
            }

            // From the device to the server.
            case Message.Subs subs -> serverRevision = subs.revision();
            case Message.Resume resume -> {
                openLane(0, List.of());
                openLane(BACKFILL_LANE, List.of(Message.Query.EVERYTHING));
            }
            case Message.Recon(long query, ReconStep.Open open) -> {
                if (open.fingerprint().count() > 0) {
                    out.add(new Message.Recon(query, new ReconStep.Declined()));
                }
                out.add(new Message.Cut(HEAD_COMMIT, 0, BACKFILL_LANE, 0, 0, serverRevision, 0, Message.NO_TAGS));
            }
            case Message.Ack ack -> openBackfills--;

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
        out.add(new Message.Resume(serverStore, 0, 0, List.of(), Message.NO_TAGS, List.of()));
    }

    private void openLane(int lane, List<Long> queries) {
        out.add(new Message.ResumeOk(serverRevision, lane, queries, List.of(), 0, 0, 0));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
