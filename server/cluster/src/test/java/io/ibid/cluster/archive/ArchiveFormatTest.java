package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.RestorePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fixtures of format 1 were written by release 0.4.0, and those of format 2 by 0.5.0. They never change. */
@Tag("slow")
final class ArchiveFormatTest {
    @TempDir
    private Path root;

    private EncryptionKey key;

    private void unzip(String fixture, Path folder) throws IOException {
        key = fixture.endsWith("encrypted") ? new EncryptionKey(JcaProvider.INSTANCE, new byte[32]) : null;
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream(fixture + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                new FolderStore(folder).put(entry.getName(), zip.readAllBytes());
            }
        }
    }

    private FolderStore archive() {
        return new FolderStore(root.resolve("archive"));
    }

    private ArchiveRestore.Result restore(String data, RestorePoint point) throws IOException {
        return ArchiveRestore.run(
                archive(),
                root.resolve(data),
                new ArchiveRestore.Request(
                        point, null, null, key, Restore.OnDamage.REFUSE, Restore.Amendment.NONE, false));
    }

    private ArchivedServer serve(String data) {
        return new ArchivedServer(
                root.resolve(data), new ArchiveSettings(this::archive, ArchiveSettings.STANDARD_RETENTION), key);
    }

    private static byte[] photo(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return content;
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-1-plain", "format-1-encrypted", "format-2-encrypted"})
    void a_restored_archive_can_be_continued(String fixture) throws Exception {
        unzip(fixture, root.resolve("archive"));
        restore("second", RestorePoint.NEWEST);
        try (ArchivedServer server = serve("second")) {
            server.order("north", 4);
            server.flush();
        }
        restore("third", RestorePoint.NEWEST);
        try (ArchivedServer server = new ArchivedServer(root.resolve("third"), null, key)) {
            assertThat(server.orders(MAIN)).containsExactly(1, 2);
            assertThat(server.orders("north")).containsExactly(3, 4);
            AttachmentId stored = server.database(MAIN)
                    .attachments()
                    .unreferenced(null, 1)
                    .getFirst()
                    .id();
            assertThat(server.download(stored)).contains(photo(key == null ? 263_000 : 100));
        }
        Files.writeString(root.resolve("archive/ibid-archive"), "ibid archive 3\n");
        assertThatThrownBy(() -> restore("newer", RestorePoint.NEWEST)).hasMessageContaining("has format 3");
    }

    /** The server of the fixture was killed after commit 5, and stopped after commit 8. */
    @Test
    void a_server_of_format_1_continues_its_archive_unless_that_has_gone_on() throws Exception {
        unzip("format-1-with-folder", root.resolve("copy"));
        unzip("format-1-with-folder", root);
        try (ArchivedServer server = serve("data")) {
            server.execute(MAIN, "INSERT INTO t DOCUMENTS ({'_id': 9})", Value.Struct.EMPTY);
            server.flush();
        }
        assertThat(root.resolve("archive/ibid-archive")).content().startsWith("ibid archive 2\n");
        assertThat(restore("newest", RestorePoint.NEWEST).databases().getFirst().commit())
                .isEqualTo(9);
        assertThat(restore("earlier", new RestorePoint.Commit(3))
                        .databases()
                        .getFirst()
                        .commit())
                .isEqualTo(3);
        assertThatThrownBy(() -> serve("copy/data")).hasMessageContainingAll("has gone on", "1 commit ");
    }
}
