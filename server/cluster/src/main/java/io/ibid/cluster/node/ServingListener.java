package io.ibid.cluster.node;

import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.Leadership;
import io.ibid.server.forward.Barrier;
import io.ibid.server.forward.Member;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the HTTP server serve a database while the local replica leads it. */
record ServingListener(Member server, NodeOptions options) implements Replica.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ServingListener.class);

    private record TermBarrier(Leadership term) implements Barrier {
        @Override
        public long mark() {
            return term.mark();
        }

        @Override
        public void await(long mark) {
            term.await(mark);
        }
    }

    @Override
    public void leading(OpenDatabase database) {
        NodeOptions.Upstream upstream =
                database.databaseId().equals(options.main().databaseId())
                        ? options.upstream()
                        : NodeOptions.Upstream.NONE;

        upstream.setUp().accept(database);
        server.serve(
                database,
                new TermBarrier(Objects.requireNonNull(database.options().leadership())));
        database.mesh().introduce(JvmMachine.described(options.name(), PeerDescription.NO_METADATA));
        if (!upstream.addresses().isEmpty()) {
            database.sync()
                    .change(
                            database.sync().listening(),
                            upstream.addresses(),
                            failure -> LOG.error("Cannot connect to the upstream: {}", failure.getMessage()));
        }
    }

    @Override
    public void steppingDown(OpenDatabase database) {
        server.release(database.databaseId());
    }

    @Override
    public void changed(ReplicaStatus status) {
        // Placement and routing poll the status.
    }
}
