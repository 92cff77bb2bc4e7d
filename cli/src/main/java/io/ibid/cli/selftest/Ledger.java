package io.ibid.cli.selftest;

import static io.ibid.cli.selftest.Check.require;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoQueryResult;
import java.nio.file.Path;
import java.util.Map;

/** The self-test's data: documents that are numbered from 1 without a gap, and whose text follows from the number. */
final class Ledger {
    static final String DATABASE_ID = "self-test";
    static final String ALL = "SELECT * FROM ledger";

    /** Every document contains this text. */
    static final String MARKER = "Plain text of the self-test";

    private Ledger() {}

    static DittoConfig config(Path folder) {
        return new DittoConfig.Builder(DATABASE_ID).persistenceDirectory(folder).build();
    }

    static void append(Ditto ditto, long number) {
        Map<String, Object> entry = Map.of("_id", number, "text", text(number));
        ditto.store
                .execute("INSERT INTO ledger DOCUMENTS (:entry)", Map.of("entry", entry))
                .close();
    }

    /** Verifies every document, and returns their count, which must be at least that of the acknowledged writes. */
    static long verify(Ditto ditto, long acknowledged) {
        long count = 0;
        try (DittoQueryResult result = ditto.store.execute(ALL + " ORDER BY _id")) {
            for (var item : result.getItems()) {
                count++;
                require(
                        text(count).equals(item.getValue().get("text").asString()),
                        "write " + count + " is lost or damaged");
            }
        }
        require(count >= acknowledged, "only " + count + " of " + acknowledged + " acknowledged writes are left");
        return count;
    }

    /** The lengths vary, so that some writes span several sectors. */
    private static String text(long number) {
        return (MARKER + " " + number + ". ").repeat(1 + (int) (number * 37 % 200));
    }
}
