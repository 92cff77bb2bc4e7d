package io.ibid.peer.runtime.support;

import static io.ibid.core.settings.Catalogue.SUPPORT_BUNDLE_REQUEST_RATE;
import static io.ibid.core.settings.Catalogue.SUPPORT_BUNDLE_REQUEST_TIMEOUT;
import static io.ibid.core.settings.Catalogue.SUPPORT_BUNDLE_RETENTION_LIMIT;
import static io.ibid.runtime.threshold.SdkThreshold.SUPPORT_BUNDLE_RATE_WINDOW_MS;

import io.ibid.core.database.Database;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.AttachmentStore;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.statement.Statements;
import io.ibid.peer.runtime.support.BundleTable.Entry;
import io.ibid.runtime.statement.Caller;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Builds support bundles within the limits of the {@code support_bundle_*} parameters, and is
 * {@code system:support_bundles}. Thread-safe.
 */
public final class SupportBundles implements SystemCollection {
    private final Database database;
    private final AttachmentStore attachments;
    private final BundleContents contents;
    private final BundleTable table;
    private final String peerKey;
    private final Semaphore building = new Semaphore(1);

    public SupportBundles(
            Database database,
            DatabaseOptions options,
            Statements statements,
            AttachmentStore attachments,
            String peerKey) {
        this.database = database;
        this.attachments = attachments;
        this.contents = new BundleContents(database, options);
        this.table = new BundleTable(statements, peerKey);
        this.peerKey = peerKey;
    }

    @Override
    public String name() {
        return "support_bundles";
    }

    @Override
    public List<Value.Struct> rows() {
        return table.entries().stream().filter(Entry::hasFile).map(this::row).toList();
    }

    private Value.Struct row(Entry entry) {
        Value.Struct id = Value.Struct.builder()
                .put("pk", Value.of(peerKey))
                .put("created_at", Value.of(entry.createdAt().toString()))
                .build();
        return Value.Struct.builder()
                .put("_id", id)
                .put("reason", Value.of("USER_INITIATED"))
                .put("file", entry.file())
                .build();
    }

    /**
     * Builds a bundle, and returns its row once it is durable. A bundle that a server has asked for is also uploaded to
     * it.
     *
     * @throws IbidException {@code query/execution} while another bundle is being built, beyond the request rate, and
     *     after the timeout
     */
    public Value.Struct request(Value.Struct metadata, Caller caller) {
        if (!building.tryAcquire()) {
            throw rejected("a support bundle is already being built; request another one when it is complete");
        }
        try {
            return row(build(metadata, caller == Caller.SERVER));
        } finally {
            building.release();
        }
    }

    private Entry build(Value.Struct metadata, boolean uploads) {
        ParameterValues parameters = database.parameters().current();
        Runnable checkDeadline = deadline(parameters.get(SUPPORT_BUNDLE_REQUEST_TIMEOUT));
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        List<Entry> earlier = table.entries();
        checkRate(earlier, now, parameters.get(SUPPORT_BUNDLE_REQUEST_RATE));

        try (HeldBlob archive = attachments.add(new ByteArrayInputStream(contents.archive(now, checkDeadline)))) {
            checkDeadline.run();
            long number = earlier.isEmpty() ? 1 : earlier.getLast().number() + 1;
            Entry entry = new Entry(number, now, AttachmentToken.of(archive.id(), archive.length(), metadata));
            long newestDropped = number - parameters.get(SUPPORT_BUNDLE_RETENTION_LIMIT);
            List<Entry> surplus = earlier.stream()
                    .filter(old -> old.number() <= newestDropped || !old.hasFile())
                    .toList();
            // An entry outlives its archive for as long as it counts towards the rate.
            table.add(
                    entry,
                    uploads,
                    surplus.stream().filter(old -> isRecent(old, now)).toList(),
                    surplus.stream().filter(old -> !isRecent(old, now)).toList());
            return entry;
        }
    }

    private static void checkRate(List<Entry> earlier, Instant now, long rate) {
        if (rate == 0) {
            throw rejected(
                    "support bundle request rate exceeded: support_bundle_request_rate is 0, which turns bundles off");
        }
        if (earlier.stream().filter(entry -> isRecent(entry, now)).count() >= rate) {
            throw rejected("support bundle request rate exceeded: support_bundle_request_rate allows " + rate
                    + " in ten minutes; wait, or raise it");
        }
    }

    /**
     * Returns whether an entry counts towards the rate. An entry far in the future does not, so that a wrong clock
     * cannot block requests until then.
     */
    private static boolean isRecent(Entry entry, Instant now) {
        return !SUPPORT_BUNDLE_RATE_WINDOW_MS.isReachedBy(
                Duration.between(entry.createdAt(), now).abs().toMillis());
    }

    private static Runnable deadline(long seconds) {
        long startedNs = System.nanoTime();
        return () -> {
            if (System.nanoTime() - startedNs > TimeUnit.SECONDS.toNanos(seconds)) {
                throw rejected("the support bundle was not complete within " + seconds
                        + " s and was discarded; raise support_bundle_request_timeout");
            }
        };
    }

    private static IbidException rejected(String message) {
        return new IbidException(ErrorCode.QUERY_EXECUTION, message);
    }
}
