package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.logging.Excerpt;
import io.ibid.runtime.sync.SyncLifecycle;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The calls {@code discovery.*}, with which an application replaces mDNS by its platform's DNS-SD. Loop only. */
final class DiscoveryCalls {
    static final int NETWORKS_MAX = 64;
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    private final SyncControl sync;
    private final SyncLifecycle lifecycle;

    /** The discovery that a client runs; null if no client runs one. */
    private @Nullable AppDiscovery served;

    DiscoveryCalls(SyncControl sync, SyncLifecycle lifecycle) {
        this.sync = sync;
        this.lifecycle = lifecycle;
    }

    void register(Calls calls) {
        calls.register("discovery.serve", this::serve);
        calls.register("discovery.setNetworks", this::setNetworks);
        calls.register("discovery.found", this::onFound);
    }

    /** The end of the watch does not bring mDNS back, because the platform may forbid multicast. */
    private void serve(Call watch) {
        if (served != null) {
            throw new IbidException(ErrorCode.VALIDATION, "Another watch serves the discovery; cancel it first");
        }
        AppDiscovery discovery = new AppDiscovery(watch);
        served = discovery;
        watch.onCancel(() -> {
            served = null;
            discovery.setNetworks(List.of());
        });
        lifecycle.changeHost(() -> sync.setDiscovery(discovery));
    }

    private AppDiscovery served() {
        if (served == null) {
            throw new IbidException(ErrorCode.VALIDATION, "No watch serves the discovery; start discovery.serve first");
        }
        return served;
    }

    private void setNetworks(Call request) {
        served().setNetworks(Arguments.objects(request, "networks", NETWORKS_MAX).stream()
                .map(DiscoveryCalls::network)
                .toList());
        request.reply(Value.NULL);
    }

    private static AppDiscovery.Network network(Fields fields) {
        List<String> addresses = fields.texts("addresses");
        if (addresses.isEmpty()) {
            throw Fields.invalid("addresses", "an array of at least one IP address");
        }
        return new AppDiscovery.Network(
                fields.text("name"),
                addresses.stream().map(DiscoveryCalls::literal).toList());
    }

    /** Parses an IP address without its scope. The JDK looks up neither a dotted quad nor a string in brackets. */
    private static InetAddress literal(String text) {
        try {
            return InetAddress.getByName(
                    IPV4.matcher(text).matches() ? text : "[" + text.replaceFirst("%.*", "") + "]");
        } catch (UnknownHostException e) {
            throw Fields.invalid("addresses", "IP addresses, unlike " + Excerpt.of(text));
        }
    }

    private void onFound(Call request) {
        Value.Struct given = request.struct("attributes");
        Fields texts = () -> given;
        Map<String, String> attributes = new LinkedHashMap<>();
        for (int i = 0; i < given.size(); i++) {
            attributes.put(given.name(i), texts.text(given.name(i)));
        }
        long ttlMs = request.integer("ttlMs", 0, Long.MAX_VALUE);
        served().onFound(request.text("network"), request.text("name"), attributes, ttlMs);
        request.reply(Value.NULL);
    }
}
