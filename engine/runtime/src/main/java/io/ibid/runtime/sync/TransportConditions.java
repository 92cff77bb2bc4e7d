package io.ibid.runtime.sync;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.sync.status.AddressStatus;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.radio.Radio.Problem;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.radio.RadioStatus;
import io.ibid.runtime.watch.Watched;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The conditions of the transports of one database. Loop only, except for the constructor and {@link #current}. */
public final class TransportConditions {
    /** The names are those of Ditto's API. */
    public enum Source {
        Bluetooth,
        Tcp,
        Mdns,
        WifiAware,
        WebSocket
    }

    /** The names are those of Ditto's API. */
    public enum Condition {
        Unknown,
        Ok,
        GenericFailure,
        MdnsFailure,
        TcpListenFailure,
        NoBleCentralPermission,
        NoBlePeripheralPermission,
        CannotEstablishConnection,
        BleDisabled,
        NoBleHardware,
        WifiDisabled,
        TemporarilyUnavailable
    }

    /** Receives the change of one condition. */
    public interface Listener<E extends Exception> {
        void onChanged(Source source, Condition condition) throws E;
    }

    /** The conditions that one listener has received. One thread at a time. */
    public static final class Reported {
        private final Map<Source, Condition> reported = new EnumMap<>(Source.class);

        /** Passes the conditions that differ from the last ones to the listener. */
        public <E extends Exception> void update(Map<Source, Condition> now, Listener<E> listener) throws E {
            for (Source source : Source.values()) {
                Condition condition = now.getOrDefault(source, Condition.Unknown);
                if ((now.containsKey(source) || reported.containsKey(source))
                        && reported.put(source, condition) != condition) {
                    listener.onChanged(source, condition);
                }
            }
        }
    }

    /** Why a part of the configuration cannot be used. */
    record Failure(Source source, RuntimeException cause) {}

    private final Supplier<List<AddressStatus>> addresses;
    private final Map<Source, Condition> conditions = new EnumMap<>(Source.class);
    private final Watched<Map<Source, Condition>> current;

    /** @param addresses the state of the configured addresses. A change of it must notify {@link #current} */
    TransportConditions(Executor loop, Supplier<List<AddressStatus>> addresses) {
        this.addresses = addresses;
        this.current = new Watched<>(loop, this::withDials);
        set(Source.Bluetooth, Condition.NoBleHardware);
        set(Source.WifiAware, Condition.WifiDisabled);
    }

    /** Returns the condition of each transport that has one. */
    public Watched<Map<Source, Condition>> current() {
        return current;
    }

    private void set(Source source, Condition condition) {
        conditions.put(source, condition);
        current.mayHaveChanged();
    }

    /** Like {@link #set}, but a transport that has never had a condition stays without one. */
    private void replace(Source source, Condition condition) {
        if (conditions.containsKey(source)) {
            set(source, condition);
        }
    }

    void setOk(Source source) {
        set(source, Condition.Ok);
    }

    void setFailure(Failure failure) {
        boolean isListener =
                failure.cause() instanceof IbidException known && known.code() == ErrorCode.TRANSPORT_LISTEN_FAILED;
        set(failure.source(), isListener ? Condition.TcpListenFailure : Condition.GenericFailure);
    }

    /** Undoes {@link #setFailure}. */
    void clearFailures() {
        for (Source source : List.of(Source.Tcp, Source.WebSocket)) {
            if (conditions.get(source) != Condition.Ok) {
                conditions.remove(source);
            }
        }
        current.mayHaveChanged();
    }

    public void setLan(LanStatus.State state) {
        switch (state) {
            case ON -> set(Source.Mdns, Condition.Ok);
            case FAILED -> set(Source.Mdns, Condition.MdnsFailure);
            case NO_INTERFACE -> replace(Source.Mdns, Condition.TemporarilyUnavailable);
            case STOPPED, DISABLED, NO_CREDENTIAL -> replace(Source.Mdns, Condition.Unknown);
        }
    }

    public void setRadio(RadioStatus radio) {
        boolean isBluetooth = radio.kind() == RadioKind.BLUETOOTH;
        Source source = isBluetooth ? Source.Bluetooth : Source.WifiAware;
        Condition absent = conditionOf(Problem.Kind.NO_ADAPTER, isBluetooth);
        set(
                source,
                switch (radio.state()) {
                    case NO_DRIVER -> absent;
                    case STOPPED, DISABLED -> conditions.get(source) == absent ? absent : Condition.Unknown;
                    case NO_CREDENTIAL, STARTING -> Condition.Unknown;
                    case BLOCKED, ON ->
                        radio.problems().isEmpty()
                                ? Condition.Ok
                                : conditionOf(radio.problems().get(0).kind(), isBluetooth);
                });
    }

    private static Condition conditionOf(Problem.Kind problem, boolean isBluetooth) {
        return switch (problem) {
            case NO_ADAPTER -> isBluetooth ? Condition.NoBleHardware : Condition.WifiDisabled;
            case SWITCHED_OFF -> isBluetooth ? Condition.BleDisabled : Condition.WifiDisabled;
            case NO_SCAN_PERMISSION -> isBluetooth ? Condition.NoBleCentralPermission : Condition.GenericFailure;
            case NO_ADVERTISE_PERMISSION ->
                isBluetooth ? Condition.NoBlePeripheralPermission : Condition.GenericFailure;
            case UNAVAILABLE -> Condition.TemporarilyUnavailable;
            case UNSTABLE_LINKS, TRACKABLE -> Condition.Ok;
        };
    }

    /**
     * Returns the conditions that were set, with the outcome of dialling for each transport that has no failure of its
     * own.
     */
    private Map<Source, Condition> withDials() {
        Map<Source, Condition> dialled = new EnumMap<>(Source.class);
        for (AddressStatus status : addresses.get()) {
            Source source = ServerAddress.isUrl(status.address()) ? Source.WebSocket : Source.Tcp;
            if (status.isConnected()) {
                dialled.put(source, Condition.Ok);
            } else if (status.failure() != null) {
                dialled.putIfAbsent(source, Condition.CannotEstablishConnection);
            }
        }
        Map<Source, Condition> all = new EnumMap<>(conditions);
        dialled.forEach(
                (source, outcome) -> all.merge(source, outcome, (set, unused) -> set == Condition.Ok ? outcome : set));
        return all;
    }
}
