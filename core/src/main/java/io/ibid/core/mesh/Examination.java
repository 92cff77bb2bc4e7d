package io.ibid.core.mesh;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Looks at the signatures of records that have come, off the loop and one lot after the other. Of each owner the latest record waits, and no
 * more of them all than a partner may fill the memory with. Loop only.
 */
final class Examination {
    private static final Logger log = Logs.of(Examination.class);

    private final Signatures signatures;
    private final Offload offload;
    private final BiConsumer<Exchange, SignedRecord> genuine;
    private final Runnable done;
    private SortedMap<PeerKey, Received> waiting = new TreeMap<>();
    private long bytes;
    private boolean isBusy;
    /** Who forges one record may forge thousands; the log says it once. */
    private boolean hasTold;

    private record Received(Exchange from, SignedRecord record) {}

    /**
     * @param genuine told of each record that its owner has signed, and from whom it came
     * @param done told when a lot of them was
     */
    Examination(Signatures signatures, Offload offload, BiConsumer<Exchange, SignedRecord> genuine, Runnable done) {
        this.signatures = signatures;
        this.offload = offload;
        this.genuine = genuine;
        this.done = done;
    }

    void add(Exchange from, SignedRecord record) {
        PeerKey owner = record.record().owner();
        Received before = waiting.get(owner);
        boolean isLatest = before == null
                || record.record().version().isAfter(before.record().record().version());
        if (isLatest && !ChannelThreshold.PRESENCE_UNVERIFIED_BYTES.isExceededBy(bytes + record.bytes().length)) {
            bytes += record.bytes().length;
            waiting.put(owner, new Received(from, record));
        }
    }

    void begin() {
        if (isBusy || waiting.isEmpty()) {
            return;
        }
        isBusy = true;
        List<Received> lot = List.copyOf(waiting.values());
        waiting = new TreeMap<>();
        bytes = 0;
        List<Received> signed = new ArrayList<>();
        offload.run(
                () -> lot.stream()
                        .filter(received -> received.record().isGenuine(signatures))
                        .forEach(signed::add),
                failure -> {
                    isBusy = false;
                    if (failure != null) {
                        log.warn("{} records of presence could not be checked, and are left out", lot.size(), failure);
                        signed.clear();
                    } else if (signed.size() < lot.size()) {
                        log.atLevel(hasTold ? Level.DEBUG : Level.WARN)
                                .log(
                                        "{} of {} records of presence are not signed by the peer that they are about, and left out",
                                        lot.size() - signed.size(),
                                        lot.size());
                        hasTold = true;
                    }
                    signed.forEach(received -> genuine.accept(received.from(), received.record()));
                    done.run();
                    begin();
                });
    }
}
