package android.view;

import android.os.Handler;
import android.os.Looper;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The frames of a display, which drive React Native's timers. */
public final class Choreographer {
    private static final long FRAME_MS = 16;

    public interface FrameCallback {
        void doFrame(long timeNs);
    }

    private final Map<FrameCallback, Runnable> tasks = new ConcurrentHashMap<>();
    private final Handler handler = new Handler(Looper.getMainLooper());

    public static Choreographer getInstance() {
        return new Choreographer();
    }

    public void postFrameCallback(FrameCallback callback) {
        handler.postDelayed(
                tasks.computeIfAbsent(callback, key -> () -> callback.doFrame(System.nanoTime())), FRAME_MS);
    }

    public void removeFrameCallback(FrameCallback callback) {
        handler.removeCallbacks(tasks.get(callback));
    }
}
