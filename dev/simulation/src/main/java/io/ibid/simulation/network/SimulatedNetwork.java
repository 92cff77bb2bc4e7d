package io.ibid.simulation.network;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Inflow;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.Links;
import io.ibid.core.mesh.RadioScheduler;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The connections between the processes of a run. Like TCP, each connection delivers frames whole, once and in order,
 * and it reports the bytes of a slow frame as they arrive. A connection may be slow, or be reset at any moment, which
 * loses the frames in flight. During a partition, frames wait, dials fail, and the ends notice only by their timeouts.
 * One thread.
 */
public final class SimulatedNetwork {
    private static final int FRAME_HEADER_BYTES = 4;
    private static final long DIAL_TIMEOUT_US = 300_000;

    private final VirtualTime time;
    private final SplittableRandom random;
    private final long latencyUsMax;
    private final long bytesPerSecond;
    private final SortedMap<String, Port> ports = new TreeMap<>();
    private final SortedMap<String, Route> routes = new TreeMap<>();
    private final TreeSet<String> cut = new TreeSet<>();
    private final List<End> ends = new ArrayList<>();
    private long frames;
    private final CRC32C checksum = new CRC32C();
    private Tap tap = (from, to, frame) -> {};
    private Function<Connection, Consumer<byte[]>> listeners = connection -> frame -> {};

    private Arrivals arrivals = (end, channel, bytes) -> {};

    /** Receives the receiving end, the channel and the size of each frame, after the frame has been handled. */
    public interface Arrivals {
        void arrived(Connection end, int channel, int bytes);
    }

    /** Sees every frame that is sent. */
    public interface Tap {
        void sent(String from, String to, byte[] frame);
    }

    /** One end of a connection, through which faults can break it. */
    public interface Connection {
        String from();

        String to();

        /** Closes both ends. Frames in flight are lost. */
        void reset();

        /** Closes this end without notifying the other, which leaves a half-open connection. */
        void leaveHalfOpen();
    }

    /** A process that can be dialled. */
    public interface Port {
        /** Whether the process is running. */
        boolean isUp();

        Link.Handler accepted(Link link);

        /** Returns the credential that the process sends in HELLO, which is empty without a login. */
        default byte[] credential() {
            return new byte[0];
        }

        /** Reports that the peer at this address has rejected a credential of the process. */
        default void credentialRefused(String remote, byte[] shown) {}

        /** Whether the process exchanges its credential after the peer at this address has found it outdated. */
        default boolean exchangesCredentialAt(String remote) {
            return false;
        }

        default void credentialOutdated(byte[] shown) {}

        /** See {@link Link#refreshCredential}. */
        default void refreshCredential() {}

        /** Returns the encoded grant of a remote peer that presents this credential. */
        default byte[] authenticate(boolean claimsServer, byte[] credential) {
            return Grant.unrestricted(claimsServer).encode();
        }
    }

    /** @param bytesPerSecond the bandwidth of one direction of a connection. Frames queue for it */
    public SimulatedNetwork(VirtualTime time, SplittableRandom random, long latencyUsMax, long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
        this.time = time;
        this.random = random;
        this.latencyUsMax = latencyUsMax;
    }

    public void open(String address, Port port) {
        ports.put(address, port);
    }

    /** Makes the route's address dialable. */
    public Route add(Route route) {
        routes.put(route.address, route);
        return route;
    }

    /** Delays the route's next frames by this long, in addition to the frames that are already queued. */
    public void stall(Route route, long ms) {
        for (End end : ends) {
            if (route.equals(end.route)) {
                end.sendingUntilUs = Math.max(end.sendingUntilUs, time.nowUs()) + ms * 1_000;
            }
        }
    }

    public void tap(Tap seen) {
        tap = seen;
    }

    /** As {@link #tap}, but the earlier tap stays and sees each frame first. */
    public void addTap(Tap seen) {
        Tap earlier = tap;
        tap = (from, to, frame) -> {
            earlier.sent(from, to, frame);
            seen.sent(from, to, frame);
        };
    }

    /**
     * Sets the factory of listeners. Each end of a new connection gets its own listener for the frames that it sends.
     */
    public void listen(Function<Connection, Consumer<byte[]>> ofEach) {
        listeners = ofEach;
    }

    public void onArrival(Arrivals listener) {
        arrivals = listener;
    }

    public long frames() {
        return frames;
    }

    /**
     * A checksum of every frame sent so far, with its time, sender and receiver. A refactoring must leave it unchanged.
     */
    public long checksum() {
        return checksum.getValue();
    }

    /** Returns the network interface of one process. */
    public Links links(String from, Port process) {
        return (dialled, dialler) -> time.after(latencyUs(), () -> {
            Route route = routes.get(dialled);
            String address = route == null ? dialled : route.target;
            Port target = ports.get(address);
            if (!process.isUp()) {
                return;
            }
            if (target == null || !target.isUp() || isApart(from, address) || (route != null && !route.isUp())) {
                time.after(isApart(from, address) ? DIAL_TIMEOUT_US : latencyUs(), () -> {
                    if (process.isUp()) {
                        dialler.failed("cannot connect to " + address);
                    }
                });
                return;
            }
            join(
                    new End(from, address, true, process, route, null),
                    new End(address, from, false, target, route, null),
                    dialler);
        });
    }

