package io.ibid.web.disk;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.IOException;
import org.slf4j.Logger;

/**
 * The first step of deleting a database. The host then removes the files one by one, and a crash between them leaves an
 * empty database.
 */
public final class VolumeDeletion {
    private static final Logger LOG = Logs.of(VolumeDeletion.class);

    private VolumeDeletion() {}

    /**
     * Empties the volume in one commit, which needs no key and no free space. Files that cannot be read or written stay
     * as they are.
     *
     * @throws IbidException {@code store/backend} if they hold another database
     */
    public static void erase(HostFiles files, String databaseId) {
        try {
            Volume volume = new Volume(files, () -> {});
            FolderKeys.requireId(volume, databaseId);
            volume.names("").forEach(volume::delete);
            volume.commit();
        } catch (IOException | IbidException e) {
            if (e instanceof IbidException known && known.code() == ErrorCode.STORE_BACKEND) {
                throw known;
            }
            LOG.debug("The files in {} are removed without being emptied first: {}", files.path(), e.getMessage());
        }
    }
}
