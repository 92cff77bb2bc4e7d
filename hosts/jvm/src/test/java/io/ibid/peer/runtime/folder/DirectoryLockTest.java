package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.FolderFence;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.testkit.Command;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(WindowsRules.class)
final class DirectoryLockTest {

    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void a_refused_second_opener_leaves_the_lock_in_place() throws IOException, InterruptedException {
        Path directory = folder.resolve("database");
        try (DirectoryLock first = DirectoryLock.acquire(directory)) {
            assertThat(first).isNotNull();
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> DirectoryLock.acquire(directory))
                        .isInstanceOfSatisfying(
                                IbidException.class,
                                e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_DIRECTORY_LOCKED))
                        .hasMessageContaining(directory.toString())
                        .hasMessageContaining("this process");
                assertThat(lockInChild(directory))
                        .contains("in use by process " + ProcessHandle.current().pid());
            }
        }
        assertThat(lockInChild(directory)).isEqualTo("locked");
        DirectoryLock.acquire(directory).close();
    }

    @Test
    @Tag("slow")
    void an_owner_that_has_read_its_lock_file_keeps_the_directory_but_not_a_copy() throws Exception {
        Path directory = folder.resolve("database");
        Path file = directory.resolve("__ditto_lock");
        byte[] whileOpen;
        try (DirectoryLock first = DirectoryLock.acquire(directory)) {
            whileOpen = Files.readAllBytes(file);
            assertThat(lockInChild(directory))
                    .contains("in use by process " + ProcessHandle.current().pid());
            Path copy = Files.createDirectory(folder.resolve("copy"));
            Files.write(copy.resolve("__ditto_lock"), whileOpen);
            assertThat(lockInChild(copy)).isEqualTo("locked");
        }
        Files.write(file, whileOpen); // a backup of the open folder is put back
        DirectoryLock.acquire(directory).close();
    }

    @Test
    @Tag("slow")
    @DisabledOnOs(OS.WINDOWS)
    void another_process_is_refused_although_the_lock_file_is_gone() throws Exception {
        try (DirectoryLock first = DirectoryLock.acquire(folder)) {
            Files.delete(folder.resolve("__ditto_lock"));
            assertThat(lockInChild(folder))
                    .contains("in use by process " + ProcessHandle.current().pid());
            FolderFence.check(folder);
        }
    }

    @Test
    void a_dead_owner_or_a_reused_process_id_keeps_nobody_out() throws IOException {
        ProcessHandle self = ProcessHandle.current();
        long living = self.parent() // under Wine, a process may have none
                .or(() -> ProcessHandle.allProcesses()
                        .filter(other -> !other.equals(self))
                        .findAny())
                .orElseThrow()
                .pid();
        for (String text : List.of(living + "\n", living + " 12345 (dev=1,ino=2)", "999999999999", "rubbish", "")) {
            Files.writeString(folder.resolve("__ditto_lock"), text);
            DirectoryLock.acquire(folder).close();
            assertThat(Files.readString(folder.resolve("__ditto_lock"))).isBlank();
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void only_a_new_directory_is_closed_to_other_users() throws IOException {
        Path directory = folder.resolve("a/database");
        DirectoryLock.acquire(directory).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo("rwx------");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
        DirectoryLock.acquire(directory).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo("rwxr-x---");
    }

    @Test
    void opening_a_database_preserves_an_interrupt() {
        for (int opening = 0; opening < 2; opening++) {
            Thread.currentThread().interrupt();
            try {
                OpenDatabase.open(DatabaseOptions.peer(folder, "t")).close();
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege, and Wine creates none")
    void a_directory_reached_through_a_link_is_the_same_directory() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("database"));
        Path link = Files.createSymbolicLink(folder.resolve("link"), directory);
        try (DirectoryLock first = DirectoryLock.acquire(directory)) {
            assertThat(first).isNotNull();
            assertThatThrownBy(() -> DirectoryLock.acquire(link)).hasMessageContaining(link.toString());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_rejected_class_loader_leaves_the_file_locks_held() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(":", -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader plugin =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Method acquire = plugin.loadClass(DirectoryLock.class.getName()).getMethod("acquire", Path.class);
            try (DirectoryLock first = DirectoryLock.acquire(folder)) {
                assertThatThrownBy(() -> acquire.invoke(null, folder))
                        .cause()
                        .hasMessageContaining("another copy of Ibid");
                FolderFence.check(folder);
                for (String name : List.of("__ditto_lock", "ibid_owner")) {
                    assertThat(Files.readString(Path.of("/proc/locks")))
                            .contains(":" + Files.getAttribute(folder.resolve(name), "unix:ino") + " ");
                }
            }
            ((AutoCloseable) acquire.invoke(null, folder)).close();
        }
    }

    /** The lock of another runtime is unknown to this JVM, and the system grants it to the same process again. */
    @ParameterizedTest
    @ValueSource(strings = {"__ditto_lock", "ibid_owner"})
    @EnabledOnOs(OS.LINUX)
    void another_runtime_in_this_process_keeps_the_directory_but_a_reader_does_not(String name) throws IOException {
        try (RandomAccessFile ofOtherRuntime =
                new RandomAccessFile(folder.resolve(name).toFile(), "rw")) {
            assertThatThrownBy(() -> DirectoryLock.acquire(folder))
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_DIRECTORY_LOCKED));
            DirectoryLock.acquire(folder.resolve("another")).close();
        }
        try (RandomAccessFile ofBackup =
                new RandomAccessFile(folder.resolve(name).toFile(), "r")) {
            DirectoryLock.acquire(folder).close();
        }
    }

    @Test
    void closing_twice_releases_once() {
        DirectoryLock first = DirectoryLock.acquire(folder);
        first.close();
        DirectoryLock second = DirectoryLock.acquire(folder);
        first.close();
        assertThatThrownBy(() -> DirectoryLock.acquire(folder)).isInstanceOf(IbidException.class);
        second.close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_dead_owner_whose_id_one_of_our_threads_has_reused_holds_nothing() throws IOException {
        long thread = Long.parseLong(Files.readSymbolicLink(Path.of("/proc/thread-self"))
                .getFileName()
                .toString());
        assertThat(thread).isNotEqualTo(ProcessHandle.current().pid());
        Path file = folder.resolve("lock");
        try (RandomAccessFile ownDescriptor = new RandomAccessFile(file.toFile(), "rw")) {
            LockOwner.write(ownDescriptor, new LockOwner(thread, ""));
            assertThat(LockOwner.read(ownDescriptor).stillHolds(file)).isFalse();
        }
    }

    /** Returns the output of another process that tries to lock the directory. */
    private static String lockInChild(Path directory) throws IOException, InterruptedException {
        return Command.java(Child.class, "-XX:TieredStopAtLevel=1")
                .arguments(directory)
                .errorsTo(ProcessBuilder.Redirect.DISCARD)
                .run()
                .output()
                .strip();
    }

    /** The other process. */
    static final class Child {
        private Child() {}

        public static void main(String[] arguments) {
            try (DirectoryLock lock = DirectoryLock.acquire(Path.of(arguments[0]))) {
                System.out.println(lock == null ? "" : "locked");
            } catch (IbidException refused) {
                System.out.println(refused.getMessage());
            }
        }
    }
}
