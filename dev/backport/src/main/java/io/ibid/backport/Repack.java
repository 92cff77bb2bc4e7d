package io.ibid.backport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Compresses a jar again, more tightly. The entries keep their order, their times and their content. See
 * docs/internals/decisions/portability.md.
 */
public final class Repack {
    private Repack() {}

    /** The argument is the jar, which is replaced. */
    public static void main(String[] arguments) throws IOException {
        Path jar = Path.of(arguments[0]);
        byte[] packed = pack(jar);
        // A newer jar would make every later module compile again.
        if (!Arrays.equals(packed, Files.readAllBytes(jar))) {
            Path partial = Files.write(jar.resolveSibling("repack.partial"), packed);
            Files.move(partial, jar, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static byte[] pack(Path jar) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (ZipFile zip = new ZipFile(jar.toFile());
                Archive trial = new Archive(OutputStream.nullOutputStream());
                Archive archive = new Archive(packed)) {
            for (ZipEntry original : Collections.list(zip.entries())) {
                try (InputStream in = zip.getInputStream(original)) {
                    byte[] content = in.readAllBytes();
                    // An entry whose sizes are known in advance needs no data descriptor.
                    ZipEntry measured = new ZipEntry(original);
                    trial.add(measured, content);
                    ZipEntry entry = new ZipEntry(original);
                    entry.setCompressedSize(measured.getCompressedSize());
                    archive.add(entry, content);
                }
            }
        }
        return packed.toByteArray();
    }

    private static final class Archive extends ZipOutputStream {
        Archive(OutputStream out) {
            super(out);
            setLevel(Deflater.BEST_COMPRESSION);
        }

        /** The names in a class file and its code have different frequent bytes, so each part gets its own block. */
        void add(ZipEntry entry, byte[] content) throws IOException {
            entry.setMethod(DEFLATED);
            putNextEntry(entry);
            int text = entry.getName().endsWith(".class") ? new ConstantPool(content).endOfText() : 0;
            if (text > 0) {
                write(content, 0, text);
                endBlock();
            }
            write(content, text, content.length - text);
            closeEntry();
        }

        private void endBlock() throws IOException {
            int length;
            do {
                length = def.deflate(buf, 0, buf.length, Deflater.SYNC_FLUSH);
                out.write(buf, 0, length);
            } while (length == buf.length);
        }
    }
}
