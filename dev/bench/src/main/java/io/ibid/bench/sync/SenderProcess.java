package io.ibid.bench.sync;

import io.ibid.bench.ChildJvm;
import io.ibid.bench.Documents.Document;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * A server with many small documents in a process of its own, which ends with its stdin. Its address is known when it
 * has all of them. Confined to one thread.
 */
final class SenderProcess implements AutoCloseable {
    private static final int BATCH = 1_000;

    private final ChildJvm jvm;
    private final String address;

    SenderProcess(Path folder, int documents, String heap) throws IOException {
        jvm = new ChildJvm(SenderProcess.class, List.of(heap), folder, documents);
        address = jvm.readLine();
    }

    /** Returns the {@code host:port} for peers. */
    String address() {
        return address;
    }

    /** Runs the sending process. */
    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        System.setOut(System.err); // a log may go there
        SmallDocuments documents = new SmallDocuments();
        try (OpenDatabase database =
                OpenDatabase.open(DatabaseOptions.server(Path.of(arguments[0]), Sender.DATABASE))) {
            for (int left = Integer.parseInt(arguments[1]); left > 0; left -= BATCH) {
                insert(database, documents.next(Math.min(left, BATCH)));
            }
            database.sync().start(List.of("127.0.0.1:0"), List.of());
            out.println(database.sync().listening().getFirst());
            while (System.in.read() >= 0) {
                // The parent process closes stdin when it is done.
            }
        }
    }

    private static void insert(OpenDatabase database, List<Document> documents) {
        Value.Struct arguments = Value.Struct.builder()
                .put(
                        "documents",
                        new Value.Array(
                                documents.stream().<Value>map(Document::struct).toList()))
                .build();
        database.execute("INSERT INTO orders DOCUMENTS (:documents)", arguments, ExecuteOptions.FLEXIBLE)
                .close();
    }

    @Override
    public void close() {
        jvm.close();
    }
}
