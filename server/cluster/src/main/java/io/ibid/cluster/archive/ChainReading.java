package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ReadAhead;
import io.ibid.cluster.objects.store.SealedFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/** Downloads the files of a chain a block at a time, which checks their seals. Confined to one thread. */
final class ChainReading implements AutoCloseable {
    private static final int BLOCK_BYTES = 256 << 10;

    private final ReadAhead downloads;
    private final byte[] block = new byte[BLOCK_BYTES];

    /** The number of files after {@link #current}. */
    private int left;

    private InputStream current = InputStream.nullInputStream();

    ChainReading(SealedFiles files, ChainCheck.Chain chain, boolean includesBase) {
        Stream<SealedFiles.Listed> base = includesBase ? Stream.of(chain.base()) : Stream.empty();
        this.downloads = new ReadAhead(
                files,
                Stream.concat(chain.segments().stream().map(Segment::file), base)
                        .iterator());
        this.left = chain.segments().size() + (includesBase ? 1 : 0);
    }

    /**
     * Reads one more block, and returns false after the last one.
     *
     * @throws io.ibid.core.error.IbidException {@code store/corrupt}, naming a damaged file
     */
    boolean advance() {
        try {
            if (current.read(block) >= 0) {
                return true;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (left == 0) {
            return false;
        }
        left--;
        current = downloads.next();
        return true;
    }

    @Override
    public void close() {
        downloads.close();
    }
}
