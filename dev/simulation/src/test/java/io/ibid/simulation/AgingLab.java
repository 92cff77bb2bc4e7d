package io.ibid.simulation;

import io.ibid.core.database.Database;
import io.ibid.core.value.Value;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.years.MeteredPeer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A server and devices whose disk, heap, reads and traffic are measured. */
final class AgingLab {
    static final long DAY_SECONDS = 86_400;

    private final VirtualTime time = new VirtualTime();
    private final SimulatedNetwork network = MeteredPeer.network(time);
    final MeteredPeer server = new MeteredPeer(time, network, 0);
    private int devices;
    private long sentBytes;

    AgingLab() {
        network.tap((from, to, frame) -> sentBytes += frame.length);
        Database database = server.peer().start(List.of(), List.of()).database();
        database.listen(database.attachments().fetchAutomatically());
    }

    /** Returns a device that has synced the collection {@code jobs}. */
    MeteredPeer device() {
        MeteredPeer device = new MeteredPeer(time, network, ++devices);
        restart(device, 0);
        connect(device);
        return device;
    }

    /** Kills the device, and starts it offline after so many days. */
    void restart(MeteredPeer device, long days) {
        device.peer().die(false);
        pass(days * DAY_SECONDS);
        device.peer().start(List.of(), List.of("SELECT * FROM jobs"));
    }

    void connect(MeteredPeer device) {
        device.database().sync().connect(server.peer().address());
        pass(2);
    }

    void pass(long seconds) {
        time.runUntil(time.nowUs() + TimeUnit.SECONDS.toMicros(seconds));
    }

    long bytesWhile(Runnable work) {
        long before = sentBytes;
        work.run();
        return sentBytes - before;
    }

    static void insertJobs(MeteredPeer peer, int count) {
        Value job = Value.Struct.EMPTY.with("state", Value.of("open"));
        peer.execute("INSERT INTO jobs DOCUMENTS (:a)", new Value.Array(Collections.nCopies(count, job)));
    }
}
