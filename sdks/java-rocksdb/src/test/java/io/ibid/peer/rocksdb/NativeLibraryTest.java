package io.ibid.peer.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.Logs;
import io.ibid.peer.disk.FileOperations;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;

final class NativeLibraryTest {

    @TempDir
    Path cache;

    @Test
    void the_library_is_unpacked_once() throws IOException {
        Path library = library(NativeLibrary.unpack(cache));
        FileTime old = FileTime.fromMillis(1_000_000);
        Files.setLastModifiedTime(library, old);
        NativeLibrary.unpack(cache);
        assertThat(Files.getLastModifiedTime(library)).isEqualTo(old);
    }

    @Test
    @Tag("slow")
    void a_library_that_was_cut_off_is_replaced() throws IOException {
        Path library = library(NativeLibrary.unpack(cache));
        long whole = Files.size(library);
        Files.write(library, new byte[100]);
        NativeLibrary.unpack(cache);
        assertThat(Files.size(library)).isEqualTo(whole).isGreaterThan(1_000_000);
    }

    @Test
    @Tag("slow")
    void a_library_of_the_right_length_and_wrong_content_is_replaced() throws IOException {
        Path library = library(NativeLibrary.unpack(cache));
        byte[] whole = Files.readAllBytes(library);
        Files.write(library, new byte[whole.length]);
        NativeLibrary.unpack(cache);
        assertThat(Arrays.equals(Files.readAllBytes(library), whole)).isTrue();
    }

    @Test
    @Tag("slow")
    void a_second_class_loader_loads_the_library_too() throws Exception {
        NativeLibrary.load();
        List<URL> classPath = new ArrayList<>();
        for (Class<?> type :
                List.of(NativeLibrary.class, FileOperations.class, Logs.class, RocksDB.class, Logger.class)) {
            classPath.add(type.getProtectionDomain().getCodeSource().getLocation());
        }
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Method load = loader.loadClass(NativeLibrary.class.getName()).getDeclaredMethod("load");
            load.setAccessible(true);
            load.invoke(null);
            assertThat(loader.loadClass(RocksDB.class.getName())
                            .getMethod("rocksdbVersion")
                            .invoke(null))
                    .hasToString(RocksDB.rocksdbVersion().toString());
        }
    }

    @Test
    @Tag("slow")
    void concurrent_starts_each_get_a_whole_library() throws InterruptedException, ExecutionException, IOException {
        try (ExecutorService starts = Executors.newFixedThreadPool(4)) {
            List<Callable<Path>> unpacks = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                unpacks.add(() -> NativeLibrary.unpack(cache));
            }
            for (Future<Path> unpacked : starts.invokeAll(unpacks)) {
                assertThat(Files.size(library(unpacked.get()))).isGreaterThan(1_000_000);
            }
        }
    }

    /** Returns the only file in the directory. */
    private static Path library(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> found =
                    files.filter(file -> !file.toString().endsWith(".tmp")).toList();
            assertThat(found).hasSize(1);
            return found.getFirst();
        }
    }
}
