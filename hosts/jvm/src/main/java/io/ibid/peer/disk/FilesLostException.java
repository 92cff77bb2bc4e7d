package io.ibid.peer.disk;

import io.ibid.core.storage.PermanentStorageException;
import java.io.IOException;

/** A folder or file is no longer the one that this process has opened, so a write there would not be found again. */
public final class FilesLostException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param event such as "the file /data/x was truncated" */
    public FilesLostException(String event) {
        super(event + " while the database was open");
    }

    /** Returns the failure that the affected storage reports. */
    public PermanentStorageException toFailure() {
        return new PermanentStorageException(String.valueOf(getMessage()), this);
    }
}
