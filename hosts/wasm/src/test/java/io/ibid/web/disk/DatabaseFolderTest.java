package io.ibid.web.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Blobs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryBudget;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.web.engine.TestLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DatabaseFolderTest {
    private static final byte[] KEY = bytes("0123456789abcdef".repeat(2));

    private final TestLoop host = new TestLoop();
    private final ModelFiles files = new ModelFiles();
    private final Random random = new Random(1);

    private static DatabaseFolder open(ModelFiles files, byte @Nullable [] key, TestLoop host) {
        // A small budget makes small memtables, and so flushes and merges.
        DatabaseFolder folder =
                new DatabaseFolder(files, new JvmCrypto(), "shop", key, host.loop(), new MemoryBudget(4 << 20));
        Store.open(folder.durable(), folder.identity(), host.loop(), host.loop())
                .close(); // the next opening checks its format
        return folder;
    }

    private DatabaseFolder afterPowerCut(byte @Nullable [] key) {
        return open(files.afterPowerCut(random), key, new TestLoop());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static void put(Storage storage, String key, String value) {
        Batch batch = new Batch();
        batch.put(bytes(key), bytes(value));
        storage.write(batch);
        storage.sync();
    }

    private static String get(Storage storage, String key) {
        try (Snapshot snapshot = storage.snapshot()) {
            byte[] value = snapshot.get(bytes(key));
            return value == null ? "" : new String(value, UTF_8);
        }
    }

    private static void attach(DatabaseFolder folder, String name, String content) {
        try (Blobs.Writing file = folder.blobs().append()) {
            file.write(bytes(content), 0, content.length());
            file.finish(name);
        }
    }

    private static String read(Blobs.@Nullable Reading reading) {
        try (Blobs.Reading file = Objects.requireNonNull(reading)) {
            byte[] content = new byte[200_000];
            return new String(content, 0, file.read(0, content, 0, content.length), UTF_8);
        }
    }

    private static void assertFails(ErrorCode code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void powerCutsDuringCreationFlushesMergesAndVacuumsLoseNothing() {
        AtomicInteger acknowledged = new AtomicInteger();
        int stride = Boolean.getBoolean("ibid.long") ? 1 : 15;
        files.beforeChange = () -> {
            if (acknowledged.get() == 0 || random.nextInt(stride) == 0) {
                DatabaseFolder recovered = afterPowerCut(KEY);
                for (int i = 0; i < acknowledged.get(); i++) {
                    assertThat(get(recovered.durable(), "k" + i)).isEqualTo((i + ",").repeat(8_000));
                    assertThat(read(recovered.blobs().open("b" + i))).isEqualTo("photo " + i);
                }
            }
        };
        try (DatabaseFolder folder = open(files, KEY, host)) {
            for (int i = 0; i < 40; i++) {
                attach(folder, "b" + i, "photo " + i);
                put(folder.durable(), "k" + i, (i + ",").repeat(8_000));
                acknowledged.incrementAndGet();
                host.advance(2_000);
            }
        }
    }

    @Test
    void aCommitTakesOneFlush() {
        try (DatabaseFolder folder = open(files, null, host)) {
            put(folder.durable(), "k", "first");
            int before = files.flushes;
            put(folder.durable(), "k", "second");
            assertThat(files.flushes - before).isEqualTo(1);
        }
    }

    @Test
    void writesNeedNoBackgroundStepAndACrashLeavesNoScratchData() {
        DatabaseFolder folder = open(files, null, host);
        for (int i = 0; i < 40; i++) {
            put(folder.durable(), "k" + i, "x".repeat(140_000));
            put(folder.scratch(), "k" + i, "staged".repeat(10_000));
        }
        assertThat(get(folder.scratch(), "k0")).startsWith("staged");
        ModelFiles left = files.afterPowerCut(random);
        assertThat(left.contains("staged")).isTrue();
        try (DatabaseFolder next = open(left, null, new TestLoop())) {
            assertThat(get(next.durable(), "k0")).hasSize(140_000);
        }
        assertThat(left.contains("staged")).isFalse();
    }

    @Test
    void onlyATransactionMayUseTheReserveAndItGivesAllBack() {
        try (DatabaseFolder folder = open(files, null, host)) {
            files.quotaBytes = 0;
            String value = "x".repeat(140_000);
            assertFails(ErrorCode.STORE_BACKEND, "the disk is full", () -> put(folder.scratch(), "k", value));
            Storage spill = folder.scratch().forSpill();
            for (int i = 0; i < 20; i++) {
                put(spill, "a" + i, value);
                put(spill, "b" + i, value);
                try (Snapshot open = spill.snapshot()) {
                    assertThat(spill.tryClear()).isFalse();
                    assertThat(open.get(bytes("a" + i))).hasSize(value.length());
                }
                assertThat(spill.tryClear()).isTrue();
            }
        }
    }

    @Test
    void deletedFilesGiveTheirSpaceBackAndLeaveNoBytes() {
        try (DatabaseFolder folder = open(files, null, host)) {
            attach(folder, "large", "secret".repeat(1_000_000));
            attach(folder, "kept", "kept".repeat(10_000));
            attach(folder, "open", "still read");
            Blobs.Reading reading = folder.blobs().open("open");
            folder.blobs().delete("large");
            folder.blobs().delete("open");
            attach(folder, "commits", "the deletions");
            attach(folder, "small", "reuses a page");
            host.advance(60_000);
            assertThat(files.usedBytes()).isLessThan(3_000_000);
            assertThat(files.contains("secret")).isFalse();
            assertThat(read(reading)).isEqualTo("still read");
            assertThat(read(afterPowerCut(null).blobs().open("kept"))).isEqualTo("kept".repeat(10_000));
        }
    }

    @Test
    void aDownloadResumesAndOrphansAreDeletedLater() {
        DatabaseFolder folder = open(files, null, host);
        for (int i = 0; i < 250; i++) {
            attach(folder, "b" + i, "orphan");
        }
        Blobs.Partial partial = folder.blobs().partial("photo");
        partial.write(2, bytes("cd"), 0, 2);
        partial.sync();

        TestLoop later = new TestLoop();
        ModelFiles left = files.afterPowerCut(random);
        Blobs blobs = open(left, null, later).blobs();
        List<String> checked = new ArrayList<>();
        blobs.retain(name -> !checked.add(name), "photo"::equals);
        assertThat(blobs.open("b0")).isNull();
        assertThat(checked).containsExactly("b0");
        Blobs.Partial resumed = blobs.partial("photo");
        resumed.write(0, bytes("ab"), 0, 2);
        resumed.finish();
        later.advance(60_000);
        later.advance(60_000);
        assertThat(read(resumed)).isEqualTo("abcd");
        assertThat(left.contains("orphan")).isFalse();
    }

    @Test
    void aFailedFlushFailsEveryFileThatItConcerns() throws IOException {
        Volume volume = new Volume(files, () -> {});
        VolumeFile first = volume.open("first");
        VolumeFile second = volume.open("second");
        first.write(0, KEY, 1);
        second.write(0, KEY, 1);
        int flushesBefore = files.flushes;
        files.beforeChange = () -> {
            if (files.flushes > flushesBefore) {
                throw new IOException("EIO");
            }
        };
        assertThatThrownBy(first::force).hasMessage("EIO");
        files.beforeChange = () -> {};
        assertThatThrownBy(second::force).hasMessage("an earlier fsync failed");

        first.write(0, KEY, 1);
        first.force();
        Volume recovered = new Volume(files.afterPowerCut(random), () -> {});
        assertThat(recovered.length("first")).isEqualTo(1);
        assertThat(recovered.length("second")).isZero();
    }

    @Test
    void aKeyHidesEverythingAndIsChecked() throws IOException {
        DatabaseFolder folder = open(files, KEY, host);
        for (int i = 0; i < 4; i++) {
            put(folder.durable(), "secret" + i, "secret".repeat(25_000));
            put(folder.scratch(), "secret" + i, "secret".repeat(25_000));
        }
        attach(folder, "secret", "secret".repeat(25_000));
        folder.logins().write(bytes("secret"));
        assertThat(files.contains("secret")).isFalse();
        assertThat(files.contains(new String(folder.identity().devicePublicKey(), 1, 32, ISO_8859_1)))
                .isFalse();

        DatabaseFolder next = afterPowerCut(KEY);
        assertThat(next.logins().read()).isEqualTo(bytes("secret"));
        assertThat(next.deviceKey()
                        .isSigned(
                                PeerKey.of(folder.identity().devicePublicKey()),
                                KEY,
                                next.deviceKey().sign(KEY)))
                .isTrue();
        assertFails(ErrorCode.ENCRYPTION_KEY_REQUIRED, "encryptionKey", () -> afterPowerCut(null));
        assertFails(ErrorCode.ENCRYPTION_KEY_INVALID, "another key", () -> afterPowerCut(new byte[32]));

        files.quotaBytes = 0;
        folder.logins().delete();
        assertThat(afterPowerCut(KEY).logins().read()).isNull();
    }

    @Test
    void eitherCopyOfTheLoginsSuffices() throws IOException {
        open(files, null, host).logins().write(bytes("ann"));
        for (String name : List.of(DatabaseFolder.LOGINS, DatabaseFolder.LOGINS_COPY)) {
            ModelFiles damaged = files.afterKill();
            int page = new Volume(files.afterKill(), () -> {}).open(name).inode.pages[0];
            damaged.file(HostFiles.PAGES).cached[page * Pages.BYTES] ^= 4;

            assertThat(open(damaged.afterKill(), null, new TestLoop()).logins().read())
                    .isEqualTo(bytes("ann"));
        }
    }

    @Test
    void eitherCopyOfTheCatalogSuffices() {
        try (DatabaseFolder folder = open(files, null, host)) {
            put(folder.durable(), "k", "value");
        }
        for (int offset = 0; offset < 600; offset += 23) {
            for (String name : List.of(HostFiles.CATALOG_A, HostFiles.CATALOG_B)) {
                ModelFiles damaged = files.afterPowerCut(random);
                damaged.file(name).cached[offset] ^= 1;
                assertThat(get(open(damaged, null, host).durable(), "k")).isEqualTo("value");
                damaged.file(name.equals(HostFiles.CATALOG_A) ? HostFiles.CATALOG_B : HostFiles.CATALOG_A)
                        .set(new byte[0]);
                assertThat(get(open(damaged, null, host).durable(), "k")).isEqualTo("value");
            }
        }
    }

    @Test
    void aLaterFormatIsRejected() {
        open(files, null, host).close();
        byte[] catalog = files.file(HostFiles.CATALOG_A).cached;
        catalog[16] = 2;
        new ByteWriter()
                .fixed32(CatalogCopy.checksum(catalog, 8, new ByteReader(catalog).fixed32()))
                .copyTo(catalog, 4);
        assertFails(ErrorCode.STORE_FORMAT, "format 2", () -> open(files, null, host));
    }
}
