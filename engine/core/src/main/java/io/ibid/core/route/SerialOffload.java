package io.ibid.core.route;

import io.ibid.core.env.Offload;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one task at a time, so that a thousand TLS handshakes take one worker and leave the others to sync and
 * statements. Loop only.
 */
final class SerialOffload implements Offload {
    private record Task(Runnable work, Consumer<@Nullable Throwable> done) {}

    private final Offload offload;
    /** The first one is running. */
    private final Deque<Task> tasks = new ArrayDeque<>();

    SerialOffload(Offload offload) {
        this.offload = offload;
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done) {
        tasks.add(new Task(work, done));
        if (tasks.size() == 1) {
            startFirst();
        }
    }

    private void startFirst() {
        offload.run(tasks.getFirst().work(), failure -> {
            Task ended = tasks.removeFirst();
            if (!tasks.isEmpty()) {
                startFirst();
            }
            ended.done().accept(failure);
        });
    }
}
