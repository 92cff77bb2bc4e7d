package io.ibid.peer.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;

/** The regular files below a folder, and their size. */
public record DiskUsage(long files, long bytes) {
    /** Scans the folder. A file that disappears meanwhile, or cannot be read, counts as empty. */
    public static DiskUsage of(Path folder) {
        LongSummaryStatistics sizes = new LongSummaryStatistics();
        try {
            Files.walkFileTree(folder, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (attributes.isRegularFile()) {
                        sizes.accept(attributes.size());
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException gone) {
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException gone) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException impossible) { // only the visitor could throw it
            throw new UncheckedIOException(impossible);
        }
        return new DiskUsage(sizes.getCount(), sizes.getSum());
    }
}
