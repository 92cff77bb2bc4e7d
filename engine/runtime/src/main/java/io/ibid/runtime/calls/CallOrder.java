package io.ibid.runtime.calls;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Makes the statements of one client take effect in the order of their calls, even if the application awaits none of
 * them. Consecutive reads run together. So do consecutive writes, because the write lock keeps their order, and they
 * can then share an fsync. Any other call waits until the calls before it have finished. Loop only.
 */
final class CallOrder {
    enum Access {
        READ,
        WRITE,
        /** The call runs alone, like a change of indexes. */
        EXCLUSIVE
    }

    /** The work of a call. It must run {@code finished} once, on the loop, unless it throws. */
    interface Work {
        void start(Runnable finished);
    }

    private record Queued(Call call, Access access, Work work) {}

    private static final class Client {
        private Queue<Queued> waiting = new ArrayDeque<>();
        private int running;

        /** The access of the running calls. */
        private Access access = Access.READ;

        boolean admits(Access next) {
            return running == 0 || (next == access && access != Access.EXCLUSIVE);
        }
    }

    private final Executor loop;

    /** The clients that have unfinished calls. */
    private final Map<String, Client> clients = new LinkedHashMap<>();

    CallOrder(Executor loop) {
        this.loop = loop;
    }

    void submit(Call call, Access access, Work work) {
        Client client = clients.computeIfAbsent(call.client(), name -> new Client());
        client.waiting.add(new Queued(call, access, work));
        advance(call.client());
    }

    /**
     * Submits a read. A read from the callback of a transaction starts at once, because earlier writes may wait for
     * that transaction. An awaited read starts at once too: the client's unfinished writes then belong to other
     * threads.
     */
    void read(Call call, Work work) {
        if (call.flag("isNested") || call.flag("isAwaited")) {
            start(new Queued(call, Access.READ, work), () -> {});
        } else {
            submit(call, Access.READ, work);
        }
    }

    /** Runs a short task as a read, so that it sees the client's earlier writes. */
    void afterWrites(Call call, Runnable task) {
        if (hasCalls(call.client())) {
            read(call, finished -> {
                task.run();
                finished.run();
            });
        } else {
            task.run();
        }
    }

    /** Makes the later calls of a client wait for its running write. Returns false if a second write has started. */
    boolean tryRunAlone(String name) {
        Client client = Objects.requireNonNull(clients.get(name));
        if (client.running > 1) {
            return false;
        }
        client.access = Access.EXCLUSIVE;
        return true;
    }

    boolean hasCalls(String client) {
        return clients.containsKey(client);
    }

    boolean hasCallsOfOthers(String client) {
        return clients.size() > (hasCalls(client) ? 1 : 0);
    }

    /** Starts the waiting reads of a client ahead of its writes. */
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
            client.access = next.access();
            start(next, () -> finish(name, client));
        }
        if (client.running == 0) {
            clients.remove(name);
        }
    }

    private void finish(String name, Client client) {
        if (client.running <= 0) {
            throw new AssertionError("a call of " + name + " has finished twice");
        }
        if (--client.running == 0) {
            loop.execute(() -> advance(name));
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
