package io.ibid.cluster.objects.store;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Objects in memory, which are listed in the order of S3. */
final class MemoryStore implements ObjectStore {
    final AtomicInteger reads = new AtomicInteger();

    /** Reads wait for this. */
    volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    @Override
    public void put(String key, byte[] content) {
        objects.put(key, content);
    }

    @Override
    public byte[] get(String key) {
        reads.incrementAndGet();
        gate.join();
        return objects.get(key);
    }

    @Override
    public Page list(String prefix, String after, String position) {
        List<Entry> entries = objects.tailMap(after, false).entrySet().stream()
                .filter(object -> object.getKey().startsWith(prefix))
                .map(object ->
                        new Entry(object.getKey(), object.getValue().length, "" + Arrays.hashCode(object.getValue())))
                .toList();
        return new Page(entries, List.of(), "");
    }

    @Override
    public void delete(String key) {
        objects.remove(key);
    }

    @Override
    public String location() {
        return "memory";
    }
}
