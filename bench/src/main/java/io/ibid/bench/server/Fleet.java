package io.ibid.bench.server;

import io.ibid.bench.BenchmarkFailure;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.SocketFactory;

/** Connects {@link LightDevice}s to a server, and keeps them connected, each on a virtual thread. Confined to one thread. */
final class Fleet implements Closeable {
    /** Few devices connect at once, so that no handshake or keepalive times out behind the others. */
    private static final int WORKERS = 4;

    private final SocketFactory sockets;
    private final int port;
    private final Queue<LightDevice> devices = new ConcurrentLinkedQueue<>();
    private final Queue<Exception> disconnects = new ConcurrentLinkedQueue<>();

    Fleet(SocketFactory sockets, int port) {
        this.sockets = sockets;
        this.port = port;
    }

    List<DeviceLogin> logIn(int count) throws InterruptedException {
        return Workers.run(WORKERS, worker -> {
                    List<DeviceLogin> logins = new ArrayList<>();
                    try (HttpConnection connection = new HttpConnection(sockets, port)) {
                        for (int i = worker; i < count; i += WORKERS) {
                            logins.add(DeviceLogin.ofNewDevice(connection));
                        }
                    }
                    return logins;
                })
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Returns when all these devices have synced. */
    void connect(List<DeviceLogin> logins) throws InterruptedException {
        Workers.run(WORKERS, worker -> {
            for (int i = worker; i < logins.size(); i += WORKERS) {
                connect(logins.get(i), i % ServerProcess.STORES);
            }
            return worker;
        });
    }

    private void connect(DeviceLogin login, int store) throws IOException {
        LightDevice device = new LightDevice(new WebSocket(sockets, port, "/_ditto"), login, store);
        devices.add(device);
        device.sync();
        Thread.startVirtualThread(() -> {
            try {
                device.idle();
            } catch (IOException | RuntimeException e) {
                disconnects.add(e);
            }
        });
    }

    /** @param sessions the connected devices as the server counts them */
    void requireAllConnected(long sessions) {
        if (!disconnects.isEmpty() || sessions != devices.size()) {
            throw new BenchmarkFailure("the server has " + sessions + " sessions for " + devices.size() + " devices"
                    + (disconnects.isEmpty() ? "" : "; the first disconnect: " + disconnects.peek()));
        }
    }

    @Override
    public void close() throws IOException {
        for (LightDevice device : devices) {
            device.close();
        }
    }
}
