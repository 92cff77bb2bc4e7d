package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Blobs;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(WindowsRules.class)
class FileBlobsTest {
    private static final byte[] CONTENT = {1, 2, 3, 4};

    @TempDir
    Path folder;

    @Test
    void aRelayStillReadsAPartialFileOnceItIsFinished() {
        Blobs.Partial partial = new FileBlobs(folder).partial("a");
        partial.write(0, CONTENT, 0, CONTENT.length);
        partial.finish();
        partial.close();

        byte[] read = new byte[2];
        assertThat(partial.read(1, read, 0, 2)).isEqualTo(2);
        assertThat(read).containsExactly(2, 3);
    }

    @Test
    void aPartialFileThatWasClosedUnfinishedCannotBeRead() {
        Blobs.Partial partial = new FileBlobs(folder).partial("a");
        partial.close();

        assertThatThrownBy(() -> partial.read(0, new byte[1], 0, 1)).hasMessageContaining("a.fetch");
    }

    private void add(FileBlobs blobs, int length) {
        try (Blobs.Writing file = blobs.append()) {
            file.write(CONTENT, 0, length);
            file.finish("a");
        }
    }

    @Test
    void aBlobIsAddedAgainWhileItIsRead() {
        FileBlobs blobs = new FileBlobs(folder);
        add(blobs, 2);
        try (Blobs.Reading old = blobs.open("a")) {
            add(blobs, 3);
            add(blobs, 4);
            assertThat(old.read(0, new byte[4], 0, 4)).isEqualTo(2);
        }
        assertThat(folder.resolve("a")).hasBinaryContent(CONTENT);
        assertThat(folder.toFile().list()).containsExactly("a");
    }

    @Test
    void aKillWithinAReplacementLosesNoBlob() throws IOException {
        for (String name : List.of("opened", "measured", "retained", "garbage")) {
            Files.write(folder.resolve(name + ".replaced"), CONTENT);
        }
        FileBlobs blobs = new FileBlobs(folder);
        assertThat(blobs.names()).contains("opened", "measured", "retained");
        try (Blobs.Reading opened = blobs.open("opened")) {
            assertThat(opened).isNotNull();
        }
        assertThat(blobs.length("measured")).isEqualTo(CONTENT.length);
        blobs.retain(name -> !name.equals("garbage"), name -> false);
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("opened", "measured", "retained");
    }

    @Test
    void twoWritersOfOneFolderDoNotShareATemporaryFile() {
        try (Blobs.Writing first = new FileBlobs(folder).append();
                Blobs.Writing second = new FileBlobs(folder).append()) {
            first.write(CONTENT, 0, 4);
            second.write(CONTENT, 0, 1);
            first.finish("first");
            second.finish("second");
        }
        assertThat(folder.resolve("first")).hasBinaryContent(CONTENT);
        assertThat(folder.resolve("second")).hasSize(1);
    }
}
