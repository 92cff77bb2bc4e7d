package io.ibid.bench.server;

import static io.ibid.core.threshold.SyncThreshold.KEEPALIVE_INTERVAL_MS;
import static io.ibid.core.threshold.SyncThreshold.KEEPALIVE_TIMEOUT_MS;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.reconcile.Fingerprint;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.HeldStep;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A device without a database. On the wire it behaves like the SDK with one subscription: it subscribes to its own
 * small peer info too, uploads that a second after each connection and then every five minutes, sends and responds to
 * keepalives, and has the same timeouts. It drops the documents that it receives. Used by one thread at a time.
 */
final class LightDevice {
    /** Selects one order. The arguments differ for each device, so the server cannot share the compiled query. */
    private static final String ORDERS = "SELECT * FROM orders WHERE store = :store OR courier = :device";

    private static final String ALL_ORDERS = "SELECT * FROM orders";

    private static final String OWN_REPORT = "SELECT * FROM " + DocumentKey.SMALL_PEER_INFO + " WHERE _id = :device";
    private static final List<Long> QUERY_IDS = List.of(1L, 2L);
    private static final long FIRST_REPORT_MS = 1_000;
    private static final long REPORT_INTERVAL_MS = 300_000;
    private static final int BACKFILL_LANE = 1;
    private static final long CREDIT_BYTES = SyncThreshold.INITIAL_CREDIT_BYTES.value();
    private static final long CAPABILITIES = Message.Hello.MANDATORY | Message.Hello.LOGINS;

    /** Called on the poller's thread, or before that on the dialing one. */
    interface Listener {
        /** The server has admitted the device, and both have started to send. */
        void onConnected();

        /** An order has arrived, with its CUT. */
        void onOrder();

        /** The server has stored the first small peer info of this connection. */
        void onReported();
    }

    private final DeviceLogin login;
    private final List<Message.Query> queries;
    private final DeviceReport report;
    private final StoreId storeId = new StoreId(
            ThreadLocalRandom.current().nextLong(), ThreadLocalRandom.current().nextLong());
    private long headCommit = 1;

    /** Stands for the resume token; null before the first sync. */
    private Message.@Nullable Cut lastCut;

    /** The filter tags of the device's permissions, without which the server would reject the token. */
    private SortedMap<String, Long> tags = Message.NO_TAGS;

    LightDevice(DeviceLogin login, int store) {
        this.login = login;
        this.report = new DeviceReport(login.key().toString());
        Value.Struct arguments = Value.Struct.builder()
                .put("store", Value.of(store))
                .put("device", Value.of(login.key().toString()))
                .build();
        String orders = login.filter() == Filter.CONDITION ? ORDERS : ALL_ORDERS;
        this.queries = List.of(
                query(QUERY_IDS.getFirst(), orders, arguments), query(QUERY_IDS.getLast(), OWN_REPORT, arguments));
    }

    private static Message.Query query(long id, String text, Value.Struct arguments) {
        SubscriptionQuery query = SubscriptionQuery.prepare(text, StatementOptions.FLEXIBLE, arguments);
        return new Message.Query(id, query.canonicalText(), query.arguments(), Message.Position.NONE);
    }

    /** Dials, and runs one session. Ends only by throwing. */
    void runSession(ServerProcess server, Poller poller, Listener listener) throws IOException {
        try (WebSocket socket = new WebSocket(server, "/_ditto")) {
            Session session = new Session(socket, listener);
            session.start();
            poller.run(socket.channel(), session);
        }
    }

    private final class Session implements Poller.Session {
        private final WebSocket socket;
        private final Listener listener;
        private final long hlc = HybridClock.at(System.currentTimeMillis());
        private final FrameReader in = new FrameReader();
        private final FrameWriter out = new FrameWriter(hlc);
        private long serverRevision;
        private int stagedOrders;
        private long liveBytes;
        private long grantedBytes = CREDIT_BYTES;
        private long sentReports;
        private long lastReceivedMs = Poller.nowMs();
        private long nextPingMs = Long.MAX_VALUE;
        private long nextReportMs = Long.MAX_VALUE;

        /** Whether the server knows this device's store and has acknowledged its last CUT. */
        private boolean maySendUnit;

        Session(WebSocket socket, Listener listener) {
            this.socket = socket;
            this.listener = listener;
        }

        void start() throws IOException {
            out.add(hello());
            flush();
            if (socket.hasBuffered()) {
                onReadable();
                flush();
            }
        }

        @Override
        public void onReadable() throws IOException {
            lastReceivedMs = Poller.nowMs();
            do {
                handle(socket.receive());
            } while (socket.hasBuffered());
            nextPingMs = lastReceivedMs + KEEPALIVE_INTERVAL_MS.value() + stretchMs();
        }

        private long stretchMs() {
            return (in.keepaliveFactor() - 1) * KEEPALIVE_INTERVAL_MS.value();
        }

