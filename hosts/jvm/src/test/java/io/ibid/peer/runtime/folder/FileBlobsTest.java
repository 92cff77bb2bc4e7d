package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Blobs;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
