package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import io.ibid.testkit.Command;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The guards of a folder must not fail a write that needs no new file descriptor. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class NoDescriptorsTest {
    @Test
    void a_process_without_a_free_descriptor_still_writes_to_its_journal(@TempDir Path folder) throws Exception {
        Command.Result result = Command.of(
                        "sh",
                        "-c",
                        "ulimit -n 256 && exec \"$@\"",
                        "sh",
                        Command.JDK.resolve("bin/java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Child.class.getName(),
                        folder)
                .run();
        assertThat(result.output()).contains("confirmed");
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws IOException {
            Path folder = Path.of(arguments[0]);
            try (DatabaseDirectory directory = new DatabaseDirectory(FolderKind.ENCRYPTED.options(folder))) {
                write(directory.durable());
                write(directory.durable());
                // Loading a class from a directory takes a descriptor too.
                System.out.println(List.of(ErrorCode.STORE_BACKEND, IbidException.class));
                // A changed directory makes its guards check the files.
                Files.createFile(directory.path().resolve("ditto_store/other"));
                Path other = Files.createFile(directory.path().resolve("other"));
                List<FileInputStream> held = takeAllDescriptors(other);
                try {
                    write(directory.durable());
                } finally {
                    for (FileInputStream stream : held) {
                        stream.close();
                    }
                }
                System.out.println("confirmed");
            }
        }

        private static List<FileInputStream> takeAllDescriptors(Path file) {
            List<FileInputStream> held = new ArrayList<>();
            try {
                while (true) {
                    held.add(new FileInputStream(file.toFile()));
                }
            } catch (FileNotFoundException noneLeft) {
                return held;
            }
        }

        private static void write(Storage storage) {
            Batch batch = new Batch();
            batch.put(new byte[] {1}, new byte[] {2});
            storage.write(batch);
            storage.sync();
        }
    }
}
