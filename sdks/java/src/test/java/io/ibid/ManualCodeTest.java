package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles every Java block of the manual, and runs those that need only a database. {@code GuideTest} runs the whole
 * programs.
 */
@Tag("slow")
class ManualCodeTest {
    private static final Path DOCS = Path.of("../..", "docs");
    private static final Pattern BLOCK = Pattern.compile("^ *```java\n(.*?)^ *```", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern MODULE = Pattern.compile("^(open )?module ", Pattern.MULTILINE);
    private static final Pattern WHOLE_FILE = Pattern.compile("^import ", Pattern.MULTILINE);

    @TempDir
    Path directory;

    /** A code block as a source file. The compiler's messages name it by page and line. */
    private static final class Block extends SimpleJavaFileObject {
        private final String name;
        private final String code;

        Block(String name, String code) {
            super(URI.create("manual:///" + name), Kind.SOURCE);
            this.name = name;
            this.code = code;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return WHOLE_FILE.matcher(code).find() ? code : framed(name, code);
        }

        @Override
        public boolean isNameCompatible(String simpleName, Kind kind) {
            return !simpleName.contains("-info");
        }
    }

    /** Surrounds a block of statements, with the names that the pages take for granted. */
    private static String framed(String className, String statements) {
        return """
            import io.ibid.*; import io.ibid.serialization.*; import java.nio.file.*; import java.util.*;
            public class %s {
                public static Ditto ditto;
                public static DittoQueryResultItem item;
                public static String sharedKey;
                public static byte[] key;
                static String currentToken() { return "ann"; }
                public static void run() throws Exception {
            %s
                }
            }
            """.formatted(className, statements);
    }

    /**
     * Leaves out module descriptors, which the tests of the distribution compile against the finished jars, and the
     * example of ibid-junit, which that module runs.
     */
    private static List<Block> blocks(Path page) throws IOException {
        String text = Files.readString(page);
        List<Block> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            if (!MODULE.matcher(block.group(1)).find() && !block.group(1).contains("import io.ibid.junit.")) {
                long line = text.substring(0, block.start(1)).lines().count();
                String name = page.getFileName().toString().replaceAll("\\W", "_") + "_line_" + line;
                blocks.add(new Block(name, block.group(1)));
            }
        }
        return blocks;
    }

    /** Returns the snippets of a page that contain the text. */
    private static List<Block> snippets(String page, String text) throws IOException {
        return blocks(DOCS.resolve(page)).stream()
                .filter(block -> !WHOLE_FILE.matcher(block.code).find() && block.code.contains(text))
                .toList();
    }

    private void compile(List<Block> blocks) {
        StringWriter messages = new StringWriter();
        List<String> options = List.of(
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                directory.toString(),
                "-proc:none",
                "-Xlint:deprecation",
                "-Werror");
        List<JavaFileObject> sources = List.copyOf(blocks);
        boolean isCompiled = ToolProvider.getSystemJavaCompiler()
                .getTask(messages, null, null, options, null, sources)
                .call();
        assertThat(isCompiled).as(messages.toString()).isTrue();
    }

    @Test
    void every_java_block_compiles() throws IOException {
        List<Block> blocks = blocks(Path.of("../..", "README.md"));
        blocks.addAll(blocks(Path.of("../..", "examples/logins/photos.md")));
        try (Stream<Path> pages = Files.walk(DOCS)) {
            for (Path page :
                    pages.filter(file -> file.toString().endsWith(".md")).toList()) {
                blocks.addAll(blocks(page));
            }
        }
        assertThat(blocks.stream().map(block -> block.name.replaceFirst("_md_.*", "")))
                .contains("README", "java", "dql");
        compile(blocks);
    }

    @Test
    void the_examples_on_reading_and_writing_archive_the_finished_task() throws Exception {
        try (Ditto ditto = open()) {
            run(ditto, snippets("guide/reading-and-writing.md", "tasks"));
            run(ditto, snippets("guide/java.md", "item.getValue()"));
            run(ditto, snippets("reference/jvm.md", "tasks"));
            assertThat(rows(ditto, "SELECT * FROM tasks")).isEmpty();
            assertThat(rows(ditto, "SELECT * FROM archive"))
                    .containsExactly("{\"_id\":\"t1\",\"done\":true,\"title\":\"buy oat milk\"}");
        }
    }

    @Test
    void the_examples_on_subscriptions_evict_the_old_day() throws Exception {
        try (Ditto ditto = open()) {
            ditto.store.execute(
                    "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'n': 1}, 'day': '2026-03-15'}),"
                            + " ({'_id': {'shop': 'north', 'n': 2}, 'day': '2026-03-16'})");
            run(ditto, snippets("guide/subscriptions.md", "EVICT"));
            assertThat(rows(ditto, "SELECT day FROM orders")).containsExactly("{\"day\":\"2026-03-16\"}");
            assertThat(ditto.getSync().getSubscriptions()).hasSize(1);
        }
    }

    @Test
    void the_example_on_undelivered_work_lists_its_order_until_the_server_has_it() throws Exception {
        try (OpenDatabase server = OpenDatabase.open(DatabaseOptions.server(directory.resolve("server"), "shop"));
                Ditto ditto = open()) {
            server.sync().start(List.of("127.0.0.1:0"), List.of());
            String address = server.sync().listening().getFirst();
            ditto.updateTransportConfig(config -> config.connect().addTcpServers(address));
            run(ditto, snippets("guide/undelivered.md", "system:undelivered"));
            assertThat(rows(ditto, "SELECT reason FROM system:undelivered"))
                    .containsExactly("{\"reason\":\"waiting\"}");

            ditto.sync.start();
            Long commit = ditto.store.execute("UPDATE orders SET paid = true").getCommitId();
            ditto.getSync()
                    .whenSyncedToServer(Objects.requireNonNull(commit))
                    .toCompletableFuture()
                    .get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            try (Execution orders =
                    server.execute("SELECT * FROM orders", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
                assertThat(orders.rest()).hasSize(1);
            }
        }
    }

    private Ditto open() {
        return DittoFactory.create(new DittoConfig.Builder("shop")
                .persistenceDirectory(directory.resolve("device"))
                .build());
    }

    private void run(Ditto ditto, List<Block> blocks) throws Exception {
        compile(blocks);
        DittoQueryResultItem item =
                ditto.store.execute("SELECT 'buy milk' AS title").getItems().getFirst();
        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
            for (Block block : blocks) {
                Class<?> example = loader.loadClass(block.name);
                example.getField("ditto").set(null, ditto);
                example.getField("item").set(null, item);
                example.getMethod("run").invoke(null);
            }
        }
    }

    private static List<String> rows(Ditto ditto, String query) {
        return ditto.store.execute(query).getItems().stream()
                .map(DittoQueryResultItem::getJsonString)
                .toList();
    }
}
