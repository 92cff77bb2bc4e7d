package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;
import static io.ibid.cluster.objects.store.ObjectThreshold.READ_AHEAD_BYTES;
import static io.ibid.cluster.objects.store.ObjectThreshold.READ_AHEAD_SLOW_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.SealedFiles.Listed;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

public class ReadAheadTest {
    private final MemoryStore store = new MemoryStore();
    private final SealedFiles files = new SealedFiles(store, ClusterKey.random());
    private final List<byte[]> contents = new ArrayList<>();

    private List<Listed> write(int count, int maxLength) {
        Random random = new Random(count);
        for (int i = 0; i < count; i++) {
            byte[] content = new byte[count == 1 ? maxLength : random.nextInt(maxLength)];
            random.nextBytes(content);
            contents.add(content);
            SealedFiles.Output out = files.create("d/%05d".formatted(i));
            out.write(content, 0, content.length);
            out.finishWithTrailer();
        }
        List<Listed> listed = new ArrayList<>();
        files.forEachListed("d/", "", listed::add);
        return listed;
    }

    @Test
    void filesArriveInOrderWhateverIsSkipped() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            Tuning tuning =
                    Tuning.production().with(OBJECT_PART_BYTES, 100).with(READ_AHEAD_BYTES, 1 + seed * 100_000L);
            contents.clear();
            try (Tuning.Scope scope = tuning.install();
                    ReadAhead ahead = new ReadAhead(files, write(40, 900).iterator())) {
                for (byte[] content : contents) {
                    int length = random.nextBoolean() ? content.length + 1 : random.nextInt(content.length + 1);
                    assertThat(ahead.next().readNBytes(length))
                            .isEqualTo(Arrays.copyOf(content, Math.min(length, content.length)));
                }
                assertThatThrownBy(ahead::next).isInstanceOf(NoSuchElementException.class);
            }
        }
    }

    @Test
    public void thirtyTwoRequestsAreInFlightAndNoneIsInVain() throws IOException {
        List<Listed> listed = write(200, 50);
        store.gate = new CompletableFuture<>();
        try (ReadAhead ahead = new ReadAhead(files, listed.iterator())) {
            InputStream first = ahead.next();
            Wait.until("32 requests are in flight", () -> store.reads.get() >= 32);
            assertThat(store.reads).hasValue(32);
            store.gate.complete(null);

            assertThat(first.readAllBytes()).isEqualTo(contents.getFirst());
            for (byte[] content : contents.subList(1, 200)) {
                assertThat(ahead.next().readAllBytes()).isEqualTo(content);
            }
        }
        assertThat(store.reads).hasValue(200);
    }

    @Test
    void aLargeFileIsFetchedAheadWithinTheBound() throws IOException {
        Tuning tuning = Tuning.production().with(OBJECT_PART_BYTES, 100_000).with(READ_AHEAD_BYTES, 550_000);
        try (Tuning.Scope scope = tuning.install();
                ReadAhead ahead = new ReadAhead(files, write(1, 3_000_000).iterator())) {
            InputStream in = ahead.next();
            for (int taken = 0; taken < 20; taken++) {
                int allowed = taken + 5;
                Wait.until("the window is full", () -> store.reads.get() >= allowed);
                assertThat(store.reads).hasValue(allowed);
                in.skipNBytes(100_000);
            }
        }
    }

    @Test
    public void slowResponsesShrinkTheWindowToOnePart() throws IOException {
        AtomicInteger pulled = new AtomicInteger();
        Iterator<Listed> order =
                write(200, 50).stream().peek(file -> pulled.incrementAndGet()).iterator();
        try (Tuning.Scope scope = Tuning.production()
                        .with(READ_AHEAD_SLOW_MS, 0)
                        .with(READ_AHEAD_BYTES, 1 << 20)
                        .install();
                ReadAhead ahead = new ReadAhead(files, order)) {
            for (byte[] content : contents.subList(0, 100)) {
                assertThat(ahead.next().readAllBytes()).isEqualTo(content);
            }
            assertThat(pulled).hasValue(102);
        }
    }

    @Test
    void aFailureIsThrownOnlyWhenTheReaderReachesIt() throws IOException {
        List<Listed> listed = write(3, 50);
        store.delete("d/00001/end");
        Iterator<Listed> order = Stream.of(0, 1, 2, 3).map(listed::get).iterator();
        try (ReadAhead ahead = new ReadAhead(files, order)) {
            assertThat(ahead.next().readAllBytes()).isEqualTo(contents.get(0));
            InputStream damaged = ahead.next();
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(damaged::read)
                        .hasMessageContaining("d/00001")
                        .isInstanceOfSatisfying(
                                IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT));
            }
            assertThat(ahead.next().readAllBytes()).isEqualTo(contents.get(2));
            assertThatThrownBy(ahead::next).isInstanceOf(IndexOutOfBoundsException.class);
        }
    }
}
