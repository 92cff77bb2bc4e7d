package io.ibid;

/** The type of a directory entry. */
public enum DittoFileSystemType {
    DIRECTORY,
    FILE,
    SYMLINK
}
