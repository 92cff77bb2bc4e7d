package io.ibid.peer.runtime.folder;

import static io.ibid.peer.runtime.folder.StoreKind.ROCKSDB;
import static io.ibid.peer.runtime.folder.StoreKind.SORTED_FILES;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Store;
import io.ibid.core.store.check.BatchedWrites;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.testkit.Command;
import io.ibid.testkit.WindowsRules;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.loading.ClassReloadingStrategy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A conversion leaves the old store or the new one, with the same entries, however it ends. */
@Tag("slow")
@ParameterizedClass
@EnumSource(StoreKind.class)
@ExtendWith(WindowsRules.class)
class ConversionTest {
    private static final int KILLED = 137;

    @Parameter
    private StoreKind from;

    @TempDir
    private Path temporary;

    private StoreKind to;
    private Path folder;
    private DatabaseOptions options;
    private String storeId;
    private List<String> entries;

    @BeforeEach
    void create() {
        to = from == ROCKSDB ? SORTED_FILES : ROCKSDB;
        folder = temporary.resolve("t");
        options = from.chosenIn(DatabaseOptions.peer(folder, "t"));
        try (OpenDatabase database = OpenDatabase.open(options)) {
            Folders.run(database, "CREATE INDEX by_n ON c (n)");
            Folders.fill(database, "c", 60, 20_000);
            Folders.run(database, "DELETE FROM c WHERE n < 2");
            database.attachments()
                    .add(new ByteArrayInputStream(new byte[300_000]))
                    .close();
        }
        storeId = storeId();
        entries = entries();
    }

    private String storeId() {
        try (DatabaseDirectory directory = new DatabaseDirectory(options);
                Store store = Store.open(
                        directory.durable(), directory.identity(), new SystemClock(), new SecureRandomness())) {
            return store.storeId().toString();
        }
    }

    private List<String> entries() {
        List<String> found = new ArrayList<>();
        try (DatabaseDirectory directory = new DatabaseDirectory(options);
                Snapshot snapshot = directory.durable().snapshot();
                Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                found.add(HexFormat.of().formatHex(cursor.key()) + "=" + Arrays.hashCode(cursor.value()));
            }
        }
        return found;
    }

    private void assertWholeIn(StoreKind kind) {
        assertThat(entries()).isEqualTo(entries).hasSizeGreaterThan(100);
        assertThat(StoreKind.of(folder)).isEqualTo(kind);
        assertThat(Files.exists(folder.resolve("ditto_store/CURRENT"))).isEqualTo(kind == ROCKSDB);
        assertThat(folder.resolve("ibid_staged")).doesNotExist();
        assertThat(Inspection.run(options)).isEmpty();
        assertThat(storeId()).isEqualTo(storeId);
    }

    @Test
    void the_folder_keeps_every_entry_and_its_identity() {
        assertThat(Conversion.run(options, to)).isEqualTo(from);
        assertThat(Conversion.run(options, to)).isEqualTo(to);
        assertWholeIn(to);
    }

    @Test
    void the_next_opening_completes_a_conversion_that_was_killed_with_no_store_in_place() throws IOException {
        Conversion.run(options, to);
        FolderUpdate killed = new FolderUpdate(folder);
        Files.move(folder.resolve("ditto_store"), killed.stage("ditto_store"));
        killed.commit(to);
        Path keyBeforeDecryption = Files.createFile(folder.resolve("ibid_encryption"));
        assertThat(DatabaseDirectory.hasStore(folder)).isTrue();
        assertWholeIn(to);
        assertThat(keyBeforeDecryption).doesNotExist();
    }

    @Test
    void a_store_that_is_lost_or_elsewhere_is_not_replaced() throws IOException {
        Path elsewhere = Files.move(folder.resolve("ditto_store"), temporary.resolve("elsewhere"));
        assertThatThrownBy(() -> Conversion.run(options, to)).hasMessageContaining("is missing");
        Files.createSymbolicLink(folder.resolve("ditto_store"), elsewhere);
        assertThatThrownBy(() -> Conversion.run(options, to)).hasMessageContaining("ditto_store is a link");
        assertWholeIn(from);
    }

    @Test
    void an_open_folder_and_an_unknown_store_are_rejected() {
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
            assertThatThrownBy(() -> Conversion.run(options, to)).hasMessageContaining("is in use");
        }
        DatabaseOptions misspelt = options.sibling("new").under(Map.of(StoreKind.VARIABLE, "sqlite"));
        assertThatThrownBy(() -> OpenDatabase.open(misspelt))
                .hasMessageContainingAll("IBID_STORE", "sqlite", "sorted-files");
        assertThat(misspelt.directory()).doesNotExist();
    }

    @Test
    @Tag("long")
    void a_kill_at_any_step_loses_nothing() throws Exception {
        Set<String> formats = new HashSet<>();
        for (int step = 1; isKilledAt(step); step++) {
            formats.add(Files.readAllLines(folder.resolve("ibid_format")).getFirst());
            assertThat(entries()).as("after step %d", step).isEqualTo(entries);
            assertThat(folder.resolve("ibid_staged")).doesNotExist();
            Conversion.run(options, from);
        }
        assertThat(formats).as("before the commit, after it, and at the end").hasSize(3);
        assertWholeIn(to);
    }

    private boolean isKilledAt(int step) throws Exception {
        Command.Result result = Command.java(
                        Converter.class, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Djdk.attach.allowAttachSelf")
                .arguments(folder, to.name(), step)
                .run();
        assertThat(result.code()).as(result.output()).isIn(0, KILLED);
        return result.code() == KILLED;
    }

    /** The child: converts, and halts before the n-th batch, rename, deletion or fsync of a directory. */
    public static final class Converter {
        public static final AtomicInteger STEPS_LEFT = new AtomicInteger();

        private Converter() {}

        @Advice.OnMethodEnter
        public static void beforeStep() {
            if (STEPS_LEFT.decrementAndGet() == 0) {
                Runtime.getRuntime().halt(KILLED);
            }
        }

        public static void main(String[] arguments) {
            STEPS_LEFT.set(Integer.parseInt(arguments[2]));
            ByteBuddyAgent.install();
            for (Class<?> type :
                    List.of(BatchedWrites.class, DurableFile.class, FileTree.class, DurableDirectory.class)) {
                new ByteBuddy()
                        .redefine(type)
                        .visit(Advice.to(Converter.class).on(namedOneOf("flush", "move", "delete", "sync")))
                        .make()
                        .load(type.getClassLoader(), ClassReloadingStrategy.fromInstalledAgent());
            }
            Conversion.run(DatabaseOptions.peer(Path.of(arguments[0]), "t"), StoreKind.valueOf(arguments[1]));
        }
    }
}
