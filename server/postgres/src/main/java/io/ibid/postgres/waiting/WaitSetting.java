package io.ibid.postgres.waiting;

import io.ibid.server.http.Fields;
import java.util.concurrent.TimeUnit;

/** The time after which a write that PostgreSQL still refuses is rejected. Stateless. */
public final class WaitSetting {
    public static final String FIELD = "waitSeconds";

    /** The device that has a missing parent may be offline for days. */
    private static final long SECONDS_DEFAULT = TimeUnit.DAYS.toSeconds(7);

    /** The {@code PushLedger} remembers no longer whether a write was applied. */
    private static final long SECONDS_MAX = TimeUnit.DAYS.toSeconds(90);

    private WaitSetting() {}

    /** @throws io.ibid.core.error.IbidException {@code validation/invalid} if the value is out of range */
    public static long seconds(Fields configuration) {
        return configuration.number(FIELD, 1, SECONDS_MAX, SECONDS_DEFAULT);
    }

    public static long millis(Fields configuration) {
        return TimeUnit.SECONDS.toMillis(seconds(configuration));
    }
}
