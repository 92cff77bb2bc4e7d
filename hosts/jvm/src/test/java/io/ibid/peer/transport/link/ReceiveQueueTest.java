package io.ibid.peer.transport.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.testkit.Wait;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The completion of a local write queues for the loop behind the frames that a link has put there. */
class ReceiveQueueTest {
    @Test
    @Tag("slow")
    void a_transfer_queues_at_most_one_frame_for_the_loop() throws InterruptedException {
        BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
        BlockingQueue<Runnable> borrowed = new LinkedBlockingQueue<>();
        CountDownLatch ended = new CountDownLatch(1);
        EndlessTransfer transfer = new EndlessTransfer();
        WireLink link =
                new WireLink(transfer, true, loop::add, borrowed::add, new Rejections(), self -> ended.countDown());

        link.start(new IgnoringHandler());
        for (int i = 0; i < 3; i++) {
            loop.poll(Wait.LIMIT.toMillis(), TimeUnit.MILLISECONDS).run();
        }
        link.cut("the database is closed");

        assertThat(ended.await(Wait.LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        assertThat(transfer.frames)
                .as("three handled, one queued and one with the reader")
                .hasValue(5);
        assertThat(borrowed).isEmpty();
    }

    private static final class IgnoringHandler implements Link.Handler {
        @Override
        public void received(byte[] frame) {}

        @Override
        public void drained() {}

        @Override
        public void closed(String reason) {}
    }

    private static final class EndlessTransfer implements Wire {
        private final AtomicInteger frames = new AtomicInteger();
        private volatile boolean isClosed;

        @Override
        public byte[] read() {
            frames.incrementAndGet();
            return new byte[32 << 10];
        }

        @Override
        public long write(List<byte[]> messages) {
            return 0;
        }

        @Override
        public void finish() {}

        @Override
        public void close() {
            isClosed = true;
        }

        @Override
        public boolean isClosed() {
            return isClosed;
        }

        @Override
        public String remoteAddress() {
            return "sender";
        }

        @Override
        public String transport() {
            return "tcp";
        }

        @Override
        public LinkProfile profile() {
            return LinkProfile.LAN;
        }

        @Override
        public long bytesOf(byte[] frame) {
            return frame.length;
        }

        @Override
        public Inflow inflow() {
            return Inflow.UNKNOWN;
        }

        @Override
        public Grant authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
            return Grant.UNRESTRICTED;
        }
    }
}
