package io.ibid.core.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A server and a device that pass each other's frames by hand. */
class RemoteQueriesTest {
    private static final PeerKey SERVER = key(1);
    private static final PeerKey DEVICE = key(2);
    private static final RemoteRequest REQUEST = new RemoteRequest("SELECT 1", false, Value.Struct.EMPTY);
    private static final RemoteQueries.Limits LIMITS = new RemoteQueries.Limits(90_000, bytes -> true);

    private final List<Runnable> timers = new ArrayList<>();
    private final RemoteQueries server = new RemoteQueries(this::after, () -> 5);
    private final RemoteQueries device = new RemoteQueries(this::after, () -> 5);
    private final Deque<byte[]> toDevice = new ArrayDeque<>();
    private final Deque<byte[]> toServer = new ArrayDeque<>();
    private final List<RemoteResponse> responses = new ArrayList<>();
    private boolean isServer = true;
    private boolean isDialled = true;

    private static PeerKey key(int number) {
        byte[] bytes = new byte[PeerKey.LENGTH];
        Arrays.fill(bytes, (byte) number);
        return PeerKey.of(bytes);
    }

    private Timers.Timer after(long delayMs, Runnable task) {
        timers.add(task);
        return () -> timers.remove(task);
    }

    private record End(PeerKey peerKey, boolean isServer, boolean isDialler, Deque<byte[]> out) implements ChannelLink {
        @Override
        public Grant grant() {
            return Grant.unrestricted(isServer);
        }

        @Override
        public boolean mayWrite(DocumentKey key) {
            return true;
        }

        @Override
        public StoreId storeId() {
            return new StoreId(0, 1);
        }

        @Override
        public boolean usesLogins() {
            return false;
        }

        @Override
        public void send(byte[] frame) {
            out.add(frame);
        }

        @Override
        public long queuedBytes() {
            return out.stream().mapToLong(frame -> frame.length).sum();
        }

        @Override
        public String transport() {
            return "test";
        }

        @Override
        public boolean isInScope(String collection) {
            throw new AssertionError("remote queries do not depend on sync scopes");
        }

        @Override
        public boolean mayRead(DocumentKey key) {
            throw new AssertionError("remote queries do not depend on the permissions of sync");
        }

        @Override
        public void reportFault(String description) {
            throw new AssertionError(description);
        }
    }

    private final class Pair {
        private final SideChannel.Handler atServer = server.open(new End(DEVICE, false, false, toDevice));
        private final SideChannel.Handler atDevice = device.open(new End(SERVER, isServer, isDialled, toServer));

        /** Gives half of them each, as a link would, until nothing is left. */
        void deliver() {
            while (!toDevice.isEmpty() || !toServer.isEmpty()) {
                while (!toDevice.isEmpty()) {
                    atDevice.received(toDevice.remove());
                }
                while (!toServer.isEmpty()) {
                    atServer.received(toServer.remove());
                }
                atDevice.drained();
            }
        }
    }

    private Runnable send(RemoteQueries.Limits limits) {
        return server.send(DEVICE, REQUEST, limits, responses::add);
    }

    @Test
    void a_large_response_arrives_without_filling_the_link() {
        byte[] body = new byte[1_000_000];
        new Random(5).nextBytes(body);
        device.setHandler((request, requester, done) -> {
            assertThat(request).isEqualTo(REQUEST);
            done.accept(new RemoteResponse.Rows(body));
            assertThat(toServer.stream().mapToInt(frame -> frame.length).sum()).isLessThan(200_000);
            return () -> {};
        });
        Pair pair = new Pair();
        send(LIMITS);
        pair.deliver();
        assertThat(responses).hasSize(1);
        assertThat(((RemoteResponse.Rows) responses.getFirst()).body()).isEqualTo(body);
        assertThat(timers).isEmpty();
    }

    @Test
    void only_a_server_that_the_device_has_dialled_gets_a_response() {
        device.setHandler((request, requester, done) -> {
            throw new AssertionError("nobody may ask");
        });
        isDialled = false;
        Pair pair = new Pair();
        send(LIMITS);
        pair.deliver();
        assertThat(responses)
                .containsExactly(new RemoteResponse.Failed(
                        "query/unsupported",
                        "this device accepts remote queries only from servers that it has dialled"));
        pair.atServer.closed();
        isDialled = true;
        isServer = false;
        pair = new Pair();
        send(LIMITS);
        pair.deliver();
        assertThat(responses).hasSize(2).last().isEqualTo(responses.getFirst());
    }

    @Test
    void a_request_beyond_the_full_queue_is_refused() {
        List<Consumer<RemoteResponse>> open = new ArrayList<>();
        device.setHandler((request, requester, done) -> {
            open.add(done);
            return () -> {};
        });
        Pair pair = new Pair();
        for (int i = 0; i < 8; i++) {
            send(LIMITS);
        }
        pair.deliver();
        assertThat(open).hasSize(2);
        assertThat(responses)
                .containsExactly(
                        new RemoteResponse.Failed(
                                "query/unsupported",
                                "too many remote queries are queued on this device (max_open_remote_query_requests); retry later"));
        while (!open.isEmpty()) {
            open.removeFirst().accept(new RemoteResponse.Rows(new byte[3]));
            pair.deliver();
        }
        assertThat(responses).hasSize(8);
    }

    @Test
    void a_request_that_nobody_waits_for_is_cancelled_at_the_device() {
        boolean[] cancelled = new boolean[1];
        List<Consumer<RemoteResponse>> open = new ArrayList<>();
        device.setHandler((request, requester, done) -> {
            open.add(done);
            return () -> cancelled[0] = true;
        });
        Pair pair = new Pair();
        Runnable cancel = send(LIMITS);
        pair.deliver();
        cancel.run();
        pair.deliver();
        assertThat(cancelled[0]).isTrue();
        open.getFirst().accept(new RemoteResponse.Rows(new byte[3]));
        pair.deliver();
        assertThat(responses).isEmpty();
        assertThat(timers).isEmpty();
    }

    @Test
    void a_request_fails_on_a_timeout_a_response_too_large_or_a_disconnect() {
        device.setHandler((request, requester, done) -> () -> {});
        Pair pair = new Pair();
        send(LIMITS);
        pair.deliver();
        List.copyOf(timers).forEach(Runnable::run);
        device.setHandler((request, requester, done) -> {
            done.accept(new RemoteResponse.Rows(new byte[100_000]));
            return () -> {};
        });
        pair.deliver();
        send(new RemoteQueries.Limits(90_000, bytes -> false));
        pair.deliver();
        device.setHandler((request, requester, done) -> () -> {});
        send(LIMITS);
        pair.deliver();
        pair.atServer.closed();
        send(LIMITS);
        assertThat(responses)
                .extracting(response -> ((RemoteResponse.Failed) response).description())
                .containsExactly(
                        "the device did not respond within 90 s",
                        "the responses to this remote query take too much memory; LIMIT their rows",
                        "the connection to the device was lost before it responded",
                        "the device is not connected any more");
    }

    @Test
    void a_request_that_fits_into_no_frame_is_refused_here() {
        new Pair();
        server.send(
                DEVICE, new RemoteRequest("x".repeat(1_100_000), false, Value.Struct.EMPTY), LIMITS, responses::add);
        assertThat(responses)
                .containsExactly(new RemoteResponse.Failed(
                        "validation/invalid", "the statement and its arguments take more than 1000000 bytes"));
        assertThat(toDevice).isEmpty();
    }
}
