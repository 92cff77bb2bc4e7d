package io.ibid.web.compiler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.teavm.jso.JSExport;

@Tag("slow")
class WasmCompilerTest {
    /** Uses a class that TeaVM lacks. */
    public static final class Blocking {
        private Blocking() {}

        @JSExport
        public static int permits() {
            return new Semaphore(1).availablePermits();
        }
    }

    /** Lists the numbers of its calls in another order than it makes them. */
    public static final class Counting {
        private static int calls;

        private Counting() {}

        @JSExport
        public static String afterAnotherElement() {
            calls = 0;
            String first = next(1);
            return Arrays.asList(next(1), first).toString();
        }

        @JSExport
        public static String reversed() {
            calls = 0;
            String first = next(1);
            String second = next(1);
            return Arrays.asList(second, first).toString();
        }

        /** The recursion keeps the compiler from inlining it. */
        private static String next(int depth) {
            return depth == 0 ? Integer.toString(++calls) : next(depth - 1);
        }
    }

    @Test
    void an_array_does_not_reorder_the_calls_before_it(@TempDir Path folder) throws Exception {
        WasmCompiler.main(new String[] {Counting.class.getName(), folder.toString()});

        assertThat(Command.of(Programs.requireNode(), "src/test/resources/parity/call.mjs", folder)
                        .arguments("afterAnotherElement", "reversed")
                        .output()
                        .lines())
                .containsExactly("[2, 1]", "[2, 1]");
    }

    @Test
    void a_missing_call_fails_the_build_with_its_callers_name(@TempDir Path folder) {
        assertThatThrownBy(() -> WasmCompiler.main(new String[] {Blocking.class.getName(), folder.toString()}))
                .hasMessageContainingAll("java.util.concurrent.Semaphore was not found", "Blocking.permits");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void the_engine_does_not_carry_the_regular_expressions_of_the_jdk_beside_its_own() throws Exception {
        String wasm = Files.readString(Path.of("target/wasm/ibid.wasm"), StandardCharsets.ISO_8859_1);

        assertThat(Stream.of("ibid.shaded.re2j.", "java.util.regex.").filter(wasm::contains))
                .containsExactly("ibid.shaded.re2j.");
    }

    /** An optimizer that cycles, as {@link NullCheckPhis} describes, runs into the time limit of the test. */
    @Test
    @Tag("long")
    void node_can_optimize_every_function_of_the_engine() throws Exception {
        String script =
                "console.log(WebAssembly.Module.exports(new WebAssembly.Module(fs.readFileSync('target/wasm/ibid.wasm'))))";

        String exports = Command.of(Programs.requireNode(), "--no-liftoff", "--no-wasm-lazy-compilation", "-e", script)
                .output();

        assertThat(exports).contains("teavm.javaException");
    }
}
