package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.testkit.Command;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that stores attachments is killed at random moments. */
@Tag("slow")
final class AttachmentKillTest {

    @TempDir
    Path folder;

    @Test
    void an_attachment_survives_a_kill_whole_or_not_at_all() throws IOException, InterruptedException {
        Random random = new Random(1);
        for (int round = 0; round < 3; round++) {
            List<String> acknowledged = takeInUntilKilled(random.nextInt(150));
            assertThat(acknowledged).isNotEmpty();
            OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(folder, "photos"));
            try (database) {
                for (String line : acknowledged) {
                    String[] words = line.split(" ");
                    AttachmentId id = AttachmentId.parse(words[1]);
                    try (HeldBlob content = database.attachments().find(id).orElseThrow()) {
                        byte[] expected = bytes(Integer.parseInt(words[0]));
                        assertThat(Arrays.equals(content.read(0, expected.length + 1), expected))
                                .isTrue();
                    }
                }
                try (Stream<Path> files = Files.list(folder.resolve("ditto_attachments"))) {
                    assertThat(files.map(Path::toString)).noneMatch(name -> name.endsWith(".part"));
                }
            }
            assertThat(Inspection.run(DatabaseOptions.peer(folder, "photos"))).isEmpty();
        }
    }

    private static byte[] bytes(int seed) {
        byte[] bytes = new byte[seed % 3 == 0 ? 100_000 : 2_000_000 + seed];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    /** Returns the seeds and ids that the child has reported as durable. */
    private List<String> takeInUntilKilled(int millis) throws IOException, InterruptedException {
        Process child = Command.java(Taker.class, "-XX:TieredStopAtLevel=1", "-Dibid.log=ERROR")
                .arguments(folder)
                .errorsTo(ProcessBuilder.Redirect.DISCARD)
                .start();
        List<String> said = new ArrayList<>();
        try (BufferedReader lines = child.inputReader(StandardCharsets.US_ASCII)) {
            long end = Long.MAX_VALUE;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("kept ")) {
                    said.add(line.substring("kept ".length()));
                }
                if (end == Long.MAX_VALUE) {
                    end = System.nanoTime() + millis * 1_000_000L;
                } else if (System.nanoTime() > end) {
                    child.toHandle().destroyForcibly();
                }
            }
        } finally {
            child.destroyForcibly().waitFor();
        }
        return said;
    }

    /** The child process, which stores attachments and reports each one until it is killed. */
    static final class Taker {
        private Taker() {}

        public static void main(String[] arguments) {
            // Never closed: the process is killed.
            OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(Path.of(arguments[0]), "photos"));
            for (int seed = (int) (System.nanoTime() & 0xffff); ; seed++) {
                HeldBlob content = database.attachments().add(new ByteArrayInputStream(bytes(seed)));
                System.out.println("kept " + seed + " " + content.id());
            }
        }
    }
}
