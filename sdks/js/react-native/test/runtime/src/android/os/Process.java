package android.os;

public final class Process {
    public static void setThreadPriority(int priority) {}

    public static int myTid() {
        return 1;
    }

    public static int myPid() {
        return 1;
    }
}
