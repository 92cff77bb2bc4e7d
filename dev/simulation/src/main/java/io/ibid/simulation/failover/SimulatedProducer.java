package io.ibid.simulation.failover;

import io.ibid.core.replication.LogClient;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/** A server's producer. It queues records, and sends them in order and no faster than the log's quota allows. */
final class SimulatedProducer implements LogClient {
    private final VirtualTime time;
    private final SimulatedLog log;
    private final ServerProcess process;
    private final BooleanSupplier isMute;
    private final ArrayDeque<byte[]> queue = new ArrayDeque<>();
    private long throttledUntilUs;
    private int inFlight;
    private long settledEnd;

    /** @param isMute whether this server's records are currently lost */
    SimulatedProducer(VirtualTime time, SimulatedLog log, ServerProcess process, BooleanSupplier isMute) {
        this.time = time;
        this.log = log;
        this.process = process;
        this.isMute = isMute;
    }

    /** Makes the broker accept no records for a while. No record is lost. */
    void stallFor(long us) {
        throttledUntilUs = time.nowUs() + us;
        process.after(us, this::send);
    }

    @Override
    public void append(byte[] record) {
        if (process.isUp() && !isMute.getAsBoolean()) {
            queue.add(record);
            send();
        }
    }

    private void send() {
        while (!queue.isEmpty() && time.nowUs() >= throttledUntilUs) {
            byte[] record = queue.remove();
            inFlight++;
            log.append(record, process::isUp, () -> {
                inFlight--;
                settledEnd = log.end();
            });
            if (log.transferUs(record) > 0) {
                stallFor(log.transferUs(record));
            }
        }
    }

    @Override
    public boolean isSettledBefore(long offset) {
        return queue.isEmpty() && inFlight == 0 && settledEnd <= offset;
    }

    @Override
    public void discardUnsent() {
        queue.clear();
    }

    @Override
    public void reconnect(String reason) {
        discardUnsent();
    }
}
