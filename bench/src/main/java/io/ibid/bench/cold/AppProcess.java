package io.ibid.bench.cold;

import io.ibid.bench.ChildJvm;
import io.ibid.bench.Documents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** An {@link App} in a fresh JVM, by default without flags for the heap, the collector or the compilers. Confined to one thread. */
final class AppProcess implements AutoCloseable {
    private final ChildJvm jvm;

    AppProcess(Path folder, String... jvmOptions) throws IOException {
        jvm = new ChildJvm(App.class, List.of(jvmOptions), folder);
    }

    /** Makes a database of so many {@link Documents}, in a process of its own. */
    static void load(Path folder, int documents) throws IOException {
        try (AppProcess app = new AppProcess(folder)) {
            Documents.load(
                    documents,
                    batch -> app.call(
                            "insert",
                            batch.stream().map(Documents.Document::json).collect(Collectors.joining(",", "[", "]"))));
        }
    }

    long call(String command) {
        return call(command, "");
    }

    long call(String command, Object argument) {
        return Long.parseLong(jvm.call(command + " " + argument));
    }

    /** The next number that the application prints. */
    long read() {
        return Long.parseLong(jvm.readLine());
    }

    long pid() {
        return jvm.pid();
    }

    double cpuMs() {
        return jvm.processorTime().toNanos() / 1e6;
    }

    @Override
    public void close() {
        jvm.close();
    }
}
