package io.ibid.backport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class BackportTest {
    private static final String RETRY_SUPPORT = """
            @interface RetriedOnFullHeap {}
            class HeapWait {
                static int waits;
                static void after(OutOfMemoryError full) { waits++; }
            }
            """;

    @TempDir
    private Path folder;

    @Test
    void planted_calls_fail_every_build_with_their_lines() throws Exception {
        compile("""
                class Planted extends java.util.ArrayList<String> {
                    Object call() { return java.util.HexFormat.of(); }
                    Object inherited() { return getLast(); }
                    Runnable reference() { return Thread::ofVirtual; }
                    Object field() { return java.math.BigInteger.TWO; }
                    Object refused() throws Exception { return java.nio.file.Files.getFileStore(null); }
                    void parameter(java.util.concurrent.Flow.Subscriber<?> subscriber) {}
                    @AboveApi26 Object exempt() { return ProcessHandle.current(); }
                    @AboveApi26 Object tooNew() { return Character.isEmoji(0); }
                }
                @interface AboveApi26 {}
                """);
        assertThat(String.join("\n", Backport.run(true, folder, List.of())))
                .contains(
                        "app/Source.java:2: Android API 26 lacks java.util.HexFormat.of",
                        ":3: JDK 17 lacks app.Planted.getLast",
                        ":4: JDK 17 lacks java.lang.Thread.ofVirtual",
                        ":5: Android API 26 lacks java.math.BigInteger.TWO",
                        ":6: Android API 26 lacks java.nio.file.Files.getFileStore",
                        ":7: Android API 26 lacks java.util.concurrent.Flow$Subscriber",
                        ":9: JDK 17 lacks java.lang.Character.isEmoji")
                .doesNotContain(":2: JDK 17", ":8:");
        assertThatThrownBy(() -> Backport.main(new String[] {"jdk-only", folder.toString()}))
                .hasMessageContaining("ofVirtual")
                .hasMessageNotContaining("Android");
    }

    @Test
    void switches_and_redirected_calls_give_the_same_results() throws Exception {
        compile("""
                import java.util.*;
                import java.util.function.*;
                import java.util.stream.*;
                interface Program {
                    enum Colour { RED, GREEN {}, BLUE }
                    record Box(Object content) {}
                    static Object name(Object value) {
                        return switch (value) {
                            case null -> "null";
                            case Colour.RED -> "red";
                            case Colour c -> switch (c) { case GREEN -> "green"; case Colour other -> "colour"; };
                            case String s when s.isEmpty() -> "empty";
                            case String s -> switch (s) { case "a" -> "letter"; case String other -> "text"; };
                            case Integer i -> switch (i) { case 70_000 -> "big"; case Integer other -> "int"; };
                            case Character c -> switch (c) { case 'x' -> "ex"; case Character other -> "char"; };
                            case Box(Box(int[] array)) -> "array";
                            case Box(Object any) -> "box";
                            default -> "other";
                        };
                    }
                    static String run() {
                        var names = Stream.of(null, Colour.RED, Colour.GREEN, Colour.BLUE, "", "a", "b", 70_000, 1, 'x', 'y',
                                new Box(new Box(new int[0])), new Box(null), 1L)
                                .map(Program::name).collect(Collectors.toCollection(ArrayList::new));
                        Supplier<Object> bound = names::getLast;
                        Function<List<Object>, Object> unbound = List::getLast;
                        return names + " " + names.getLast() + bound.get() + unbound.apply(names) + Math.ceilDiv(7, 2);
                    }
                }
                @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
                @interface StaticOf { Class<?> value(); }
                class SomeBackports {
                    public static <E> E getLast(List<E> list) { return list.get(list.size() - 1); }
                    @StaticOf(Math.class) public static int ceilDiv(int a, int b) { return (a + b - 1) / b; }
                }
                """);
        String before = runProgram();
        assertThat(Backport.run(true, folder, List.of())).isEmpty();
        assertThat(runProgram()).isEqualTo(before).startsWith("[null, red, green, colour, empty, letter, text, big");
        Path file = folder.resolve("app/Program.class");
        assertThat(Files.readAllBytes(file)[7]).isEqualTo((byte) 61);
        assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("SwitchBootstraps", "MatchException");

        FileTime written = Files.getLastModifiedTime(file);
        assertThat(Backport.run(true, folder, List.of())).isEmpty();
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(written);
    }

    @Test
    void a_retried_method_starts_again_after_each_full_heap() throws Exception {
        compile(RETRY_SUPPORT + """
                class Program {
                    static int calls;
                    static void allocate() { if (++calls % 3 != 0) throw new OutOfMemoryError(); }
                    @RetriedOnFullHeap void empty() {}
                    @RetriedOnFullHeap long wide(long a, double b, float c, boolean d, int[] e) {
                        synchronized (this) { if (!d) return 0; allocate(); return a + e.length; }
                    }
                    @RetriedOnFullHeap static void looping() { while (calls < 6) allocate(); }
                    @RetriedOnFullHeap static String matching(Object value) {
                        return new String(switch (value) { case String s -> { allocate(); yield s; } default -> ""; });
                    }
                    @RetriedOnFullHeap static void failing() {
                        try { allocate(); } catch (OutOfMemoryError own) { throw new InternalError("own"); }
                    }
                    public static String run() {
                        String result = new Program().wide(5, 0, 0, true, new int[2]) + " ";
                        looping();
                        result += matching("text ");
                        try { failing(); } catch (InternalError e) { result += e.getMessage(); }
                        return result + " " + HeapWait.waits;
                    }
                }
                """);
        assertThat(Backport.run(false, folder, List.of())).isEmpty();
        assertThat(runProgram()).isEqualTo("7 text own 6");
    }

    @Test
    void a_static_initializer_starts_again_after_each_full_heap() throws Exception {
        compile(RETRY_SUPPORT + """
                enum Lane { LIVE, BULK; Lane() { Program.allocate(); } }
                interface Names { Object FIRST = Lane.LIVE; Object SECOND = Program.allocate(); }
                class Program {
                    static int calls;
                    static int allocate() { if (++calls == 2 || calls == 5) throw new OutOfMemoryError(); return calls; }
                    public static String run() {
                        return Names.SECOND + " " + (Names.FIRST == Lane.values()[0]) + " " + HeapWait.waits;
                    }
                }
                """);
        assertThat(Backport.run(false, folder, List.of())).isEmpty();
        assertThat(runProgram()).isEqualTo("6 true 2");
    }

    @ParameterizedTest
    @CsvSource({
        "Planted() {}, is a constructor",
        "abstract void run();, has no body",
        "synchronized void run() {}, holds its lock",
        "void run(int a) { a++; }, assigns a parameter",
        "static void run(Object a) { a = null; }, assigns a parameter"
    })
    void a_method_that_cannot_start_again_fails_the_build(String method, String reason) throws Exception {
        compile(RETRY_SUPPORT + "abstract class Planted { @RetriedOnFullHeap " + method + " }");
        assertThatThrownBy(() -> Backport.run(false, folder, List.of())).hasMessageContainingAll("app/Planted", reason);
    }

    @Test
    void an_internal_class_keeps_what_a_debugger_shows() throws Exception {
        compile("io.ibid.core", """
                class Lists {
                    private static final int UNUSED_CONSTANT = 1;
                    private int own(java.util.List<Byte> parameter) {
                        Object local = parameter.get(0);
                        return switch (local) { case Byte binding -> binding; default -> 0; };
                    }
                }
                """);
        assertThat(Backport.run(false, folder, List.of())).isEmpty();
        assertThat(folder.resolve("io/ibid/core/Lists.class"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("UNUSED_CONSTANT", "List<Ljava/lang/Byte;>", "parameter", "local", "binding");
    }

    @Test
    void the_gate_finds_calls_inside_an_aar_unless_they_are_accepted() throws Exception {
        compile("class Planted { Object one = java.util.HexFormat.of(); Object two = java.math.BigInteger.TWO; }");
        List<Path> aar = List.of(zip("library.aar", zip("classes.jar", folder.resolve("app"))));
        assertThat(AndroidGate.run(aar, List.of("other/ java"))).hasSize(2);
        assertThat(AndroidGate.run(aar, List.of("# guarded", "app/Source java.util.HexFormat")))
                .singleElement()
                .asString()
                .contains("BigInteger.TWO");
    }

    private Path zip(String name, Path content) {
        Path archive = folder.resolve(name);
        ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(
                        System.out,
                        System.err,
                        "cf",
                        archive.toString(),
                        "-C",
                        folder.toString(),
                        content.getFileName().toString());
        return archive;
    }

    private void compile(String source) throws IOException {
        compile("app", source);
    }

    private void compile(String packageName, String source) throws IOException {
        Path file = Files.writeString(folder.resolve("Source.java"), "package " + packageName + "; " + source);
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "-g",
                                "--release",
                                "21",
                                "-cp",
                                folder.toString(),
                                "-d",
                                folder.toString(),
                                file.toString()))
                .isZero();
    }

    private String runProgram() throws Exception {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            Method run = loader.loadClass("app.Program").getMethod("run");
            run.setAccessible(true);
            return (String) run.invoke(null);
        }
    }
}
