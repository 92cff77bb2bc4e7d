package io.ibid.bluez;

import io.ibid.bluez.Connections.Lease;
import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.radio.gatt.GattProfile;
import io.ibid.peer.radio.gatt.GattStream;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.freedesktop.dbus.DBusPath;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The listening side of an adapter: the GATT service, and an L2CAP socket if the system allows one. */
final class Acceptor {
    private static final Logger log = Logs.of(Acceptor.class);

    private static final Exports.Application APPLICATION = new Exports.Application("/io/ibid/gatt");
    private static final long DIAL_SECONDS = 30;

    private final Daemon daemon;
    private final String adapter;
    private final Connections connections;
    private final DittoRadio.Listener listener;

    /** The devices that have read {@code info}, and have yet to open their stream. */
    private final Map<String, Lease> dialling = new ConcurrentHashMap<>();

    /** Each stream over GATT, with its device. */
    private final Map<GattStream, String> streams = new ConcurrentHashMap<>();

    private volatile @Nullable L2capSocket socket;
    private volatile byte[] advertisement = {};
    private boolean isListening;

    Acceptor(Daemon daemon, String adapter, Connections connections, DittoRadio.Listener listener) {
        this.daemon = daemon;
        this.adapter = adapter;
        this.connections = connections;
        this.listener = listener;
    }

    /** Idempotent. Only the radio's thread listens and closes. */
    void listen(byte[] advertised) throws IOException {
        advertisement = advertised;
        if (isListening) {
            return;
        }
        daemon.bus().export(APPLICATION);
        daemon.bus().export(new Exports.InfoCharacteristic(APPLICATION.infoPath(), this));
        daemon.bus().export(new Exports.StreamCharacteristic(APPLICATION.streamPath(), this));
        isListening = true;
        try {
            daemon.call(
                    adapter,
                    Daemon.GATT_MANAGER,
                    "RegisterApplication",
                    "oa{sv}",
                    new DBusPath(APPLICATION.getObjectPath()),
                    Map.of());
        } catch (IOException failed) {
            close(); // a call that has timed out may still succeed
            throw failed;
        }
        try {
            L2capSocket listening = L2capSocket.listen(Address.of(daemon, adapter, Daemon.ADAPTER));
            socket = listening;
            Threads.start("ibid-bluez-accept", () -> acceptChannels(listening));
        } catch (IOException refused) {
            log.info("Bluetooth uses GATT, because listening for L2CAP channels failed: {}", refused.getMessage());
        }
    }

    private void acceptChannels(L2capSocket listening) {
        try (listening) {
            while (true) {
                try {
                    onChannel(listening.accept());
                } catch (L2capSocket.ShortageException passing) {
                    log.debug("Accepting an L2CAP channel failed, and is retried: {}", passing.getMessage());
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                }
            }
        } catch (IOException ended) {
            if (socket != null) {
                socket = null;
                log.info("Bluetooth uses GATT, because accepting L2CAP channels failed: {}", ended.getMessage());
            }
        }
    }

    private void onChannel(L2capSocket channel) {
        try {
            L2capStream stream = new L2capStream(channel);
            listener.onAccepted(stream.heldBy(leaseForStream(Daemon.devicePath(adapter, channel.remoteAddress()))));
        } catch (IOException refused) {
            log.debug("An L2CAP channel was refused: {}", refused.getMessage());
            channel.close();
        }
    }

    byte[] onInfoRead(String device) throws IOException {
        Lease lease = leaseForStream(device);
        dialling.put(device, lease);
        lease.onEnd(() -> dialling.remove(device, lease));
        lease.expireAfter(DIAL_SECONDS);
        L2capSocket listening = socket;
        return GattProfile.info(listening == null ? GattProfile.NO_PSM : listening.psm(), advertisement);
    }

    /** The new lease replaces that of the device's dial. */
    private Lease leaseForStream(String device) throws IOException {
        Lease lease = connections.lease(device);
        Lease dial = dialling.remove(device);
        if (dial != null) {
            dial.release();
        }
        return lease;
    }

    void onPiece(String device, byte[] piece) {
        Notifications carrier = new Notifications();
        GattStream opened = GattStream.accept(piece, carrier);
        if (opened == null) {
            streams.forEach((stream, sender) -> {
                if (sender.equals(device)) {
                    stream.receive(piece);
                }
            });
            return;
        }
        try {
            Lease lease = leaseForStream(device);
            carrier.lease = lease;
            streams.put(opened, device);
            lease.onEnd(() -> {
                streams.remove(opened);
                opened.fail("the Bluetooth connection has ended");
            });
            listener.onAccepted(new DittoByteStream(opened.input(), opened.output()));
        } catch (IOException refused) {
            log.debug("A GATT stream was refused: {}", refused.getMessage());
        }
    }

    void close() {
        L2capSocket listening = socket;
        socket = null;
        if (listening != null) {
            listening.close();
        }
        if (isListening) {
            isListening = false;
            daemon.release(
                    adapter,
                    Daemon.GATT_MANAGER,
                    "UnregisterApplication",
                    "o",
                    new DBusPath(APPLICATION.getObjectPath()));
        }
    }

    private final class Notifications implements GattStream.Carrier {
        /** Set before the stream can end. */
        volatile @Nullable Lease lease;

        @Override
        public void send(byte[] piece) throws IOException {
            daemon.bus().announce(APPLICATION.streamPath(), Daemon.CHARACTERISTIC, "Value", piece);
        }

        @Override
        public void disconnect() {
            Objects.requireNonNull(lease).release();
        }
    }
}
