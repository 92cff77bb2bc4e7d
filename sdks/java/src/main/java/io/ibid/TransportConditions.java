package io.ibid;

import io.ibid.core.sync.status.AddressStatus;
import io.ibid.peer.sdk.Watches;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.radio.Radio.Problem;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.radio.RadioStatus;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The conditions of the transports of one instance. Thread-safe. */
final class TransportConditions {
    private static final long POLL_MS = 200;

    private final Watches watches;
    private final Supplier<List<AddressStatus>> addresses;
    private volatile Map<DittoConditionSource, DittoTransportCondition> conditions = Map.of();

    /** @param addresses the state of the configured addresses */
    TransportConditions(Watches watches, Supplier<List<AddressStatus>> addresses) {
        this.watches = watches;
        this.addresses = addresses;
        set(DittoConditionSource.Bluetooth, DittoTransportCondition.NoBleHardware);
        set(DittoConditionSource.WifiAware, DittoTransportCondition.WifiDisabled);
    }

    synchronized void set(DittoConditionSource source, DittoTransportCondition condition) {
        Map<DittoConditionSource, DittoTransportCondition> changed = new EnumMap<>(DittoConditionSource.class);
        changed.putAll(conditions);
        changed.put(source, condition);
        conditions = Collections.unmodifiableMap(changed);
    }

    /** Like {@link #set}, but a transport that has never had a condition stays without one. */
    synchronized void replace(DittoConditionSource source, DittoTransportCondition condition) {
        if (conditions.containsKey(source)) {
            set(source, condition);
        }
    }

    void setRadio(RadioStatus radio) {
        boolean isBluetooth = radio.kind() == RadioKind.BLUETOOTH;
        DittoConditionSource source = isBluetooth ? DittoConditionSource.Bluetooth : DittoConditionSource.WifiAware;
        DittoTransportCondition absent = conditionOf(Problem.Kind.NO_ADAPTER, isBluetooth);
        set(
                source,
                switch (radio.state()) {
                    case NO_DRIVER -> absent;
                    case STOPPED, DISABLED ->
                        conditions.get(source) == absent ? absent : DittoTransportCondition.Unknown;
                    case NO_CREDENTIAL, STARTING -> DittoTransportCondition.Unknown;
                    case BLOCKED, ON ->
                        radio.problems().isEmpty()
                                ? DittoTransportCondition.Ok
                                : conditionOf(radio.problems().get(0).kind(), isBluetooth);
                });
    }

    private static DittoTransportCondition conditionOf(Problem.Kind problem, boolean isBluetooth) {
        return switch (problem) {
            case NO_ADAPTER ->
                isBluetooth ? DittoTransportCondition.NoBleHardware : DittoTransportCondition.WifiDisabled;
            case SWITCHED_OFF ->
                isBluetooth ? DittoTransportCondition.BleDisabled : DittoTransportCondition.WifiDisabled;
            case NO_SCAN_PERMISSION ->
                isBluetooth ? DittoTransportCondition.NoBleCentralPermission : DittoTransportCondition.GenericFailure;
            case NO_ADVERTISE_PERMISSION ->
                isBluetooth
                        ? DittoTransportCondition.NoBlePeripheralPermission
                        : DittoTransportCondition.GenericFailure;
            case UNAVAILABLE -> DittoTransportCondition.TemporarilyUnavailable;
            case UNSTABLE_LINKS, TRACKABLE -> DittoTransportCondition.Ok;
        };
    }

    /**
     * Returns the conditions that were set, with the outcome of dialling for each transport that has no failure of its
     * own.
     */
    private Map<DittoConditionSource, DittoTransportCondition> current() {
        Map<DittoConditionSource, DittoTransportCondition> dialled = new EnumMap<>(DittoConditionSource.class);
        for (AddressStatus status : addresses.get()) {
            DittoConditionSource source =
                    ServerAddress.isUrl(status.address()) ? DittoConditionSource.WebSocket : DittoConditionSource.Tcp;
            if (status.isConnected()) {
                dialled.put(source, DittoTransportCondition.Ok);
            } else if (status.failure() != null) {
                dialled.putIfAbsent(source, DittoTransportCondition.CannotEstablishConnection);
            }
        }
        Map<DittoConditionSource, DittoTransportCondition> current = new EnumMap<>(conditions);
        dialled.forEach((source, outcome) ->
                current.merge(source, outcome, (set, unused) -> set == DittoTransportCondition.Ok ? outcome : set));
        return current;
    }

    DittoAsyncCancellable observe(Ditto.TransportConditionListener listener) {
        Map<DittoConditionSource, DittoTransportCondition> reported = new EnumMap<>(DittoConditionSource.class);
        return watches.watch(POLL_MS, this::current, now -> {
            for (DittoConditionSource source : DittoConditionSource.values()) {
                DittoTransportCondition condition = now.getOrDefault(source, DittoTransportCondition.Unknown);
                if ((now.containsKey(source) || reported.containsKey(source))
                        && reported.put(source, condition) != condition) {
                    listener.onTransportConditionChanged(new DittoTransportConditionEvent(source, condition));
                }
            }
        })::cancel;
    }
}
