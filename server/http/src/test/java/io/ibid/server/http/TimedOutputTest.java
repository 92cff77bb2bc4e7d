package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.BACKUP_STALL_MS;

import io.ibid.testkit.Wait;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class TimedOutputTest {

    @Test
    void more_endless_responses_than_processors_all_advance_although_no_client_blocks_them() {
        int responses = 4 * Runtime.getRuntime().availableProcessors();
        CountDownLatch begun = new CountDownLatch(responses);
        AtomicBoolean isOver = new AtomicBoolean();
        byte[] piece = new byte[64 << 10];

        try (ExecutorService connections = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < responses; i++) {
                var unused = connections.submit(() -> {
                    OutputStream body = new TimedOutput(new BusyOutput(), BACKUP_STALL_MS);
                    body.write(piece);
                    begun.countDown();
                    while (!isOver.get()) {
                        body.write(piece);
                    }
                    return null;
                });
            }
            try {
                Wait.until("the first piece of every response", () -> begun.getCount() == 0);
            } finally {
                isOver.set(true);
            }
        }
    }

    /** Takes processor time, as compression does. */
    private static final class BusyOutput extends OutputStream {
        @Override
        public void write(int octet) {
            Thread.onSpinWait();
        }
    }
}
