package io.ibid.transfer;

import static io.ibid.transfer.file.TransferThreshold.IMPORT_RECORD_BYTES;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_SAMPLE_BYTES;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_SAMPLE_ROWS;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_SORTED_IDS;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_SURVEYED_MEMBERS;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_SUSPECTED_IDS;
import static io.ibid.transfer.file.TransferThreshold.TRANSFER_LISTED_WARNINGS;
import static io.ibid.transfer.file.TransferThreshold.UPLOAD_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.TransferThreshold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crosses every threshold of import and export. */
@Tag("slow")
class TransferThresholdTest {
    private final ThresholdCoverage coverage = new ThresholdCoverage();
    private final Tuning production = Tuning.production().recordingTo(coverage);

    @TempDir
    private Path folder;

    @Test
    void both_sides_of_every_threshold_give_the_right_result() throws IOException {
        Tuning tiny = production;
        for (TransferThreshold threshold : TransferThreshold.values()) {
            tiny = tiny.with(threshold, threshold.range().tinyMax());
        }
        try (Tuning.Scope scope = tiny.install()) {
            RoundTripTest.assertEqualAfterArchive(folder, 3);
        }
        try (TestDatabase db = new TestDatabase(folder, true)) {
            repeatedIdsAreFoundAcrossRuns(db);
            aFileMayBeLongerThanItsSample(db);
            whatIsTooLargeIsRefused(db);
            warningsAreCounted(db);
        }
        assertThat(coverage.gaps(TransferThreshold.values())).isEmpty();
    }

    private void repeatedIdsAreFoundAcrossRuns(TestDatabase db) throws IOException {
        Path file = db.write("twice.csv", "_id\n" + "a\nb\nc\nd\ne\n".repeat(2));
        try (Tuning.Scope scope = production
                .with(IMPORT_SORTED_IDS, 3)
                .with(IMPORT_SUSPECTED_IDS, 2)
                .install()) {
            assertThatThrownBy(() -> db.importFile(file, ImportOptions.into("c")))
                    .hasMessageContaining(" already; --on-conflict")
                    .hasMessageContaining("is in line");
        }
    }

    private void aFileMayBeLongerThanItsSample(TestDatabase db) throws IOException {
        try (Tuning.Scope scope = production
                .with(IMPORT_SAMPLE_BYTES, 20)
                .with(IMPORT_SAMPLE_ROWS, 3)
                .with(IMPORT_SURVEYED_MEMBERS, 2)
                .install()) {
            db.importFile(db.write("long.csv", "a;b\n" + "é;x\n".repeat(10)), ImportOptions.into("long"));
            assertThat(db.run("SELECT * FROM long WHERE a = 'é' AND b = 'x'")).hasSize(10);
            Path keyed = db.write("keyed.json", "{\"a\":{\"n\":1},\"b\":{\"n\":2},\"c\":{\"n\":3}}");
            assertThat(db.importFile(keyed, ImportOptions.into("keyed"))).startsWith("imported 3 documents");
        }
    }

    private void whatIsTooLargeIsRefused(TestDatabase db) throws IOException {
        db.insert(
                "photos",
                Value.Struct.builder().put("photo", db.attach(new byte[11])).build());
        Path archive = db.export("photos", "photos.ibid");
        try (Tuning.Scope scope = production
                .with(IMPORT_RECORD_BYTES, 10_000)
                .with(UPLOAD_BYTES, 10)
                .install()) {
            assertThatThrownBy(() -> db.importFile(archive, ImportOptions.into("c")))
                    .hasMessageContaining("import the archive with --data");
            Map<String, String> files = Map.of(
                    "list.jsonl", "{}\n{\"a\":[" + "1,".repeat(1_000) + "1]}",
                    "text.jsonl", "{}\n{\"a\":\"" + "x".repeat(100_000) + "\"}",
                    "cells.csv", "a,b\n" + ",".repeat(1_000),
                    "quote.csv", "a,b\n\"" + "x\n".repeat(100_000));
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path path = db.write(file.getKey(), file.getValue());
                assertThatThrownBy(() -> db.importFile(path, ImportOptions.into("c")))
                        .hasMessageContaining(file.getKey() + ", line 2: the record that begins here is too large");
            }
        }
        assertThat(db.run("SELECT * FROM c")).isEmpty();
        jsonInACellCountsAsItIsParsed(db);
    }

    private void jsonInACellCountsAsItIsParsed(TestDatabase db) throws IOException {
        Path sparse = db.write("sparse.csv", "a\n\"[" + "123456789,".repeat(10_000) + "0]\"");
        Path dense = db.write("dense.csv", "a\n\"[" + "[[[[0]]]],".repeat(10_000) + "0]\"");
        try (Tuning.Scope scope = production.with(IMPORT_RECORD_BYTES, 1 << 20).install()) {
            db.importFile(sparse, TestDatabase.typed("lists"));
            assertThatThrownBy(() -> db.importFile(dense, TestDatabase.typed("lists")))
                    .hasMessageContaining("dense.csv, line 2: the record that begins here is too large");
        }
        assertThat(db.run("SELECT * FROM lists")).hasSize(1);
    }

    private void warningsAreCounted(TestDatabase db) throws IOException {
        try (Tuning.Scope scope = production.with(TRANSFER_LISTED_WARNINGS, 1).install()) {
            db.importFile(db.write("nameless.csv", "a,b,c,,\nv,w,x,y,z\n"), ImportOptions.into("nameless"));
            assertThat(db.warnings()).contains("column 4").endsWith("warning: and 1 more\n");
        }
    }
}
