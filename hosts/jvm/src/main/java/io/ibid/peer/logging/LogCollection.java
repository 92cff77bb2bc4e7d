package io.ibid.peer.logging;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.LogLine;
import io.ibid.runtime.logging.LogRows;
import java.io.IOException;
import java.util.List;

/**
 * {@code system:logs}: the latest lines of this process's log, the oldest first. It is empty if no log files are kept.
 * Any thread.
 */
public final class LogCollection implements SystemCollection {
    public static final String NAME = LogLine.COLLECTION;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Value.Struct> rows() {
        try {
            return LogRows.of(LogRouter.INSTANCE.latestLines());
        } catch (IOException e) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "cannot read the log for system:logs: " + e, e);
        }
    }
}
