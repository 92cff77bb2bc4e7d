package io.ibid.bench.sdk;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures the cost of verifying an attachment on each read. It compares the attachment's stream, which checks the hash
 * of every chunk, with a plain read of the same file. The file is in the page cache, so the disk does not hide the
 * cost.
 */
record AttachmentReadBenchmark(String name, long bytes) implements Benchmark {

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path source = settings.folder().resolve("video");
        Path database = settings.folder().resolve("reader");
        AttachmentWork.write(source, bytes);
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("photos")
                        .persistenceDirectory(database)
                        .build());
                DittoAttachment video = ditto.store.newAttachment(source)) {
            Files.delete(source);
            Path file = database.resolve("ditto_attachments").resolve(video.getId());
            Rounds.Side verified = slice -> read(video.getInputStream());
            Rounds.Side plain = slice -> read(Files.newInputStream(file));
            return List.of(Rounds.take(settings, 1, Better.HIGHER, List.of(verified, plain))
                    .compare(name, "unverified file", 1, "MB/s", Better.HIGHER, null));
        }
    }

    private double read(InputStream content) throws IOException {
        byte[] block = new byte[AttachmentWork.BLOCK_BYTES];
        long startedNs = System.nanoTime();
        long total = 0;
        try (content) {
            for (int count = content.read(block); count >= 0; count = content.read(block)) {
                total += count;
            }
        }
        if (total != bytes) {
            throw new IllegalStateException("read " + total + " of the attachment's " + bytes + " bytes");
        }
        return AttachmentWork.rate(startedNs, total);
    }
}
