package io.ibid.cli.service;

import io.ibid.cli.options.Address;
import io.ibid.cluster.feed.KafkaSinkType;
import io.ibid.cluster.node.ClusterNode;
import io.ibid.cluster.node.NodeOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.util.List;

/** {@code serve --kafka}: runs one server of a cluster, until the process is stopped. */
final class ClusterProcess {
    private ClusterProcess() {}

    static int serve(ServiceLifecycle lifecycle, NodeOptions cluster, ServerOptions http, Address peerPort)
            throws InterruptedException {
        ClusterNode node = lifecycle.own(ClusterNode.open(cluster));
        http.sinkTypes(List.of(new KafkaSinkType(cluster.kafka())));
        Server server = Server.start(node, http.extraMeters(node.meters()));
        lifecycle.announce(server, http);
        lifecycle.announcePeerPort(server.listenForPeers(peerPort.toString()));
        node.awaitReady(server);
        return lifecycle.serve();
    }
}
