package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.threshold.ChannelThreshold;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;

/**
 * Lets workers hash and write the chunks of one fetch. A task has one chunk while the workers keep up, and several when
 * they do not, because handing over a task costs a notable share of its work. Loop only.
 */
final class Verification {

    private final Fetches all;
    private final Fetch fetch;
    private final PartialDownload download;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private int workers;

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

    private void work() {
        List<Waiting> some = new ArrayList<>();
        while (!waiting.isEmpty() && !ChannelThreshold.ATTACHMENT_HASHING_BATCH_CHUNKS.isReachedBy(some.size())) {
            some.add(waiting.remove());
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
