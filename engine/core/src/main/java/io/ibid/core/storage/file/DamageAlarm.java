package io.ibid.core.storage.file;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a listener whenever a storage finds damage. A listener that registers late receives the last earlier damage.
 * Thread-safe.
 */
public final class DamageAlarm {
    private volatile Consumer<IbidException> listener = damage -> {};
    private volatile @Nullable IbidException last;

    public void listen(Consumer<IbidException> next) {
        listener = next;
        IbidException earlier = last;
        if (earlier != null) {
            next.accept(earlier);
        }
    }

    /** Returns the failure, after reporting it if it is damage. */
    public IbidException pass(IbidException failure) {
        if (failure.code() == ErrorCode.STORE_CORRUPT) {
            last = failure;
            listener.accept(failure);
        }
        return failure;
    }
}
