package io.ibid.runtime.calls;

import io.ibid.runtime.statement.StatementOrder;
import io.ibid.runtime.statement.StatementOrder.Access;
import io.ibid.runtime.statement.StatementOrder.Work;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/** Keeps a {@link StatementOrder} for each client. Work that throws fails its call. Loop only. */
final class CallOrder {
    private final Executor loop;

    /** The clients that have unfinished calls. */
    private final Map<String, StatementOrder> clients = new LinkedHashMap<>();

    CallOrder(Executor loop) {
        this.loop = loop;
    }

    void submit(Call call, Access access, Work work) {
        clients.computeIfAbsent(call.client(), name -> new StatementOrder(loop, idle -> clients.remove(name, idle)))
                .submit(access, finished -> start(call, work, finished));
    }

    /**
     * Submits a read. A read from the callback of a transaction starts at once, because earlier writes may wait for
     * that transaction. An awaited read starts at once too: the client's unfinished writes then belong to other
     * threads.
     */
    void read(Call call, Work work) {
        if (call.flag("isNested") || call.flag("isAwaited")) {
            start(call, work, () -> {});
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

    boolean tryRunAlone(String client) {
        return Objects.requireNonNull(clients.get(client)).tryRunAlone();
    }

    boolean hasCalls(String client) {
        return clients.containsKey(client);
    }

    boolean hasCallsOfOthers(String client) {
        return clients.size() > (hasCalls(client) ? 1 : 0);
    }

    void releaseReads(String client) {
        StatementOrder order = clients.get(client);
        if (order != null) {
            order.releaseReads();
        }
    }

    private static void start(Call call, Work work, Runnable finished) {
        try {
            work.start(finished);
        } catch (RuntimeException | Error e) {
            call.fail(e);
            finished.run();
        }
    }
}
