package io.ibid.bench.sdk;

import io.ibid.bench.Benchmark;
import java.util.List;

/** The rows {@code sdk/*}. */
public final class SdkBenchmarks {

    private SdkBenchmarks() {}

    public static List<Benchmark> all() {
        return List.of(
                new ExecuteBenchmark("sdk/execute-overhead"),
                new AttachmentBenchmark("sdk/attachment-1gib", 1L << 30),
                new AttachmentReadBenchmark("sdk/attachment-read", 256L << 20),
                new OpenBenchmark("sdk/open-200k"),
                new FirstQueryBenchmark("sdk/first-query"));
    }
}
