package io.ibid.cluster.node;

import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.Leadership;
import io.ibid.runtime.version.Release;
import io.ibid.server.forward.Barrier;
import io.ibid.server.forward.Member;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the HTTP server serve a database while the local replica leads it. */
record ServingListener(Member server, NodeOptions options, Supplier<List<String>> serverVersions)
        implements Replica.Listener {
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
        database.cluster()
                .setHasOlderReplica(() -> serverVersions.get().stream().anyMatch(Release::isBefore040));
        database.cluster().deferRebuildWhile(() -> serverVersions.get().stream().anyMatch(Release::isBefore050));
        database.cluster().rejectSchemaWhile(() -> serverVersions.get().stream().anyMatch(Release::isBefore050));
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
