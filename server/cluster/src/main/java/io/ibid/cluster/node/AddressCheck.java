package io.ibid.cluster.node;

import io.ibid.cluster.node.ClusterReport.Response;
import io.ibid.cluster.placement.ServerInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Probes each new server until it has responded once. A server that stays in the group and never responds has a wrong
 * address. Confined to one thread.
 */
final class AddressCheck {
    /** The failed probes before a warning. A server that has died leaves the group sooner than that. */
    private static final int FAILURES_TO_WARN = 3;

    private static final int REACHED = -1;

    private final Function<List<ServerInfo>, List<Response>> requestStatus;
    private final Map<ServerInfo, Integer> failures = new HashMap<>();

    AddressCheck(Function<List<ServerInfo>, List<Response>> requestStatus) {
        this.requestStatus = requestStatus;
    }

    /**
     * Probes the servers that have not responded yet, and returns the new warnings. Each server gets at most one
     * warning.
     */
    List<String> run(List<ServerInfo> servers) {
        failures.keySet().retainAll(servers);
        List<ServerInfo> unreached = servers.stream()
                .filter(server -> failures.getOrDefault(server, 0) != REACHED)
                .toList();
        List<String> warnings = new ArrayList<>();
        for (Response response : requestStatus.apply(unreached)) {
            if (response.error() == null) {
                failures.put(response.server(), REACHED);
            } else if (failures.merge(response.server(), 1, Integer::sum) == FAILURES_TO_WARN) {
                warnings.add(
                        "Requests cannot be forwarded to " + response.server().url() + ": " + response.error()
                                + ". Check its --cluster-address, and any firewall");
            }
        }
        return warnings;
    }
}
