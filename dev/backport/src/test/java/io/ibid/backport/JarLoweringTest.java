package io.ibid.backport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JarLoweringTest {
    private static final String SOURCE = """
            package app;
            import java.util.*;
            import java.util.function.*;
            final class Program {
                private final String field = "own";
                private Program() {}
                private String hidden(int number) { return field + number; }
                private static double half(double value) { return value / 2; }
                private static Character letter() { return 'a'; }
                static Object captures() {
                    boolean z = !"".isEmpty(); char c = letter(); long j = "ab".length(); float f = j + 1; double d = j + 2;
                    String s = "s" + j; int[] array = {5}; byte b = (byte) -j;
                    List<Supplier<Object>> all = List.of(() -> "" + d + s + j, () -> "" + s + f, () -> 7,
                            () -> "" + z + c + j + f + d + s + array[0] + b, s::length, new Program().own());
                    return all.stream().map(Supplier::get).toList();
                }
                Supplier<Object> own() { return () -> field; }
                static Object conversions() {
                    Function<Integer, Object> unboxed = Program::half;
                    Function<Character, Object> character = Program::half;
                    LongToDoubleFunction widened = Program::half;
                    IntFunction<Object> boxed = List::of;
                    ToLongFunction<Supplier<Integer>> generic = Supplier::get;
                    Predicate<Supplier<Boolean>> truth = Supplier::get;
                    IntSupplier code = Program::letter;
                    Function<Byte, Object> small = Byte::byteValue;
                    DoubleConsumer ignored = Program::half;
                    ignored.accept(1);
                    return List.of(unboxed.apply(3), character.apply('c'), widened.applyAsDouble(5), boxed.apply(1),
                            generic.applyAsLong(() -> 4), truth.test(() -> true), code.getAsInt(), small.apply((byte) 1).getClass());
                }
                static Object hiddenTargets() {
                    Supplier<Program> constructor = Program::new;
                    IntFunction<String> method = constructor.get()::hidden;
                    Derived derived = new Derived();
                    return List.of(method.apply(1), derived.name().get(), derived.ofBase().get(), derived.greeting().get(), Greeter.plain().get());
                }
                record All(boolean z, byte b, char c, short s, int i, long j, float f, double d, String text, List<Object> none) {}
                record Empty() {}
                static Object records() {
                    record Local(double value) {}
                    Supplier<All> all = () -> new All(true, (byte) -1, 'c', (short) -2, 3, 1L << 40, 1.5f, 2.5, "t", null);
                    return List.of(all.get(), all.get().hashCode(), all.get().equals(all.get()), all.get().equals(null), new Empty(),
                            new Empty().hashCode(), new Empty().equals(new Empty()), new Empty().equals(""), new Local(1),
                            new Local(Double.NaN).equals(new Local(Double.NaN)), new Local(0.0).equals(new Local(-0.0)));
                }
                static Runnable stateless() { return () -> {}; }
                static Object instances() { return stateless() == stateless(); }
                static Object traces() {
                    Supplier<Object> frame = () -> new Throwable().getStackTrace()[0];
                    return frame.get();
                }
            }
            class Base { Supplier<String> name() { return () -> "base" + getClass(); } }
            final class Derived extends Base implements Greeter {
                @Override Supplier<String> name() { return () -> "derived" + getClass(); }
                Supplier<String> ofBase() { return super.name(); }
            }
            interface Greeter {
                default Supplier<String> greeting() { return () -> "hello" + getClass(); }
                static Supplier<String> plain() { return () -> "hello"; }
            }
            interface Initialized { Initialized NONE = () -> {}; void run(); default void skip() {} }
            @interface AboveApi26 {}
            class Modern { @AboveApi26 Supplier<Object> process() { return ProcessHandle::current; } }
            """;

    @TempDir
    private static Path folder;

    private static Path jar;

    @BeforeAll
    static void lower() throws IOException {
        Path source = Files.writeString(folder.resolve("Program.java"), SOURCE);
        jar = folder.resolve("app.jar");
        runTool("javac", "-g", "--release", "17", "-d", folder.toString(), source.toString());
        runTool("jar", "cf", jar.toString(), "-C", folder.toString(), "app");
        JarLowering.main(new String[] {jar.toString()});
    }

    @ParameterizedTest
    @ValueSource(strings = {"captures", "conversions", "hiddenTargets", "records", "instances", "traces"})
    void lowered_code_gives_the_results_of_the_original(String method) throws Exception {
        assertThat(call(jar, method)).isEqualTo(call(folder.resolve("unlowered/app.jar"), method));
    }

    @Test
    void only_initialized_interfaces_and_code_above_api_26_keep_their_bootstraps() throws IOException {
        List<String> linking = new ArrayList<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                String content = new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
                if (content.contains("LambdaMetafactory") || content.contains("ObjectMethods")) {
                    linking.add(entry.getName());
                }
            }
        }
        assertThat(linking).containsExactlyInAnyOrder("app/Initialized.class", "app/Modern.class");
    }

    @Test
    void a_second_run_changes_no_file() throws IOException {
        FileTime past = FileTime.fromMillis(1_000_000);
        Path original = Files.setLastModifiedTime(folder.resolve("unlowered/app.jar"), past);
        Files.setLastModifiedTime(jar, past);
        JarLowering.main(new String[] {jar.toString()});
        assertThat(List.of(Files.getLastModifiedTime(jar), Files.getLastModifiedTime(original)))
                .containsOnly(past);
    }

    private static void runTool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    private static String call(Path classes, String name) throws Exception {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
            Method method = loader.loadClass("app.Program").getDeclaredMethod(name);
            method.setAccessible(true);
            return method.invoke(null).toString();
        }
    }
}
