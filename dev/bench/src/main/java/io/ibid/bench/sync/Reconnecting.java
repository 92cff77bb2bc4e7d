package io.ibid.bench.sync;

import java.io.IOException;
import java.nio.file.Path;

/** A fully synced peer behind a slow tap, which disconnects and reconnects. */
final class Reconnecting implements AutoCloseable {

    private static final long DELAY_MS = 50;
    private static final long QUIET_MS = 2_000;

    private final Tap tap;
    private final ReceiverProcess receiver;

    Reconnecting(Path folder, Sender sender) throws IOException, InterruptedException {
        tap = new Tap(sender.address(), DELAY_MS);
        receiver = new ReceiverProcess();
        receiver.open(folder, tap.address());
        receiver.sync(sender.ids().size());
        tap.awaitQuiet(QUIET_MS);
    }

    void leave() throws IOException, InterruptedException {
        receiver.stop();
        tap.awaitQuiet(3 * DELAY_MS);
    }

    /** Runs a new session until it is silent, and returns its bytes. */
    double comeBack() throws IOException, InterruptedException {
        tap.clear();
        receiver.start();
        Thread.sleep(QUIET_MS);
        tap.awaitQuiet(QUIET_MS);
        return tap.bytes();
    }

    @Override
    public void close() throws IOException {
        receiver.close();
        tap.close();
    }
}
