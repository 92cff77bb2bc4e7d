package io.ibid.web.calls;

import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.WatchKey;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Queues the commands of clients for the loop, and passes the messages of their calls back. A call that is cancelled or
 * disconnected is muted at once, although the loop ends it later. A page that attaches again repeats its calls with the
 * same ids, and would otherwise take the old calls' last messages for those of the new ones. One thread only.
 */
public final class ClientCommands {
    private final Calls calls;
    private final Executor loop;

    /** The number of queued cancellations of each call. */
    private final Map<WatchKey, Integer> cancelling = new HashMap<>();

    /** The number of queued disconnections of each client. */
    private final Map<String, Integer> disconnecting = new HashMap<>();

    /** @param loop runs its tasks in order */
    public ClientCommands(Calls.Outbox outbox, Executor loop) {
        this.loop = loop;
        this.calls = new Calls((client, id, kind, cbor) -> {
            if (!disconnecting.containsKey(client) && !cancelling.containsKey(new WatchKey(client, id))) {
                outbox.post(client, id, kind, cbor);
            }
        });
    }

    /** Returns the calls, for the registration of their handlers. */
    public Calls calls() {
        return calls;
    }

    public void start(String client, long id, String method, byte[] arguments) {
        loop.execute(() -> calls.start(client, id, method, arguments));
    }

    public void cancel(String client, long id) {
        muteUntilDone(cancelling, new WatchKey(client, id), () -> calls.cancel(client, id));
    }

    public void disconnect(String client) {
        muteUntilDone(disconnecting, client, () -> calls.disconnect(client));
    }

    private <K> void muteUntilDone(Map<K, Integer> muted, K key, Runnable command) {
        muted.put(key, muted.getOrDefault(key, 0) + 1);
        loop.execute(() -> {
            try {
                command.run();
            } finally {
                int left = muted.getOrDefault(key, 1) - 1;
                if (left == 0) {
                    muted.remove(key);
                } else {
                    muted.put(key, left);
                }
            }
        });
    }
}
