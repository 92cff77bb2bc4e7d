package io.ibid.bench.server;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A minimal write-ahead log. One thread writes all waiting records into a preallocated file, and calls fdatasync once
 * for them. Thread-safe.
 */
final class GroupCommit implements Closeable {
    private static final int FILE_BYTES = 16 << 20;

    @SuppressWarnings("ArrayRecordComponent")
    private record Pending(byte[] record, CompletableFuture<Boolean> durable) {}

    private final BlockingQueue<Pending> queue = new LinkedBlockingQueue<>();
    private final FileChannel file;
    private final Thread writer;

    GroupCommit(Path path) throws IOException {
        file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        file.write(ByteBuffer.allocate(FILE_BYTES), 0);
        file.force(true);
        writer = Thread.ofPlatform().daemon().name("group-commit").start(this::writeGroups);
    }

    /** Returns when the record is durable. */
    void append(byte[] record) throws IOException, InterruptedException {
        Pending pending = new Pending(record, new CompletableFuture<>());
        queue.add(pending);
        try {
            pending.durable().get();
        } catch (ExecutionException e) {
            throw new IOException("cannot write the log: " + e.getCause(), e);
        }
    }

    private void writeGroups() {
        try {
            while (true) {
                List<Pending> group = new ArrayList<>(List.of(queue.take()));
                queue.drainTo(group);
                write(group);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(List<Pending> group) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        group.forEach(pending -> bytes.writeBytes(pending.record()));
        try {
            if (file.position() + bytes.size() > FILE_BYTES) {
                file.position(0);
            }
            file.write(ByteBuffer.wrap(bytes.toByteArray()));
            file.force(false);
            group.forEach(pending -> pending.durable().complete(true));
        } catch (IOException e) {
            group.forEach(pending -> pending.durable().completeExceptionally(e));
        }
    }

    @Override
    public void close() throws IOException {
        writer.interrupt();
        file.close();
    }
}
