package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.statement.ExecuteOptions;
import io.ibid.peer.runtime.statement.Execution;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles every Java block of the README and the manual. The module {@code kotlin} checks the Kotlin blocks. */
@Tag("slow")
@Timeout(180)
class ManualCodeTest {
    private static final Path DOCS = Path.of("..", "docs");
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
                static Ditto ditto;
                static DittoQueryResultItem item;
                static void show(Object bytes, Object total) {}
                public static void run() throws Exception {
            %s
                }
            }
            """.formatted(className, statements);
    }

    /** Leaves out module descriptors, which the tests of the distribution compile against the finished jars. */
    private static List<Block> blocks(Path page) throws IOException {
        String text = Files.readString(page);
        List<Block> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            if (!MODULE.matcher(block.group(1)).find()) {
                long line = text.substring(0, block.start(1)).lines().count();
                String name = page.getFileName().toString().replaceAll("\\W", "_") + "_line_" + line;
                blocks.add(new Block(name, block.group(1)));
            }
        }
        return blocks;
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
        List<Block> blocks = blocks(Path.of("..", "README.md"));
        try (Stream<Path> pages = Files.walk(DOCS)) {
            for (Path page :
                    pages.filter(file -> file.toString().endsWith(".md")).toList()) {
                blocks.addAll(blocks(page));
            }
        }
        assertThat(blocks.stream().map(block -> block.name.replaceFirst("_md_.*", "")))
                .contains("README", "getting_started", "sdk", "attachments", "query_builder");
        compile(blocks);
    }

    @Test
    void the_first_example_of_the_sdk_page_gets_its_order_to_the_server_that_the_page_starts() throws Exception {
        Path page = DOCS.resolve("guide/sdk.md");
        Matcher command = Pattern.compile("ibid serve .*--database (\\w+)").matcher(Files.readString(page));
        assertThat(command.find()).isTrue();
        try (OpenDatabase server =
                OpenDatabase.open(DatabaseOptions.server(directory.resolve("server"), command.group(1)))) {
            server.sync().start(List.of("127.0.0.1:0"), List.of());
            String code = blocks(page).getFirst().code;
            assertThat(code).contains("127.0.0.1:4040", "data/till-1");
            compile(List.of(new Block(
                    "Till",
                    code.replace("127.0.0.1:4040", server.sync().listening().getFirst())
                            .replace(
                                    "data/till-1",
                                    directory.resolve("till").toString().replace('\\', '/')))));
            try (URLClassLoader loader = new URLClassLoader(
                    new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
                loader.loadClass("Till").getMethod("run").invoke(null);
            }
            try (Execution orders =
                    server.execute("SELECT * FROM orders", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
                assertThat(orders.rest()).hasSize(1);
            }
        }
    }
}
