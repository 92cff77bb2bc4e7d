package io.ibid.cli.terminal;

import io.ibid.transfer.file.UnixFileType;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * Standard output, which fails with an {@link OutputFailure}, because a {@link java.io.PrintWriter} swallows an
 * {@link IOException}.
 */
final class StandardOutput extends OutputStream {
    static final Path PATH = Path.of("/dev/stdout");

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
            // A pipe fails only when its reader has closed it.
            throw new OutputFailure(String.valueOf(unwritable.getMessage()), UnixFileType.PIPE.isTypeOf(PATH));
        }
    }
}
