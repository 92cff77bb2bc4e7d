package io.ibid.bench.sdk;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import java.io.File;

/** The small program of {@link FirstQueryBenchmark}: reports when it has reached the stage in its arguments. */
final class FirstQuery {

    enum Stage {
        BEGUN,
        OPEN,
        QUERIED
    }

    private FirstQuery() {}

    public static void main(String[] arguments) {
        Stage last = Stage.valueOf(arguments[1]);
        if (last == Stage.BEGUN) {
            System.out.println(last);
            return;
        }
        DittoConfig config = new DittoConfig.Builder("small")
                .persistenceDirectory(new File(arguments[0]))
                .build();
        try (Ditto ditto = DittoFactory.create(config)) {
            if (last == Stage.QUERIED) {
                ditto.store.execute("SELECT * FROM tasks WHERE done = false").getItems();
            }
            System.out.println(last);
        }
    }
}
