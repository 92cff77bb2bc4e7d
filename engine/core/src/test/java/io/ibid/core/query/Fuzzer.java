package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.testkit.ProcessorTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Feeds generated strings to a subject that runs statements, and reports its faults. */
final class Fuzzer {
    /** No statement over a few documents takes this long on any machine. */
    private static final long MILLISECONDS_MAX = 6_000;

    private static final int SHOWN_MAX = 300;

    private static final int GIANT = 20_000;

    /** The stack size of the threads that prepare untrusted statements. */
    private static final long STACK_BYTES = 4 << 20;

    private Fuzzer() {}

    /** The code under test. */
    interface Subject {
        void run(String text);
    }

    /** Returns the first fault, or null if there is none. */
    static @Nullable String firstFault(Subject subject, long from, long to) {
        FutureTask<@Nullable String> search = new FutureTask<>(() -> search(subject, from, to));
        new Thread(null, search, "fuzzer", STACK_BYTES).start();
        try {
            return search.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    private static @Nullable String search(Subject subject, long from, long to) {
        Set<Integer> giants = new HashSet<>();
        for (long seed = from; seed < to; seed++) {
            String text = new HostileTexts(seed).text();
            if (text.length() >= GIANT && !giants.add(text.hashCode())) {
                continue; // only giants take long, and most are drawn again and again
            }
            String fault = fault(subject, text);
            if (fault != null) {
                String shown = text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text;
                return "seed " + seed + ", " + text.length() + " chars: " + shown + "\n" + fault;
            }
        }
        return null;
    }

    private static @Nullable String fault(Subject subject, String text) {
        Duration before = ProcessorTime.used();
        try {
            subject.run(text);
        } catch (QueryException refused) {
            QueryException.@Nullable Place place = refused.place();
            if (place == null ? refused.code() == ErrorCode.QUERY_INVALID : !isIn(text, place)) {
                return "an error without a place in the text: " + refused;
            }
        } catch (IbidException refused) {
            if (refused.code() == ErrorCode.QUERY_INVALID) {
                return "an error without a place: " + refused;
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError | AssertionError broken) {
            return "not an error of ours: " + broken;
        }
        long milliseconds = ProcessorTime.used().minus(before).toMillis();
        return milliseconds > MILLISECONDS_MAX ? "it took " + milliseconds + " ms" : null;
    }

    private static boolean isIn(String text, QueryException.Place place) {
        String[] lines = text.split("\r\n|[\r\n]", -1);
        return place.line() >= 1
                && place.line() <= lines.length
                && place.column() >= 1
                && place.column() <= lines[place.line() - 1].codePointCount(0, lines[place.line() - 1].length()) + 1;
    }
}