        @Override
        public void onTick(long nowMs) throws IOException {
            if (KEEPALIVE_TIMEOUT_MS.isReachedBy(nowMs - lastReceivedMs - stretchMs())) {
                throw new IOException("the server was silent for " + (nowMs - lastReceivedMs) + " ms");
            }
            if (nowMs >= nextPingMs) {
                nextPingMs = nowMs + KEEPALIVE_INTERVAL_MS.value() + stretchMs();
                out.add(Message.Ping.request(nowMs));
                flush();
            }
            if (maySendUnit && nowMs >= nextReportMs) {
                nextReportMs = nowMs + REPORT_INTERVAL_MS;
                addReport();
                flush();
            }
        }

        @Override
        public void flush() throws IOException {
            if (out.size() > 0) {
                socket.send(out.take());
            }
        }

        private void addReport() {
            maySendUnit = false;
            headCommit++;
            sentReports++;
            int bytes = out.lane(0).append(report.key(), report.update());
            out.add(new Message.Chunk(0, sentReports, headCommit, Message.NO_TAGS, bytes, List.of(), null));
            out.add(new Message.Cut(headCommit, 0, 0, sentReports, 0, serverRevision, 0, Message.NO_TAGS));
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
                    headCommit,
                    hlc,
                    nonce,
                    CAPABILITIES,
                    SyncThreshold.FRAME_BYTES.intValue(),
                    0,
                    login.jwt().getBytes(StandardCharsets.US_ASCII));
        }

        private void handle(byte[] frame) throws IOException {
            if (frame[0] == ChannelId.REVOCATIONS.number()) {
                socket.send(frame); // the digest of the revocations, of which neither side has any
                return;
            }
            in.open(frame);
            for (Message message = in.next(); message != null; message = in.next()) {
                handle(message);
            }
        }

        private void handle(Message message) throws IOException {
            switch (message) {
                case Message.Hello hello -> subscribe(hello.storeId());
                case Message.Ping ping -> {
                    if (!ping.isReply()) {
                        out.add(ping.reply());
                    }
                }
                // From the server to the device.
                case Message.ResumeOk ok ->
                    ok.queries().forEach(id -> out.add(new Message.Recon(id, new ReconStep.Open(Fingerprint.EMPTY))));
                case Message.Chunk chunk -> stage(chunk);
                case Message.Held held ->
                    out.add(new Message.Held(held.collection(), new HeldStep.Filter(HashFilter.of(new long[0], 0))));
                case Message.Cut cut -> apply(cut);
                // From the device to the server.
                case Message.Subs subs -> serverRevision = subs.revision();
                case Message.Resume resume -> resume(resume);
                case Message.Recon(long query, ReconStep.Open open) -> {
                    if (open.fingerprint().count() > 0) {
                        out.add(new Message.Recon(query, new ReconStep.Declined()));
                    }
                    out.add(new Message.Cut(headCommit, 0, BACKFILL_LANE, 0, 0, serverRevision, 0, Message.NO_TAGS));
                }
                case Message.Ack ack -> onAck();
                case Message.Credit credit -> {} // the initial credit lasts for hundreds of reports
                case Message.Fault fault -> throw new IOException("the server ended the session: " + fault.text());
                default -> throw new BenchmarkFailure("unexpected message from the server: " + message);
            }
        }

        private void subscribe(StoreId serverStore) {
            nextReportMs = lastReceivedMs + FIRST_REPORT_MS;
            out.add(new Message.Subs(1, queries, List.of()));
            out.add(
                    lastCut == null
                            ? new Message.Resume(serverStore, 0, 0, List.of(), Message.NO_TAGS, List.of())
                            : new Message.Resume(
                                    serverStore, lastCut.commit(), lastCut.chain(), QUERY_IDS, tags, List.of()));
        }

        /**
         * Grants credit when half of it is used. The backfill of one order never needs more than the initial credit.
         */
        private void stage(Message.Chunk chunk) {
            tags = ResumeToken.merged(tags, chunk.tags());
            chunk.entries().forEach(entry -> stagedOrders += entry.key().equals(report.key()) ? 0 : 1);
            liveBytes += chunk.lane() == 0 ? chunk.length() : 0;
            if (grantedBytes - liveBytes < CREDIT_BYTES / 2) {
                grantedBytes = liveBytes + CREDIT_BYTES;
                out.add(new Message.Credit(0, grantedBytes));
            }
        }

        private void apply(Message.Cut cut) {
            out.add(new Message.Ack(cut.commit()));
            lastCut = cut;
            tags = ResumeToken.merged(tags, cut.tags());
            for (; stagedOrders > 0; stagedOrders--) {
                listener.onOrder();
            }
        }

        private void resume(Message.Resume resume) {
            openLane(0, List.of());
            maySendUnit = resume.commit() > 0;
            if (!maySendUnit) {
                openLane(BACKFILL_LANE, List.of(Message.Query.EVERYTHING));
            }
            listener.onConnected();
        }

        private void openLane(int lane, List<Long> ids) {
            out.add(new Message.ResumeOk(serverRevision, lane, ids, List.of(), 0, 0, 0));
        }

        private void onAck() {
            maySendUnit = true;
            if (sentReports > 0) {
                report.onAcknowledged();
            }
            if (sentReports == 1) {
                listener.onReported();
            }
        }
    }
}
