package io.ibid.core.attachment.store;

import static io.ibid.core.threshold.ChannelThreshold.ATTACHMENT_LISTED_ROWS;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.record.AttachmentId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The blobs whose files a read has found altered, truncated or gone. They count as missing, so a fetch or an upload
 * replaces them. Nothing is stored or deleted, because the file may be the last copy, or be restored. Loop only, unless
 * a method says otherwise.
 */
public final class DamagedBlobs {
    private static final Logger LOG = Logs.of(DamagedBlobs.class);

    private final Timers timers;
    private final BlobTable table;
    private final Set<AttachmentId> ids = new ConcurrentSkipListSet<>();

    /**
     * Counts replacements and deletions. A read that overlaps one may have seen the former file, so its report is
     * ignored.
     */
    private final AtomicLong generation = new AtomicLong();

    private final List<BiConsumer<AttachmentId, IbidException>> listeners = new ArrayList<>();

    DamagedBlobs(Timers timers, BlobTable table) {
        this.timers = timers;
        this.table = table;
    }

    public void listen(BiConsumer<AttachmentId, IbidException> onDamaged) {
        listeners.add(onDamaged);
    }

    /** Returns a live view. Any thread. */
    public Set<AttachmentId> ids() {
        return Collections.unmodifiableSet(ids);
    }

    /** Returns a value that changes whenever the {@link #ids} do. Any thread. */
    Object stamp() {
        return List.of(generation.get(), ids.size());
    }

    /** Returns the callback to which a read that begins now reports damage. Any thread. */
    Consumer<IbidException> reporter(AttachmentId id) {
        long begunIn = generation.get();
        return damage -> timers.after(0, () -> {
            if (generation.get() == begunIn) {
                add(id, damage);
            }
        });
    }

    private void add(AttachmentId id, IbidException damage) {
        BlobTable.Head head = table.head(id);
        if (head != null && head.isWhole() && !ATTACHMENT_LISTED_ROWS.isReachedBy(ids.size()) && ids.add(id)) {
            LOG.error("{}. It counts as missing until it is fetched or added again", damage.getMessage());
            listeners.forEach(listener -> listener.accept(id, damage));
        }
    }

    /** Stops listing a blob as damaged, because the blob's file was replaced or deleted. */
    public void remove(AttachmentId id) {
        // In this order, a stamp that another thread takes in between never equals a later one.
        ids.remove(id);
        generation.incrementAndGet();
    }
}
