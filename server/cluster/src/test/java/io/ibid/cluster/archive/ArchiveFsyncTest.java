package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Event;
import jdk.jfr.Name;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The spool uses real files, which no simulated power cut reaches. So the flight recorder observes its fsyncs. */
@Tag("long")
@EnabledOnOs({OS.LINUX, OS.MAC})
@EnabledForJreRange(minVersion = 25, disabledReason = "Earlier flight recorders trace no methods.")
final class ArchiveFsyncTest {
    private static final String FILE_FSYNC = "jdk.MethodTrace";
    private static final String FOLDER_FSYNC = "jdk.FileForce";
    private static final String ACKNOWLEDGED = "ibid.Acknowledged";

    @TempDir
    private Path root;

    @Name(ACKNOWLEDGED)
    private static final class Acknowledged extends Event {}

    /** After a power cut, an older {@code shipped} file would begin a generation that hides the write's segment. */
    @Test
    void a_shipped_file_is_durable_before_the_acknowledgement() throws Exception {
        ArchiveSettings settings = new ArchiveSettings(
                        () -> new FolderStore(root.resolve("archive")), ArchiveSettings.STANDARD_RETENTION)
                .synchronous(Wait.LIMIT);
        Path events = root.resolve("events.jfr");
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), settings, null);
                Recording recording = new Recording()) {
            server.flush();
            recording
                    .enable(FILE_FSYNC)
                    .with("filter", "java.io.FileDescriptor::sync")
                    .withStackTrace();
            recording.enable(FOLDER_FSYNC).withThreshold(Duration.ZERO).withStackTrace();
            recording.enable(Acknowledged.class);
            recording.start();
            server.order(MAIN, 1);
            new Acknowledged().commit();
            recording.stop();
            recording.dump(events);
        }
        List<String> order = RecordingFile.readAllEvents(events).stream()
                .filter(event -> kindOf(event).equals(ACKNOWLEDGED) || savesShipped(event))
                .sorted(Comparator.comparing(RecordedEvent::getEndTime))
                .map(ArchiveFsyncTest::kindOf)
                .toList();
        assertThat(order).containsSubsequence(FILE_FSYNC, FOLDER_FSYNC, ACKNOWLEDGED);
    }

    private static String kindOf(RecordedEvent event) {
        return event.getEventType().getName();
    }

    private static boolean savesShipped(RecordedEvent event) {
        return event.getStackTrace() != null
                && event.getStackTrace().getFrames().stream()
                        .anyMatch(frame -> frame.getMethod().getName().equals("saveShipped"));
    }
}
