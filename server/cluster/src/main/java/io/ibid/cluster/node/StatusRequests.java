package io.ibid.cluster.node;

import io.ibid.cluster.node.ClusterReport.Response;
import io.ibid.cluster.placement.ServerInfo;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.forward.ClusterHandler;
import io.ibid.server.forward.Member;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/** Requests the {@link ReplicaReport} of each server of the cluster, and responds to their requests. Thread-safe. */
final class StatusRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration HASH_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration AWAIT_POLL = Duration.ofMillis(50);

    private final Member self;
    private final LocalReplicas replicas;
    /** Serializes requests for hashes, because hashing reads every store. */
    private final ReentrantLock hashing = new ReentrantLock();

    StatusRequests(Member self, LocalReplicas replicas) {
        this.self = self;
        this.replicas = replicas;
    }

    /** Requests the reports of all servers in parallel, and returns the responses ordered by server name. */
    List<Response> request(List<ServerInfo> servers, boolean hashes) {
        List<CompletableFuture<Response>> requests = servers.stream()
                .sorted(Comparator.comparing(ServerInfo::name).thenComparing(ServerInfo::url))
                .map(server -> CompletableFuture.supplyAsync(
                        () -> request(server, hashes),
                        task -> Thread.ofPlatform().name("ibid-status").daemon().start(task)))
                .toList();
        return requests.stream().map(CompletableFuture::join).toList();
    }

    /** Waits a limited time until every server that responds knows the database of this topic. */
    void awaitKnown(List<ServerInfo> servers, String topic) {
        awaitAll(servers, replicas -> replicas.indexOf(topic) >= 0);
    }

    /** Waits a limited time until no server that responds has a replica of this topic. */
    void awaitGone(List<ServerInfo> servers, String topic) {
        awaitAll(servers, replicas -> replicas.indexOf(topic) < 0);
    }

    private void awaitAll(List<ServerInfo> servers, Predicate<Value.Struct> condition) {
        long deadlineNs = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (request(servers, false).stream()
                        .anyMatch(response -> response.error() == null && !condition.test(response.replicas()))
                && System.nanoTime() - deadlineNs < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(AWAIT_POLL.toNanos());
        }
    }

    private Response request(ServerInfo server, boolean hashes) {
        if (server.address().equals(self.address())) {
            return new Response(server, report(hashes), null);
        }
        try {
            Member.Reply reply = self.get(
                    server.address(), ClusterHandler.PATH + "?hashes=" + hashes, hashes ? HASH_TIMEOUT : TIMEOUT);
            return reply.status() == 200
                    ? new Response(server, (Value.Struct) Json.parse(reply.body()), null)
                    : new Response(server, Value.Struct.EMPTY, "it responds with the status " + reply.status());
        } catch (IbidException e) {
            return new Response(server, Value.Struct.EMPTY, e.getMessage());
        }
    }

    /** Returns this server's own report. */
    Value.Struct report(boolean hashes) {
        if (!hashes) {
            return ReplicaReport.of(replicas.allSlots(), replicas.archive(), false);
        }
        hashing.lock();
        try {
            return ReplicaReport.of(replicas.allSlots(), replicas.archive(), true);
        } finally {
            hashing.unlock();
        }
    }
}
