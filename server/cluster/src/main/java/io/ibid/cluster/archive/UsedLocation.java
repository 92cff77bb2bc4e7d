package io.ibid.cluster.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The file in which a server records that it has used an archive. It tells a disk that is not mounted from a new
 * archive, which look the same. The operator deletes it to start a new archive in the same location.
 *
 * @param database the directory of the main database
 */
record UsedLocation(Path database, String location) {
    private Path file() {
        return database.resolve("ibid_archive");
    }

    private byte[] content() {
        return (location + "\n").getBytes(UTF_8);
    }

    boolean isSaved() {
        try {
            return Arrays.equals(Files.readAllBytes(file()), content());
        } catch (NoSuchFileException absent) {
            return false;
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read " + file() + ": " + e, e);
        }
    }

    void save() throws IOException {
        DurableFile.write(file(), content(), false);
    }

    IbidException markerIsGone() {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "the archive " + location + " has lost its object " + Marker.NAME
                        + ", as when its disk is not mounted; bring it back, or delete " + file()
                        + " to start a new, empty archive there");
    }
}
