package io.ibid.web.disk;

import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;

/** An open file of a {@link Volume}. It stays readable if its name is deleted. */
final class VolumeFile implements OpenFile {
    private interface Transfer {
        void run(long position, byte[] bytes, int offset, int length) throws IOException;
    }

    private final Volume volume;
    private final Pages pages;
    final Inode inode;
    private boolean isClosed;

    VolumeFile(Volume volume, Inode inode) {
        this.volume = volume;
        this.pages = volume.pages;
        this.inode = inode;
        inode.openCount++;
    }

    @Override
    public long length() {
        return inode.length;
    }

    @Override
    public int read(long position, byte[] into, int length) throws IOException {
        return read(position, into, 0, length);
    }

    int read(long position, byte[] into, int offset, int length) throws IOException {
        checkOpen();
        int count = (int) Math.max(0, Math.min(length, inode.length - position));
        transfer(position, into, offset, count, pages.file::read);
        return count;
    }

    @Override
    public void write(long position, byte[] from, int length) throws IOException {
        write(position, from, 0, length);
    }

    void write(long position, byte[] from, int offset, int length) throws IOException {
        checkOpen();
        long end = position + length;
        boolean endsInDirtyPage = allocate(end);
        volume.onWrite(inode);
        fillWithZeros(inode.length, position);
        transfer(position, from, offset, length, pages.file::write);
        if (endsInDirtyPage) {
            fillWithZeros(end, Pages.offset(inode.pageCount)); // or the rest of a deleted file would never be erased
        }
        if (end > inode.length) {
            inode.length = end;
            volume.onChanged(inode);
        }
    }

    /** Allocates pages up to a position. Returns whether the last new page has had other content. */
    private boolean allocate(long end) throws IOException {
        int missing = Pages.covering(end) - inode.pageCount;
        if (!volume.reservePages(missing)) {
            throw Failures.full();
        }
        boolean isDirty = false;
        for (int i = 0; i < missing; i++) {
            isDirty = pages.isNextDirty();
            inode.add(pages.allocate());
        }
        return isDirty;
    }

    private void fillWithZeros(long from, long to) throws IOException {
        for (long position = from; position < to; position += Pages.BYTES) {
            transfer(position, Pages.ZEROS, 0, (int) Math.min(Pages.BYTES, to - position), pages.file::write);
        }
    }

    /** Makes one call for each run of pages. */
    private void transfer(long position, byte[] bytes, int offset, int length, Transfer transfer) throws IOException {
        int endIndex = Pages.covering(position + length);
        for (int done = 0; done < length; ) {
            int index = (int) ((position + done) / Pages.BYTES);
            long skipped = (position + done) % Pages.BYTES;
            int count = (int) Math.min(length - done, Pages.offset(inode.runAt(index, endIndex)) - skipped);
            transfer.run(Pages.offset(inode.pages[index]) + skipped, bytes, offset + done, count);
            done += count;
        }
    }

    @Override
    public void force() throws IOException {
        checkOpen();
        volume.force(inode);
    }

    boolean isClosed() {
        return isClosed;
    }

    private void checkOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the file is closed");
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            inode.openCount--;
            volume.releaseIfUnused(inode);
        }
    }
}