    /** Makes a connection over a radio link whose handshake has ended. */
    void connect(RadioLink radio, Links.Dialler dialler) {
        String from = radio.dialler.address();
        String to = radio.listener.address();
        End near = new End(from, to, true, radio.dialler.process, null, radio);
        End far = new End(to, from, false, radio.listener.process, null, radio);
        radio.whenLost(() -> {
            near.leaveHalfOpen();
            far.leaveHalfOpen();
        });
        join(near, far, dialler);
    }

    private void join(End near, End far, Links.Dialler dialler) {
        near.other = far;
        far.other = near;
        ends.add(near);
        ends.add(far);
        far.handler = far.process.accepted(far);
        near.handler = dialler.connected(near);
    }

    private long latencyUs() {
        // Most frames are fast, and some take up to the maximum.
        return 50 + (random.nextInt(8) == 0 ? random.nextLong(latencyUsMax) : random.nextLong(latencyUsMax / 10 + 1));
    }

    // ---- faults

    /** Blocks the frames in one direction until {@link #heal}. Frames in the other direction still arrive. */
    public void cut(String from, String to) {
        cut.add(way(from, to));
    }

    /** Ends the cuts between two peers, in both directions. */
    public void heal(String a, String b) {
        cut.remove(way(a, b));
        cut.remove(way(b, a));
        for (End end : List.copyOf(ends)) {
            end.flow();
        }
    }

    public void healAll() {
        cut.clear();
        for (End end : List.copyOf(ends)) {
            end.flow();
        }
    }

    private boolean isCut(String from, String to) {
        return cut.contains(way(from, to));
    }

    /** Whether either direction is cut. */
    public boolean isApart(String a, String b) {
        return isCut(a, b) || isCut(b, a);
    }

    private static String way(String from, String to) {
        return from + " " + to;
    }

    /** Resets one connection, if there is one: frames in flight are lost. */
    public void resetOne() {
        if (!ends.isEmpty()) {
            ends.get(random.nextInt(ends.size())).reset();
        }
    }

    /** Closes one end of a random connection without notifying the other end. */
    public void leaveOneHalfOpen() {
        if (!ends.isEmpty()) {
            ends.get(random.nextInt(ends.size())).leaveHalfOpen();
        }
    }

    /**
     * Ends the connections of a process that has died.
     *
     * @param notifiesPeers whether the other ends are notified, as when only the process has died and not the device
     */
    public void died(String address, boolean notifiesPeers) {
        for (End end : List.copyOf(ends)) {
            if (end.local.equals(address)) {
                if (notifiesPeers) {
                    end.reset();
                } else {
                    end.end("power cut");
                }
            }
        }
    }

    /**
     * Passes the new credential of a process that has logged in again to the sessions of its links, as a transport
     * does.
     */
    public void renewed(String address) {
        for (End end : List.copyOf(ends)) {
            if (end.local.equals(address) && end.handler != null && !end.closing) {
                end.handler.renewed(end.credential());
            }
        }
    }

    /** A frame whose bytes arrive at an even rate between two times. */
    private record Transit(int bytes, long firstUs, long lastUs) {}

    /** One end of a connection. */
    private final class End implements Link, Connection {
        private final String local;
        private final String remote;
        private final boolean dialler;
        private final Port process;
        private final @Nullable Route route;
        private final @Nullable RadioLink radio;
        private final Consumer<byte[]> listener;
        private @Nullable End other;
        private Link.@Nullable Handler handler;
        private boolean open = true;
        private boolean closing;
        private byte[] shown = new byte[0];
        /** Whether a frame was lost while the route was down. Nothing arrives after it. */
        private boolean isSevered;

        private long sent;
        private long received;
        private long queued;
        private long sendingUntilUs;
        private long lastArrivalUs;
        private final List<byte[]> held = new ArrayList<>();
        /** The frames that are on their way to this end, in their order. */
        private final Queue<Transit> approaching = new ArrayDeque<>();

        End(
                String local,
                String remote,
                boolean dialler,
                Port process,
                @Nullable Route route,
                @Nullable RadioLink radio) {
            this.radio = radio;
            this.route = route;
            this.local = local;
            this.remote = remote;
            this.dialler = dialler;
            this.process = process;
            this.listener = listeners.apply(this);
        }

        @Override
        public String from() {
            return local;
        }

        @Override
        public String to() {
            return remote;
        }

