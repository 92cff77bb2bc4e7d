package io.ibid.runtime.encryption;

import io.ibid.core.env.Blobs;
import java.util.List;

/** The attachment files in a database's folder. */
public interface FolderBlobs extends Blobs {
    /** Returns the names of the finished and the partial files. */
    List<String> names();
}
