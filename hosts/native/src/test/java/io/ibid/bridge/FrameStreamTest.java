package io.ibid.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.JsonClient.Answer;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.HostedDatabase;
import io.ibid.runtime.sync.PowerState;
import io.ibid.testkit.Wait;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the module of React Native does with a queue, and what Android's host sees of its database. */
@Tag("slow")
class FrameStreamTest {
    private static final int REQUEST_BYTES = 1 << 20;

    private final Library library = new Library(new Limits(REQUEST_BYTES, 1 << 20, 1 << 20, 8));
    private final FrameStream stream = new FrameStream(library);
    private final Queue<Answer> received = new ArrayDeque<>();
    private final Host usualHost = Host.current();
    private final List<HostedDatabase> hosted = new CopyOnWriteArrayList<>();

    /** What the host would have done with its multicast lock, after each change that it was told of. */
    private volatile boolean holdsMulticastLock;

    @TempDir
    private Path folder;

    @BeforeEach
    void open() {
        Host.install(new Host() {
            @Override
            public void onOpened(HostedDatabase database) {
                hosted.add(database);
            }

            @Override
            public void onSyncChanged(HostedDatabase database) {
                holdsMulticastLock = database.needsMulticast();
            }

            @Override
            public void onClosed(HostedDatabase database) {
                hosted.remove(database);
            }
        });
        call("database.open", JsonClient.options(folder)).reply();
    }

    @AfterEach
    void close() {
        stream.close();
        library.databases().awaitClosed(folder);
        Host.install(usualHost);
    }

    @Test
    void the_calls_of_a_batch_run_in_order() {
        byte[] insert = frame(2, "store.execute", JsonClient.query("INSERT INTO cars DOCUMENTS ({`_id`: 1})"));
        byte[] select = frame(3, "store.execute", JsonClient.query("SELECT _id FROM cars"));

        stream.send(ByteBuffer.allocate(insert.length + select.length)
                .put(insert)
                .put(select)
                .array());

        assertThat(next().id()).isEqualTo(2);
        assertThat(next().reply()).isEqualTo("{'rows':[{'_id':1}]}");
    }

    @Test
    void a_call_that_is_not_admitted_gets_its_error() {
        stream.send(frame(2, "sync.observe", "{}"));
        assertThat(next().status()).isEqualTo(Status.EVENT);

        stream.send(frame(2, "sync.isActive", "{}"));

        assertThat(next().error()).contains("still in flight");
    }

    @Test
    void a_frame_without_a_method_cancels_its_call() {
        stream.send(frame(1, "sync.observe", "{}"));
        assertThat(next().status()).isEqualTo(Status.EVENT);

        stream.send(frame(1, "", ""));

        assertThat(call("sync.isActive", "{}").reply()).isEqualTo("false");
    }

    @Test
    void an_oversized_request_fails_alone() {
        assertThat(call("store.execute", JsonClient.query("x".repeat(REQUEST_BYTES)))
                        .error())
                .contains("longer than 1 MiB");
        assertThat(call("sync.isActive", "{}").reply()).isEqualTo("false");
    }

    @Test
    void closing_ends_the_wait_for_a_message() {
        CompletableFuture<byte[]> waiting = CompletableFuture.supplyAsync(stream::next);

        stream.close();

        assertThat(waiting).succeedsWithin(Wait.LIMIT).isNull();
    }

    @Test
    void the_host_has_a_database_until_it_closes() {
        assertThat(hosted).extracting(HostedDatabase::directory).containsExactly(folder);

        call("database.close", "{}").reply();

        assertThat(hosted).isEmpty();
    }

    @Test
    void the_host_is_told_whether_sync_needs_multicast() {
        setLan(true);
        assertThat(holdsMulticastLock).isFalse();
        call("sync.start", "{}").reply();
        assertThat(holdsMulticastLock).isTrue();
        setLan(false);
        assertThat(holdsMulticastLock).isFalse();
    }

    @Test
    void the_host_sets_the_power_state() {
        hosted.getFirst().setPowerState(PowerState.BACKGROUND);
        call("sync.isActive", "{}").reply();

        assertThat(call("store.execute", JsonClient.query("SHOW power_profile")).reply())
                .containsIgnoringCase("background");
    }

    private void setLan(boolean isEnabled) {
        call("transports.set", "{'peerToPeer': {'lan': {'enabled': %b, 'mdnsEnabled': true}}}".formatted(isEnabled))
                .reply();
    }

    private Answer call(String method, String request) {
        stream.send(frame(1, method, request));
        return next();
    }

    private static byte[] frame(long id, String method, String request) {
        byte[] body = request.replace('\'', '"').replace('`', '\'').getBytes(UTF_8);
        return ByteBuffer.allocate(Integer.BYTES + Long.BYTES + 1 + method.length() + body.length)
                .putInt(body.length)
                .putLong(id)
                .put((byte) method.length())
                .put(method.getBytes(UTF_8))
                .put(body)
                .array();
    }

    private Answer next() {
        if (received.isEmpty()) {
            for (ByteBuffer batch = ByteBuffer.wrap(stream.next()); batch.hasRemaining(); ) {
                byte[] body = new byte[batch.getInt()];
                long id = batch.getLong();
                Status status = Status.values()[batch.get()];
                batch.get(body);
                received.add(new Answer(status, id, body));
            }
        }
        return received.remove();
    }
}
