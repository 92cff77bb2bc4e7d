package io.ibid.peer.platform;

import io.ibid.testkit.Wait;

/** Makes every start of a thread of Ibid fail, until this is closed. */
public final class RefusedThreads implements AutoCloseable {
    private RefusedThreads() {}

    public static RefusedThreads begin() {
        Threads.starter = thread -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
        return new RefusedThreads();
    }

    @Override
    public void close() {
        Threads.starter = Thread::start;
        Wait.until(() -> !ThreadShortage.isActive());
    }
}
