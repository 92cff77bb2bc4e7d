package io.ibid.server.http;

import io.helidon.http.DateTime;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.time.ZonedDateTime;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DateHeaderClockTest {
    /** Keeps the heap full while the timer wakes twice. */
    static final class FullHeapProcess {
        private static Object[] ballast;

        private FullHeapProcess() {}

        public static void main(String[] arguments) {
            DateHeaderClock.outlastFullHeap();
            LockSupport.parkNanos(1); // loads the class while that is possible
            for (int size = 1 << 16; size > 0; ) {
                try {
                    Object[] more = new Object[size];
                    more[0] = ballast;
                    ballast = more;
                } catch (OutOfMemoryError full) {
                    size /= 2;
                }
            }
            LockSupport.parkNanos(2_200_000_000L);
            ballast = null;

            ZonedDateTime freed = ZonedDateTime.now(DateTime.timestamp().getZone());
            Wait.until(() -> DateTime.timestamp().isAfter(freed));
        }
    }

    @Test
    @Tag("slow")
    void the_date_advances_again_after_a_full_heap() throws Exception {
        Command.java(FullHeapProcess.class, "-Xmx16m", "-XX:+UseSerialGC").output();
    }
}
