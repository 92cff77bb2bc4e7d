package io.ibid.transfer.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The kinds of special files that output can go to. */
public enum UnixFileType {
    PIPE(0x1000),
    /** A character device, such as a terminal. */
    DEVICE(0x2000);

    private static final int TYPE_BITS = 0xF000;

    private final int bits;

    UnixFileType(int bits) {
        this.bits = bits;
    }

    /** Returns whether a file has this type. Returns false if the file is missing, or the system is not Unix. */
    public boolean isTypeOf(Path file) {
        try {
            return Files.getAttribute(file, "unix:mode") instanceof Integer mode && (mode & TYPE_BITS) == bits;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
