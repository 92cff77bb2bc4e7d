package io.ibid.bench.radio;

import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentFetchEvent;
import io.ibid.DittoAttachmentFetcher;
import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The time that an edit takes while a photo, and then also the backfill of another collection, fill the link in the
 * same direction.
 */
record BusyLinkBenchmark(String name) implements Benchmark {
    private static final double GOAL_MS = 1_000;
    private static final int EDITS_PER_ROUND = 4;
    private static final long BYTES_BETWEEN_EDITS = 5_000;

    /** The photo and the backfill each occupy the link for ten seconds per round. */
    private static final int DOCUMENTS_PER_ROUND = 500;

    private static final int PHOTO_BYTES_PER_ROUND = 200_000;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (RadioPair pair = new RadioPair(settings.folder())) {
            pair.insert("orders", 1);
            pair.insert("manuals", DOCUMENTS_PER_ROUND * settings.rounds());
            DittoAttachment photo = pair.writer.store.newAttachment(
                    new ByteArrayInputStream(pair.noise(PHOTO_BYTES_PER_ROUND * settings.rounds())));
            pair.writer
                    .store
                    .execute("UPDATE COLLECTION orders (photo ATTACHMENT) SET photo = :photo", Map.of("photo", photo))
                    .close();
            pair.start();
            AtomicBoolean hasPhoto = new AtomicBoolean();
            DittoAttachmentFetcher fetcher = pair.reader.store.fetchAttachment(
                    photo.getToken(), event -> hasPhoto.set(event instanceof DittoAttachmentFetchEvent.Completed));
            List<Double> millis = new ArrayList<>(timeEdits(pair, settings.rounds()));
            pair.reader.sync.registerSubscription("SELECT * FROM manuals");
            millis.addAll(timeEdits(pair, settings.rounds()));
            fetcher.close();
            if (hasPhoto.get() || RadioPair.count(pair.reader, "manuals") > 0) {
                throw new BenchmarkFailure("the photo or the backfill has ended before the last edit");
            }
            return List.of(
                    RadioBenchmarks.line(name, millis, "ms", Better.LOWER, GOAL_MS),
                    RadioBenchmarks.line(
                            name + "-worst", List.of(Collections.max(millis)), "ms", Better.LOWER, GOAL_MS));
        }
    }

    private static List<Double> timeEdits(RadioPair pair, int rounds) throws InterruptedException {
        List<Double> millis = new ArrayList<>();
        for (int edit = 0; edit < EDITS_PER_ROUND * rounds; edit++) {
            long busyAt = pair.bytes() + BYTES_BETWEEN_EDITS;
            RadioPair.await("a busy link", () -> pair.bytes() >= busyAt);
            long startNs = System.nanoTime();
            pair.edit();
            pair.awaitEdit();
            millis.add((System.nanoTime() - startNs) / 1e6);
        }
        return millis;
    }
}
