package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.testbed.Fields;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** One document in a database of its own, which all servers read and overwrite. */
final class Register {
    static final String DATABASE = "register";

    private final History history = new History();
    private final AtomicLong values = new AtomicLong();
    private final long originNs = System.nanoTime();

    Register(LocalCluster cluster) {
        cluster.create("/api/v5/databases", "{\"id\": \"" + DATABASE + "\"}");
        cluster.retry(this::write);
    }

    Reply readOrWrite(IbidProcess server) {
        return ThreadLocalRandom.current().nextBoolean() ? read(server).join() : write(server);
    }

    Reply write(IbidProcess server) {
        long value = values.incrementAndGet();
        long start = now();
        Reply reply = server.execute(
                DATABASE,
                "INSERT INTO registers DOCUMENTS ({'_id': 'r', 'v': :v}) ON ID CONFLICT DO UPDATE",
                Value.Struct.builder().put("v", Value.of(value)).build());
        if (reply.isAcknowledged()) {
            history.write(value, start, now());
        } else if (reply.outcome() == Reply.Outcome.UNKNOWN) {
            history.write(value, start, History.NEVER);
        }
        return reply;
    }

    CompletableFuture<Reply> read(IbidProcess server) {
        long start = now();
        return server.executeAsync(DATABASE, "SELECT v FROM registers WHERE _id = 'r'", Value.Struct.EMPTY)
                .thenApply(reply -> {
                    if (reply.isAcknowledged()) {
                        history.read(Fields.number(reply.items().getFirst(), "v"), start, now());
                    }
                    return reply;
                });
    }

    void check(LocalCluster cluster) {
        cluster.retry(server -> read(server).join());
        assertThat(history.violation()).isEmpty();
    }

    private long now() {
        return System.nanoTime() - originNs;
    }

    @Override
    public String toString() {
        return history.operations().size() + " operations on the register";
    }
}
