package android.os;

import java.util.concurrent.DelayQueue;

public final class Looper {
    private static final ThreadLocal<Looper> OF_THREAD = new ThreadLocal<>();
    private static volatile Looper main;

    final DelayQueue<Message> messages = new DelayQueue<>();
    private final Thread thread = Thread.currentThread();
    private volatile boolean hasQuit;

    public static void prepare() {
        OF_THREAD.set(new Looper());
    }

    public static void prepareMainLooper() {
        prepare();
        main = myLooper();
    }

    public static Looper myLooper() {
        return OF_THREAD.get();
    }

    public static Looper getMainLooper() {
        return main;
    }

    public static void loop() {
        Looper looper = myLooper();
        try {
            while (!looper.hasQuit) {
                Message message = looper.messages.take();
                message.handler.dispatchMessage(message);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("Nothing may interrupt a looper", e);
        }
    }

    public Thread getThread() {
        return thread;
    }

    public boolean isCurrentThread() {
        return thread == Thread.currentThread();
    }

    public void quit() {
        hasQuit = true;
        new Handler(this).post(() -> {});
    }
}
