package io.ibid.peer.platform;

import java.util.concurrent.ThreadFactory;

/** Daemon threads of the system, which every runtime has. See {@link Platform} for threads that mostly wait. */
public final class Threads {
    private Threads() {}

    /** Returns an unstarted thread. */
    public static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    public static ThreadFactory daemons(String name) {
        return task -> daemon(name, task);
    }
}
