package io.ibid.bench.store;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.bench.side.StoreSide;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The work of a side in one slice, measured in documents per second. Every side gets the same documents for the same
 * slice, which are generated before the clock starts.
 */
sealed interface StoreWork {

    /** Returns the number of documents in the store before the first round. */
    int loaded();

    int threads();

    /** Returns the number of documents in one transaction. */
    default int commitDocuments() {
        return 1;
    }

    /** Does one slice's work; returns documents per second. */
    double measure(StoreSide side, int slice) throws InterruptedException;

    /** Inserts new documents, {@code documentsEach} per transaction. */
    record Insert(int threads, int transactions, int documentsEach, Map<Integer, List<Document>> made)
            implements StoreWork {

        Insert(int threads, int transactions, int documentsEach) {
            this(threads, transactions, documentsEach, new HashMap<>());
        }

        @Override
        public int loaded() {
            return 0;
        }

        @Override
        public int commitDocuments() {
            return documentsEach;
        }

        @Override
        public double measure(StoreSide side, int slice) throws InterruptedException {
            int total = transactions * documentsEach;
            made.keySet().removeIf(earlier -> earlier < slice);
            List<Document> documents = made.computeIfAbsent(slice, r -> new Documents(1_000 + r).next(total));
            return perSecond(total, threads, thread -> {
                for (int i = thread; i < transactions; i += threads) {
                    side.insert(documents.subList(i * documentsEach, (i + 1) * documentsEach));
                }
            });
        }
    }

    /** Changes one field of one document per transaction. */
    record Update(int threads, List<String> ids, int updates) implements StoreWork {
        Update(int threads, int loaded, int updates) {
            this(threads, Documents.loadedIds(loaded), updates);
        }

        @Override
        public int loaded() {
            return ids.size();
        }

        @Override
        public double measure(StoreSide side, int slice) throws InterruptedException {
            return perSecond(updates, threads, thread -> {
                Random random = new Random(slice * 100L + thread);
                for (int i = thread; i < updates; i += threads) {
                    side.update(ids.get(random.nextInt(ids.size())), i + 1);
                }
            });
        }
    }

    /**
     * Deletes the oldest documents, {@code documentsEach} per transaction. As many new ones are inserted before the
     * clock starts.
     */
    record Delete(int loaded, int transactions, int documentsEach, Map<StoreSide, Queue<String>> stored)
            implements StoreWork {
        Delete(int loaded, int transactions, int documentsEach) {
            this(loaded, transactions, documentsEach, new HashMap<>());
        }

        @Override
        public int threads() {
            return 1;
        }

        @Override
        public double measure(StoreSide side, int slice) throws InterruptedException {
            Queue<String> ids = stored.computeIfAbsent(side, unused -> new ArrayDeque<>(Documents.loadedIds(loaded)));
            List<Document> added = new Documents(1_000 + slice).next(transactions * documentsEach);
            side.insert(added);
            added.forEach(document -> ids.add(document.id()));
            return perSecond(added.size(), 1, thread -> {
                for (int i = 0; i < transactions; i++) {
                    side.delete(
                            Stream.generate(ids::remove).limit(documentsEach).toList());
                }
            });
        }
    }

    /** One thread's part of the work. */
    @FunctionalInterface
    interface Part {
        void run(int thread);
    }

    private static double perSecond(int operations, int threads, Part part) throws InterruptedException {
        if (threads == 1) {
            long start = System.nanoTime();
            part.run(0);
            return operations * 1e9 / (System.nanoTime() - start);
        }
        AtomicReference<Throwable> failure = new AtomicReference<>();
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            int number = i;
            workers.add(Thread.ofPlatform().unstarted(() -> part.run(number)));
        }
        workers.forEach(
                worker -> worker.setUncaughtExceptionHandler((thread, cause) -> failure.compareAndSet(null, cause)));
        long start = System.nanoTime();
        workers.forEach(Thread::start);
        for (Thread worker : workers) {
            worker.join();
        }
        long nanos = System.nanoTime() - start;
        if (failure.get() != null) {
            throw new BenchmarkFailure("a thread failed: " + failure.get().getMessage(), failure.get());
        }
        return operations * 1e9 / nanos;
    }
}
