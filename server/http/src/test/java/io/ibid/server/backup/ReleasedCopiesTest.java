package io.ibid.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.store.hidden.HiddenCopyMigration;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.testkit.Checkout;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped replica has the hidden copies that release 0.6.0 has stored, and no leader has converted them. */
@Tag("slow")
class ReleasedCopiesTest {
    private static final String ID = "simulated";
    private static final Path ENTRIES =
            Checkout.ROOT.resolve("dev/simulation/src/test/resources/io/ibid/simulation/hidden-copies-0.6.0.entries");

    @TempDir
    private Path temporary;

    private DatabaseOptions options(String data) {
        return DatabaseOptions.server(temporary.resolve(data).resolve(ID), ID);
    }

    /** The folder keeps its own identity, since a replica cannot take a new one. */
    @BeforeEach
    void storeReplica() throws IOException {
        OpenDatabase.open(options("replica")).close();
        Batch entries = new Batch();
        PartCodec.read(Files.readAllBytes(ENTRIES)).stream()
                .filter(entry ->
                        !Metadata.isBookkeeping(entry.key()) && !Arrays.equals(entry.key(), Keys.meta(Keys.IDENTITY)))
                .forEach(entries::add);
        try (DatabaseDirectory directory = new DatabaseDirectory(options("replica"))) {
            directory.durable().write(entries);
            directory.durable().sync();
        }
        ReplicaFolder.mark(options("replica").directory(), new ReplicaFolder.Marker("cluster", "topic"));
    }

    private static boolean hasFormerRows(OpenDatabase database) {
        return database.read(
                state -> HiddenCopyMigration.hasFormerRows(state.image().snapshot()));
    }

    @Test
    void the_replica_opens_for_a_backup_whose_restore_has_all_copies() throws IOException {
        Path file = temporary.resolve("backup");
        long retained;
        try (OpenDatabase replica = OpenDatabase.open(options("replica"));
                BackupSource source = replica.backupSource();
                OutputStream out = Files.newOutputStream(file)) {
            assertThat(hasFormerRows(replica)).isTrue();
            retained = replica.read(state -> state.retained().count());
            BackupWriter.write(List.of(source), out);
        }

        try (BackupFile backup = BackupFile.open(file, null)) {
            assertThat(Restore.run(backup, temporary.resolve("restored"), Restore.OnDamage.REFUSE))
                    .isEmpty();
        }

        try (OpenDatabase restored = OpenDatabase.open(options("restored"))) {
            assertThat(hasFormerRows(restored)).isFalse();
            DocumentKey delivered = new DocumentKey("photos", DocumentId.of(Value.of("delivered")));
            assertThat(restored.<Long>read(state -> state.retained().count()))
                    .isPositive()
                    .isEqualTo(retained);
            assertThat(restored.<Boolean>read(state -> state.retained().deliveredCopy(delivered) != null))
                    .isTrue();
        }
        assertThat(Inspection.run(options("restored"))).isEmpty();
    }
}
