package io.ibid.web.store;

import io.ibid.web.engine.Call;
import io.ibid.web.engine.Loop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Makes the statements of one client take effect in the order of their calls, although the app awaits none. Consecutive
 * writes run together, because the write lock keeps their order, and so share an fsync. Anything else waits until the
 * writes before it are published.
 */
final class CallOrder {
    /** How a call relates to its neighbours. */
    enum Access {
        READ,
        WRITE,
        /** Changes indexes, so that the calls behind it wait for its end. */
        EXCLUSIVE
    }

    /** A call's work, which runs {@code finished} once, unless it throws. */
    interface Work {
        void start(Runnable finished);
    }

    private record Queued(Call call, Access access, Work work) {}

    private static final class Client {
        private Queue<Queued> waiting = new ArrayDeque<>();
        private int running;
        private boolean isExclusive;

        boolean admits(Access access) {
            return running == 0 || (access == Access.WRITE && !isExclusive);
        }
    }

    private final Loop loop;

    /** Those with calls that have not finished. */
    private final Map<String, Client> clients = new HashMap<>();

    CallOrder(Loop loop) {
        this.loop = loop;
    }

    void submit(Call call, Access access, Work work) {
        Client client = clients.computeIfAbsent(call.client(), name -> new Client());
        client.waiting.add(new Queued(call, access, work));
        advance(call.client());
    }

    /**
     * A read from inside a transaction's callback does not queue, because the writes before it may wait for that
     * transaction.
     */
    void read(Call call, Runnable read) {
        if (call.flag("isNested") || !hasCalls(call.client())) {
            read.run();
        } else {
            submit(call, Access.READ, finished -> {
                read.run();
                finished.run();
            });
        }
    }

    /** Whether the client has at most one call that has started and not finished. */
    boolean runsAtMostOne(String name) {
        Client client = clients.get(name);
        return client == null || client.running <= 1;
    }

    /** Makes the client's further calls wait, until the result is run. */
    Runnable hold(String name) {
        Client client = clients.computeIfAbsent(name, absent -> new Client());
        client.running++;
        client.isExclusive = true;
        return () -> finish(name, client);
    }

    private void finish(String name, Client client) {
        if (--client.running == 0) {
            loop.execute(() -> advance(name));
        }
    }

    boolean hasCalls(String client) {
        return clients.containsKey(client);
    }

    boolean hasCallsOfOthers(String client) {
        return clients.size() > (hasCalls(client) ? 1 : 0);
    }

    /** Runs the client's waiting reads ahead of its writes. */
    void releaseReads(String name) {
        Client client = clients.get(name);
        if (client == null) {
            return;
        }
        Queue<Queued> all = client.waiting;
        client.waiting = new ArrayDeque<>();
        for (Queued queued : all) {
            if (queued.access() == Access.READ) {
                start(queued, () -> {});
            } else {
                client.waiting.add(queued);
            }
        }
        advance(name);
    }

    private void advance(String name) {
        Client client = clients.get(name);
        if (client == null) {
            return;
        }
        while (!client.waiting.isEmpty()
                && client.admits(client.waiting.element().access())) {
            Queued next = client.waiting.remove();
            client.running++;
            client.isExclusive = next.access() == Access.EXCLUSIVE;
            start(next, () -> finish(name, client));
        }
        if (client.running == 0) {
            clients.remove(name);
        }
    }

    private static void start(Queued queued, Runnable finished) {
        try {
            queued.work().start(finished);
        } catch (RuntimeException | Error e) {
            queued.call().fail(e);
            finished.run();
        }
    }
}
