package androidx.tracing;

public final class Trace {
    public static boolean isEnabled() {
        return false;
    }

    public static void beginSection(String name) {}

    public static void endSection() {}

    public static void beginAsyncSection(String name, int cookie) {}

    public static void endAsyncSection(String name, int cookie) {}

    public static void setCounter(String name, int value) {}
}
