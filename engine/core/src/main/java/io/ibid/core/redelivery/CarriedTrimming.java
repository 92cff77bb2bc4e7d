package io.ibid.core.redelivery;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.OverflowDecision;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Entry;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.References;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drops the oldest carried copies beyond their bounds, and lists that in {@code system:losses}. An EVICT therefore never
 * fails because of them. A worker plans each pass on a snapshot, and the plan is written in pages. Loop only.
 */
public final class CarriedTrimming {
    private static final Logger log = Logs.of(CarriedTrimming.class);
    private static final long FIRST_PASS_MS = 60_000;
    private static final long INTERVAL_MS = 3_600_000;
    private static final int PAGE_DOCUMENTS = 1_000;

    /** A full disk takes the copies only above this size. Less would free too little to be worth a loss. */
    private static final long FULL_DISK_BYTES = 1 << 20;

    private final Env env;
    private final Supplier<Published> published;
    private final Writer writer;
    private final CoalescingTimer nextPass;
    private boolean isRunning;
    private boolean needsAnotherPass;

    public CarriedTrimming(Env env, Supplier<Published> published, Writer writer) {
        this.env = env;
        this.published = published;
        this.writer = writer;
        this.nextPass = new CoalescingTimer(env.timers(), () -> trim(StoreThreshold.CARRIED_BYTES.value()));
        if (read(CarriedTrimming::hasCopies)) {
            nextPass.schedule(FIRST_PASS_MS);
        }
    }

    public void onCommit(Commit commit) {
        if (!commit.evicts() || !read(CarriedTrimming::hasCopies)) {
            return;
        }
        if (read(now -> StoreThreshold.CARRIED_BYTES.isExceededBy(retainedBytes(now)))) {
            trim(StoreThreshold.CARRIED_BYTES.value());
        } else {
            nextPass.schedule(INTERVAL_MS);
        }
    }

    /** Called repeatedly while the disk has no space for the device's own work. */
    public void onDiskFull() {
        // The delivered copies are dropped first.
        if (read(now -> now.retained().deliveredSize().bytes() == 0 && retainedBytes(now) > FULL_DISK_BYTES)) {
            trim(FULL_DISK_BYTES);
        }
    }

    /** If the store cannot be read, a pass is assumed to be due. It fails too, and is retried. */
    private boolean read(Predicate<Published> isDue) {
        try (Published now = published.get()) {
            return isDue.test(now);
        } catch (IbidException unreadable) {
            log.debug("Reading the size of the carried copies failed: {}", unreadable.getMessage());
            return true;
        }
    }

    /** The count spares most stores a scan, which would pass the removals of their released copies. */
    private static boolean hasCopies(Published state) {
        HiddenCopies copies = state.retained();
        return copies.count() > 0 && copies.hasCopies(HiddenKeys.CARRIED);
    }

    /** Includes the copies of users, so it only tells that a pass may find something to drop. */
    private static long retainedBytes(Published state) {
        return state.retained().sizes().values().stream()
                .mapToLong(HiddenCopies.Size::bytes)
                .sum();
    }

    private void trim(long bytesMax) {
        if (isRunning) {
            needsAnotherPass = true;
            return;
        }
        CarriedPass pass = new CarriedPass(bytesMax);
        isRunning = true;
        env.offload().run(pass::plan, failure -> {
            if (failure == null) {
                pass.writeFrom(0);
            } else {
                pass.end(failure);
            }
        });
    }

    private record AgedCopy(Entry entry, long sinceMs, long bytes) {}

    private final class CarriedPass {
        private final long bytesMax;
        private final List<Entry> dropped = new ArrayList<>();
        private boolean hasCopiesLeft;

        CarriedPass(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        /** Runs on a worker. Beyond the bound it frees a quarter, so that the next eviction needs no further pass. */
        void plan() {
            List<AgedCopy> copies = new ArrayList<>();
            try (Published now = published.get()) {
                now.retained().forEachCopy(HiddenKeys.CARRIED, copy -> copies.add(describe(now, copy)));
            }
            copies.sort(Comparator.comparingLong(copy -> copy.entry.commit()));
            long bytes = copies.stream().mapToLong(AgedCopy::bytes).sum();
            long targetBytes = bytes > bytesMax ? bytesMax - bytesMax / 4 : bytesMax;
            long nowMs = env.clock().wallMs();
            for (AgedCopy copy : copies) {
                if (bytes > targetBytes || StoreThreshold.CARRIED_MS.isExceededBy(nowMs - copy.sinceMs)) {
                    dropped.add(copy.entry);
                    bytes -= copy.bytes;
                }
            }
            hasCopiesLeft = dropped.size() < copies.size();
        }

        private AgedCopy describe(Published now, Record copy) {
            Entry entry = new Entry(copy.commit(), copy.key());
            long bytes = copy.sizeBytes();
            for (AttachmentId id : References.of(copy)) {
                BlobTable.Head blob = BlobTable.head(now.image().snapshot(), id);
                bytes += blob != null && blob.isWhole() ? blob.length() : 0;
            }
            Long sinceMs = now.retained().carriedSinceMs(entry);
            return new AgedCopy(entry, sinceMs == null ? env.clock().wallMs() : sinceMs, bytes);
        }

        void writeFrom(int first) {
            if (first == dropped.size()) {
                end(null);
                return;
            }
            List<Entry> page = dropped.subList(first, Math.min(dropped.size(), first + PAGE_DOCUMENTS));
            writer.submit(new OverflowDecision(page, loss()), decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    end(cause);
                } else {
                    writeFrom(first + page.size());
                }
            });
        }

        /** Each page writes this row, so no copy is dropped unlisted. */
        private Loss loss() {
            Set<String> collections = new TreeSet<>();
            dropped.forEach(entry -> collections.add(entry.key().collection()));
            String detail =
                    "This device has dropped the " + dropped.size() + " oldest evicted documents that it carried for"
                            + " other devices, beginning with this one. No server has confirmed them, so check there the collections "
                            + String.join(", ", collections);
            return new Loss(Loss.CARRIED_OVERFLOW, detail)
                    .withDocument(dropped.getFirst().key());
        }

        void end(@Nullable Throwable failure) {
            if (!isRunning) {
                throw new AssertionError("a pass over the carried copies has ended twice");
            }
            isRunning = false;
            if (failure != null) {
                log.debug("Dropping carried copies failed, and will be retried: {}", failure.getMessage());
            } else if (!dropped.isEmpty()) {
                log.warn("{}. See system:losses", loss().detail());
            }
            if (failure == null && needsAnotherPass) {
                needsAnotherPass = false;
                trim(StoreThreshold.CARRIED_BYTES.value());
            } else if (failure != null || hasCopiesLeft) {
                nextPass.schedule(INTERVAL_MS);
            }
        }
    }
}
