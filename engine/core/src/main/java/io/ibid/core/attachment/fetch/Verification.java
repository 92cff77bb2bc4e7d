package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/**
 * Lets workers hash and write the chunks of one fetch. A task has one chunk while the workers keep up, and several when
 * they do not, because handing over a task costs a notable share of its work. Loop only.
 */
final class Verification {

    private final Fetches all;
    private final Fetch fetch;
    private final PartialDownload download;
    private final List<Waiting> waiting = new ArrayList<>();
    private int workers;

    /**
     * The chunks that workers have. A copy from a second source waits meanwhile, because an encrypted file gets other
     * bytes with each write.
     */
    private final BitSet writing = new BitSet();

    private record Waiting(Source source, BlobMessage.Data chunk) {}

    Verification(Fetches all, Fetch fetch, PartialDownload download) {
        this.download = download;
        this.all = all;
        this.fetch = fetch;
    }

    void add(Source source, BlobMessage.Data chunk) {
        source.checking++;
        waiting.add(new Waiting(source, chunk));
        if (!ChannelThreshold.ATTACHMENT_HASHING_WORKERS.isReachedBy(workers)) {
            work();
        }
    }

    /** Removes the chunks for the next task, and drops the copies of those that are written already. */
    private List<Waiting> takeBatch() {
        List<Waiting> some = new ArrayList<>();
        Iterator<Waiting> rest = waiting.iterator();
        while (rest.hasNext() && !ChannelThreshold.ATTACHMENT_HASHING_BATCH_CHUNKS.isReachedBy(some.size())) {
            Waiting next = rest.next();
            int chunk = next.chunk().chunk();
            if (download.present.get(chunk)) {
                rest.remove();
                release(next);
            } else if (!writing.get(chunk)) {
                some.add(next);
                writing.set(chunk);
                rest.remove();
            }
        }
        return some;
    }

    private void work() {
        List<Waiting> some = takeBatch();
        if (some.isEmpty()) {
            return;
        }
        BitSet right = new BitSet();
        Runnable hashing = () -> {
            TreeHash hash = new TreeHash();
            for (int i = 0; i < some.size(); i++) {
                right.set(i, download.put(hash, some.get(i).chunk()));
            }
        };
        workers++;
        all.inventory.env.offload().run(hashing, failure -> {
            workers--;
            some.forEach(done -> writing.clear(done.chunk().chunk()));
            some.forEach(this::release);
            if (fetch.hasStopped()) {
                fetch.closeIfIdle();
            } else if (failure != null) {
                all.fail(fetch, failure);
            } else {
                for (int i = 0; i < some.size() && !fetch.hasStopped(); i++) {
                    Waiting done = some.get(i);
                    fetch.onVerified(done.source(), done.chunk().chunk(), right.get(i));
                }
                if (!waiting.isEmpty()) {
                    work();
                    all.assign(); // a dropped copy has freed capacity
                }
            }
        });
    }

    private void release(Waiting chunk) {
        if (--chunk.source().checking < 0) {
            throw new AssertionError("more chunks of " + fetch.id + " have left the verification than entered it");
        }
        all.released(1);
    }

    boolean isIdle() {
        return workers == 0;
    }

    /** Drops the chunks that no worker has begun. */
    void stop() {
        waiting.forEach(this::release);
        waiting.clear();
    }
}
