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
import java.util.List;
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
                    ZipEntry entry = new ZipEntry(original);
                    Layout smallest = Layout.WHOLE;
                    long smallestBytes = Long.MAX_VALUE;
                    for (Layout layout : Layout.candidates(original.getName(), content)) {
                        long bytes = trial.measure(content, layout);
                        if (bytes < smallestBytes) {
                            smallest = layout;
                            smallestBytes = bytes;
                        }
                    }
                    entry.setCompressedSize(smallestBytes);
                    archive.add(entry, content, smallest);
                }
            }
        }
        return packed.toByteArray();
    }

    /** The offsets at which the blocks of an entry end, and the strategy of the deflater. */
    private record Layout(List<Integer> blockEnds, int strategy) {
        static final Layout WHOLE = new Layout(List.of(), Deflater.DEFAULT_STRATEGY);

        /** The names in a class file, its other constants and its code have different frequent bytes. */
        static List<Layout> candidates(String name, byte[] content) {
            if (!name.endsWith(".class")) {
                return List.of(WHOLE);
            }
            ConstantPool pool = new ConstantPool(content);
            List<Integer> two = List.of(pool.endOfText());
            List<Integer> three = List.of(pool.endOfText(), pool.end());
            return List.of(
                    WHOLE,
                    new Layout(two, Deflater.DEFAULT_STRATEGY),
                    new Layout(two, Deflater.FILTERED),
                    new Layout(three, Deflater.DEFAULT_STRATEGY),
                    new Layout(three, Deflater.FILTERED));
        }
    }

    private static final class Archive extends ZipOutputStream {
        private int trials;

        Archive(OutputStream out) {
            super(out);
            setLevel(Deflater.BEST_COMPRESSION);
        }

        /** Adds the content under a new name, and returns its compressed size. */
        long measure(byte[] content, Layout layout) throws IOException {
            ZipEntry entry = new ZipEntry(Integer.toString(trials++));
            add(entry, content, layout);
            return entry.getCompressedSize();
        }

        void add(ZipEntry entry, byte[] content, Layout layout) throws IOException {
            entry.setMethod(DEFLATED);
            putNextEntry(entry);
            def.setStrategy(layout.strategy());
            int start = 0;
            for (int end : layout.blockEnds()) {
                write(content, start, end - start);
                endBlock();
                start = end;
            }
            write(content, start, content.length - start);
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
