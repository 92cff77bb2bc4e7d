package io.ibid.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoTransaction;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A program ends without waiting for its asynchronous writes. */
@Tag("slow")
class EndingMainTest {
    private static final String INSERT = "INSERT INTO t DOCUMENTS ({'n': 1})";
    private static final int WRITES = 500;

    @TempDir
    private Path folder;

    enum Ending {
        RETURN,
        EXIT,
        CLOSE,
        EXIT_IN_CALLBACK,
        CLOSE_IN_HOOK,
        WRITE_IN_HOOK,
        ATTACH,
        WRITE_FOR_EVER,
        OVERLAP_FOR_EVER,
        STUCK,
        CLOSE_STUCK
    }

    @Test
    void a_main_that_returns_loses_no_write_silently() throws Exception {
        assertAllStored(Ending.RETURN);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"EXIT", "CLOSE", "EXIT_IN_CALLBACK", "CLOSE_IN_HOOK"})
    void other_endings_do_the_same(Ending ending) throws Exception {
        assertAllStored(ending);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"WRITE_IN_HOOK", "ATTACH"})
    void a_hook_or_a_continuation_can_still_write(Ending ending) throws Exception {
        run(ending);
        assertThat(stored()).isEqualTo(WRITES + 1);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"WRITE_FOR_EVER", "OVERLAP_FOR_EVER", "STUCK", "CLOSE_STUCK"})
    void an_exit_reports_writes_that_never_finish(Ending ending) throws Exception {
        assertThat(run(ending)).contains("may be lost");
        assertThat(stored()).isGreaterThanOrEqualTo(WRITES);
    }

    private void assertAllStored(Ending ending) throws Exception {
        assertThat(run(ending)).contains("misspelled").doesNotContain("may be lost");
        assertThat(stored()).isEqualTo(WRITES);
    }

    private String run(Ending ending) throws Exception {
        return Command.java(EndingMainTest.class, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
                .arguments(folder, ending)
                .output();
    }

    private int stored() {
        try (Ditto ditto = open(folder)) {
            return ditto.store.execute("SELECT _id FROM t").getItems().size();
        }
    }

    private static Ditto open(Path folder) {
        return DittoFactory.create(
                new DittoConfig.Builder("ending").persistenceDirectory(folder).build());
    }

    public static void main(String[] args) {
        Ditto ditto = open(Path.of(args[0]));
        ditto.store.execute(INSERT); // loads the classes, which a busy machine might not do within the exit's limit
        for (int i = 2; i < WRITES; i++) {
            ditto.getStore().execute(INSERT);
        }
        ditto.getStore().transaction(tx -> tx.execute(INSERT).thenApply(DittoTransaction.Result::commit));
        ditto.getStore().execute("INSERT INTO misspelled DOCUMENT");
        end(ditto, Ending.valueOf(args[1]));
    }

    @SuppressWarnings("SystemExitOutsideMain") // the rest of main
    private static void end(Ditto ditto, Ending ending) {
        switch (ending) {
            case RETURN -> {}
            case EXIT -> System.exit(0);
            case CLOSE -> ditto.close();
            case EXIT_IN_CALLBACK ->
                ditto.getStore()
                        .execute("SELECT * FROM t")
                        .thenRun(() -> System.exit(0))
                        .toCompletableFuture()
                        .join();
            case CLOSE_IN_HOOK -> Runtime.getRuntime().addShutdownHook(new Thread(ditto::close));
            case WRITE_IN_HOOK -> Runtime.getRuntime().addShutdownHook(new Thread(() -> writeAfterDrain(ditto)));
            case ATTACH ->
                ditto.getStore()
                        .newAttachment(new ByteArrayInputStream(new byte[16 << 20]), Map.of())
                        .thenCompose(photo -> ditto.getStore().execute(INSERT));
            case WRITE_FOR_EVER -> writeForEver(ditto);
            case OVERLAP_FOR_EVER -> IntStream.range(0, 16).forEach(writer -> writeForEver(ditto));
            case STUCK -> ditto.getStore().transaction(tx -> new CompletableFuture<>());
            case CLOSE_STUCK -> {
                end(ditto, Ending.STUCK);
                ditto.close();
            }
        }
    }

    private static void writeAfterDrain(Ditto ditto) {
        Wait.until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("ibid-ending-exit")));
        ditto.store.execute(INSERT);
    }

    private static void writeForEver(Ditto ditto) {
        ditto.getStore().execute(INSERT).thenRunAsync(() -> writeForEver(ditto));
    }
}
