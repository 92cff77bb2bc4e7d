package io.ibid.web.parity.probe;

import io.ibid.core.env.Logs;
import org.slf4j.event.Level;
import org.teavm.jso.JSExport;

/** The main class of the Wasm module that holds the cases. */
public final class Probe {
    /** The cases provoke many warnings. */
    private static final class NoLog implements Logs.Sink {
        @Override
        public boolean isEnabled(String logger, Level level) {
            return false;
        }

        @Override
        public void log(String logger, Level level, String message, Throwable failure) {}
    }

    private Probe() {}

    /** Returns the transcript of a case. */
    @JSExport
    public static String run(int number, int seed, int maxLines) {
        Logs.install(new NoLog());
        return Transcript.of(() -> dispatch(number, seed), maxLines);
    }

    /** {@code ProbeClasses} generates the body. */
    private static native void dispatch(int number, int seed);

    /** Overflows the stack. */
    @JSExport
    public static int recurse(int depth) {
        return depth < 0 ? 0 : recurse(depth + 1) + 1;
    }
}
