package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One server's connection to the archive. Each request holds the archive's monitor, so a test can freeze them all. */
final class FaultyStore implements ObjectStore {
    /** What happens to a request. */
    enum Fate {
        SUCCEEDS,
        FAILS,
        FAILS_WITH_EFFECT,
        /** It takes effect after the next write that succeeds. */
        FAILS_WITH_LATE_EFFECT
    }

    private final ObjectStore archive;
    private final Queue<Fate> fates = new ArrayDeque<>();
    private final List<Runnable> late = new ArrayList<>();
    private final List<String> written = new ArrayList<>();

    /** How many more writes arrive before every request fails. */
    private long writesLeft = Long.MAX_VALUE;

    FaultyStore(ObjectStore archive) {
        this.archive = archive;
    }

    /** Decides the fates of the next requests. Reads use up only those that fail without an effect. */
    void plan(List<Fate> next) {
        synchronized (archive) {
            fates.addAll(next);
        }
    }

    void disconnectAfter(long writes) {
        synchronized (archive) {
            writesLeft = writes;
        }
    }

    void reconnect() {
        disconnectAfter(Long.MAX_VALUE);
    }

    boolean isConnected() {
        synchronized (archive) {
            return writesLeft > 0;
        }
    }

    /** Returns the keys that were written or deleted. */
    List<String> written() {
        synchronized (archive) {
            return List.copyOf(written);
        }
    }

    @Override
    public void put(String key, byte[] content) {
        write(key, () -> archive.put(key, content));
    }

    @Override
    public void delete(String key) {
        write(key, () -> archive.delete(key));
    }

    @Override
    public byte @Nullable [] get(String key) {
        return read(() -> archive.get(key));
    }

    @Override
    public Page list(String prefix, String after, String position) {
        return read(() -> archive.list(prefix, after, position));
    }

    private <T> T read(Supplier<T> request) {
        synchronized (archive) {
            requireConnected();
            if (fates.peek() == Fate.FAILS) {
                throw failure(fates.remove());
            }
            return request.get();
        }
    }

    private void write(String key, Runnable request) {
        synchronized (archive) {
            requireConnected();
            written.add(key);
            Fate fate = fates.isEmpty() ? Fate.SUCCEEDS : fates.remove();
            switch (fate) {
                case SUCCEEDS -> {
                    request.run();
                    late.forEach(Runnable::run);
                    late.clear();
                }
                case FAILS -> {}
                case FAILS_WITH_EFFECT -> request.run();
                case FAILS_WITH_LATE_EFFECT -> late.add(request);
            }
            writesLeft--;
            if (fate != Fate.SUCCEEDS) {
                throw failure(fate);
            }
            requireConnected();
        }
    }

    private void requireConnected() {
        if (writesLeft <= 0) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "the archive is unreachable");
        }
    }

    private static IbidException failure(Fate fate) {
        return new IbidException(ErrorCode.STORE_BACKEND, "the request " + fate);
    }

    @Override
    public String location() {
        return archive.location();
    }
}
