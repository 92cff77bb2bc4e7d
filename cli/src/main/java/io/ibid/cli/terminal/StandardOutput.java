package io.ibid.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Fails with an {@link OutputFailure}, because a {@link java.io.PrintWriter} keeps an {@link IOException} to itself. */
final class StandardOutput extends OutputStream {
    private static final int TYPE = 0xF000;
    private static final int PIPE = 0x1000;

    private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);

    @Override
    public void write(int character) {
        write(new byte[] {(byte) character}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        try {
            out.write(bytes, offset, length);
        } catch (IOException unwritable) {
            // A pipe has no other way to fail than that its reader went away.
            throw new OutputFailure(String.valueOf(unwritable.getMessage()), isPipe());
        }
    }

    private static boolean isPipe() {
        try {
            return Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") instanceof Integer mode
                    && (mode & TYPE) == PIPE;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
