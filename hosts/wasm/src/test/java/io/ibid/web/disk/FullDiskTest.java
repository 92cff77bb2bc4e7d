package io.ibid.web.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.web.TestEngine;
import io.ibid.web.engine.TestCalls;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole engine on a quota that runs out. */
@Tag("slow")
class FullDiskTest {
    private static final Value.Struct OPTIONS = Value.Struct.EMPTY.with("databaseID", Value.of("shop"));

    private long requests;

    private TestCalls.Sent execute(TestEngine engine, String query, Value.Struct arguments) {
        Value sequence = Value.of(++requests);
        return engine.page.send(
                "store.execute",
                Value.Struct.EMPTY
                        .with("query", Value.of(query))
                        .with("sequence", sequence)
                        .with("settled", sequence)
                        .with("args", new Value.Binary(Cbor.encode(arguments))));
    }

    private TestCalls.Sent insert(TestEngine engine, int count, int bytes) {
        Value note =
                Value.Struct.EMPTY.with("text", Value.of("x".repeat(bytes))).with("kind", Value.of(1));
        return execute(
                engine,
                "INSERT INTO notes DOCUMENTS (:notes)",
                Value.Struct.EMPTY.with("notes", new Value.Array(Collections.nCopies(count, note))));
    }

    private int fill(TestEngine engine, int count, int bytes) {
        for (int statements = 0; ; statements++) {
            TestCalls.Sent sent = insert(engine, count, bytes);
            if (sent.fails()) {
                assertThat(sent.error()).contains("the disk is full", "EVICT").doesNotContain("unconfirmed");
                return statements;
            }
        }
    }

    @Test
    void aFullDatabaseReopensAndCanBeEmptied() {
        removalsFreeTheQuota(5, 50, 2_000, "EVICT");
    }

    @Test
    void aPauseOfTheWritesFreesALongJournal() {
        try (TestEngine engine = new TestEngine()) {
            insert(engine, 1, 100_000).reply();
            long withShortJournal = storeBytes(engine);
            engine.host.advance(500);
            assertThat(storeBytes(engine)).isEqualTo(withShortJournal);
            for (int i = 0; i < 5; i++) {
                insert(engine, 1, 100_000).reply();
            }
            engine.host.advance(500);
            engine.host.advance(500);
            assertThat(storeBytes(engine)).isBetween(600_000L, 700_000L);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"85", "96"})
    void aStoreBeyondItsReserveCanBeEmptiedInParts(long megabytes) {
        ModelFiles files = new ModelFiles();
        files.quotaBytes = megabytes << 20;
        try (TestEngine engine = new TestEngine(OPTIONS, files)) {
            int documents = 2_000 * fill(engine, 2_000, 200);
            TestCalls.Sent all = execute(engine, "EVICT FROM notes WHERE true", Value.Struct.EMPTY);
            if (all.fails()) {
                assertThat(all.error()).contains("the disk is full", "LIMIT");
                for (int left = documents; left > 0; left -= 10_000) {
                    execute(engine, "EVICT FROM notes WHERE true LIMIT 10000", Value.Struct.EMPTY)
                            .reply();
                }
            }
            insert(engine, 2_000, 200).reply();
        }
    }

    private static long storeBytes(TestEngine engine) {
        Value.Struct status =
                (Value.Struct) engine.page.send("storage.status", "{}").reply();
        return ((Value.Int) status.get("storeBytes")).value();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"3,5,2000,EVICT", "8,500,1,EVICT", "8,200,300,DELETE", "16,1000,2000,EVICT", "12,4,100000,DELETE"})
    void removalsFreeTheQuota(long megabytes, int count, int bytes, String removal) {
        ModelFiles files = new ModelFiles();
        files.quotaBytes = megabytes << 20;
        TestEngine first = new TestEngine(OPTIONS, files);
        execute(first, "CREATE INDEX by_kind ON notes (kind)", Value.Struct.EMPTY)
                .reply();
        int statements = fill(first, count, bytes);

        ModelFiles left = files.afterPowerCut(new Random(1));
        left.quotaBytes = 0;
        try (TestEngine second = new TestEngine(OPTIONS, left)) {
            fill(second, count, bytes);
            execute(second, removal + " FROM notes WHERE true", Value.Struct.EMPTY)
                    .reply();
            left.quotaBytes = files.quotaBytes;
            assertThat(fill(second, count, bytes)).isGreaterThan(statements / 8);
        }
    }
}