        @Override
        public void send(byte[] frame, boolean compressible) {
            if (!open || closing || !process.isUp()) {
                return;
            }
            frames++;
            checksum.update((time.nowUs() + local + remote).getBytes(StandardCharsets.UTF_8));
            checksum.update(frame);
            sent += FRAME_HEADER_BYTES + frame.length;
            queued += frame.length;
            byte[] copy = Arrays.copyOf(frame, frame.length);
            tap.sent(route == null ? local : local + " by " + route.address, remote, copy);
            listener.accept(copy);
            if (radio != null) {
                outgoing(radio).send(FRAME_HEADER_BYTES + frame.length, () -> peer().arrive(copy));
                return;
            }
            if (route != null) {
                route.bytes += FRAME_HEADER_BYTES + frame.length;
            }
            long speed = route == null ? bytesPerSecond : route.bytesPerSecond;
            long transferUs = frame.length * 1_000_000L / speed;
            sendingUntilUs = Math.max(sendingUntilUs, time.nowUs()) + transferUs;
            long arrivalUs = Math.max(lastArrivalUs, sendingUntilUs + (route == null ? latencyUs() : route.delayUs));
            lastArrivalUs = arrivalUs;
            End to = peer();
            to.approaching.add(new Transit(frame.length, arrivalUs - transferUs, arrivalUs));
            time.after(arrivalUs - time.nowUs(), () -> {
                to.approaching.remove();
                to.arrive(copy);
            });
        }

        private RadioLink.Direction outgoing(RadioLink link) {
            return dialler ? link.fromDialler : link.fromListener;
        }

        @Override
        public Inflow inflow() {
            if (radio != null) {
                Inflow arrived = peer().outgoing(radio).inflow();
                return isCut(remote, local) ? new Inflow(arrived.bytes(), Long.MAX_VALUE) : arrived;
            }
            Transit next = approaching.peek();
            boolean isBlocked = isSevered || isCut(remote, local) || (route != null && !route.isUp());
            if (next == null || isBlocked || time.nowUs() <= next.firstUs()) {
                return new Inflow(received, Long.MAX_VALUE);
            }
            long partBytes =
                    next.bytes() * (time.nowUs() - next.firstUs()) / Math.max(1, next.lastUs() - next.firstUs());
            return new Inflow(received + partBytes, 0);
        }

        private void arrive(byte[] frame) {
            isSevered |= route != null && !route.isUp();
            if (open && !isSevered) {
                held.add(frame);
                flow();
            }
        }

        /** Delivers the frames that have arrived, unless the network is cut. */
        private void flow() {
            while (open && !held.isEmpty() && !isCut(remote, local)) {
                byte[] frame = held.removeFirst();
                received += FRAME_HEADER_BYTES + frame.length;
                End from = peer();
                from.queued -= frame.length;
                if (handler != null && process.isUp() && !closing) {
                    handler.received(frame);
                    arrivals.arrived(this, frame.length == 0 ? -1 : frame[0], FRAME_HEADER_BYTES + frame.length);
                }
                if (from.open && from.queued == 0 && from.handler != null && from.process.isUp() && !from.closing) {
                    from.handler.drained();
                }
            }
        }

        @Override
        public void close(String reason) {
            if (open && !closing) {
                closing = true;
                Runnable endBoth = () -> {
                    end(reason);
                    if (route == null || route.isUp()) {
                        peer().end("closed by the remote peer");
                    }
                };
                if (radio != null) {
                    outgoing(radio).send(0, endBoth);
                } else {
                    time.after(Math.max(lastArrivalUs - time.nowUs(), latencyUs()), endBoth);
                }
            }
        }

        @Override
        public void reset() {
            end("connection reset");
            End to = peer();
            time.after(latencyUs(), () -> to.end("connection reset"));
        }

        @Override
        public void leaveHalfOpen() {
            end("connection lost");
        }

        private void end(String reason) {
            if (open) {
                open = false;
                ends.remove(this);
                held.clear();
                if (radio != null && peer().open) {
                    radio.close();
                } else if (radio != null) {
                    radio.release();
                }
                if (handler != null && process.isUp()) {
                    handler.closed(reason);
                }
            }
        }

        private End peer() {
            if (other == null) {
                throw new AssertionError("a connection with one end");
            }
            return other;
        }

        @Override
        public long queuedBytes() {
            return route == null && radio == null ? queued : 0;
        }

        @Override
        public LinkProfile profile() {
            return radio != null ? LinkProfile.BLUETOOTH_LE : route == null ? LinkProfile.LAN : route.profile;
        }

        @Override
        public byte[] authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
            return process.authenticate(claimsServer, credential);
        }

        @Override
        public byte[] credential() {
            shown = process.credential();
            return shown;
        }

        @Override
        public void credentialRefused() {
            process.credentialRefused(remote, shown);
        }

        @Override
        public boolean exchangesCredential() {
            return process.exchangesCredentialAt(remote);
        }

        @Override
        public void credentialOutdated() {
            process.credentialOutdated(shown);
        }

        @Override
        public boolean showsOwnLogin() {
            return exchangesCredential();
        }

        @Override
        public void refreshCredential() {
            process.refreshCredential();
        }

        @Override
        public String transport() {
            return radio != null ? RadioScheduler.TRANSPORT : "simulated";
        }

        @Override
        public String remoteAddress() {
            return remote;
        }

        @Override
        public boolean isDialler() {
            return dialler;
        }

        @Override
        public long sentBytes() {
            return sent;
        }

        @Override
        public long receivedBytes() {
            return received;
        }
    }
}
