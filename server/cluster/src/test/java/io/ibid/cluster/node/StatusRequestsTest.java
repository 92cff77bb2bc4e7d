package io.ibid.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.placement.ServerInfo;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.forward.Barrier;
import io.ibid.server.forward.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StatusRequestsTest {
    private final AtomicInteger requestsToSlow = new AtomicInteger();

    @Test
    void a_creation_waits_for_a_server_that_is_behind_but_not_for_one_that_fails() {
        List<ServerInfo> servers = List.of(server("slow"), server("failing"));
        new StatusRequests(new Asker(), null).awaitKnown(servers, "topic");
        assertThat(requestsToSlow).hasValue(2);
    }

    private static ServerInfo server(String name) {
        return new ServerInfo(name, name, "http://" + name, "demo", "0");
    }

    /** The server {@code slow} learns of the topic after one request. */
    private final class Asker implements Member {
        @Override
        public Reply get(String address, String target, Duration timeout) {
            if (address.equals("failing")) {
                return new Reply(503, "");
            }
            return new Reply(200, requestsToSlow.incrementAndGet() == 1 ? "{}" : "{\"topic\": {}}");
        }

        @Override
        public String address() {
            return "self";
        }

        @Override
        public String url() {
            return "http://self";
        }

        @Override
        public void serve(OpenDatabase database, Barrier barrier) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void release(String databaseId) {
            throw new UnsupportedOperationException();
        }
    }
}
