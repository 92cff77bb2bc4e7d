package io.ibid.peer.runtime.sync;

import io.ibid.core.env.Logs;
import io.ibid.core.store.change.Apply;
import io.ibid.core.sync.session.Session;
import io.ibid.peer.platform.Threads;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Loads and verifies the classes of a sync session in the background, once for each process. Otherwise the first
 * session does that step by step, while the remote peer waits. No class of Ibid is initialized and none of its code
 * runs, so this cannot deadlock with other threads.
 */
public final class SyncClasses {
    private static final Logger LOG = Logs.of(SyncClasses.class);
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    /** The packages within which the types of fields and methods are followed. */
    private static final List<String> PACKAGES = List.of(
            "io.ibid.core.sync.",
            "io.ibid.core.channel.",
            "io.ibid.core.crdt.",
            "io.ibid.core.store.change.",
            "io.ibid.core.store.image.",
            "io.ibid.core.store.record.",
            "io.ibid.core.value.");

    private SyncClasses() {}

    /** Starts the loading, and returns at once. */
    public static void preload() {
        if (STARTED.compareAndSet(false, true)) {
            Threads.daemon("ibid-preload", SyncClasses::load).start();
        }
    }

    /** Loads the classes, and returns them. */
    static Set<Class<?>> load() {
        Set<Class<?>> seen = new HashSet<>();
        try {
            Queue<Class<?>> queue = new ArrayDeque<>(List.of(Session.class, Apply.class));
            for (Class<?> type = queue.poll(); type != null; type = queue.poll()) {
                if (isFollowed(type) && seen.add(type)) {
                    addMentioned(type, queue);
                }
            }
        } catch (LinkageError e) { // a shrunk or closed jar; a session reports the classes that it really lacks
            LOG.debug("Preloading the classes of sync stopped: {}", e.toString());
        }
        return seen;
    }

    private static boolean isFollowed(Class<?> type) {
        for (String prefix : PACKAGES) {
            if (type.getName().startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /** Asking for the members of a class makes the JVM verify it. */
    private static void addMentioned(Class<?> type, Queue<Class<?>> queue) {
        queue.addAll(List.of(type.getDeclaredClasses()));
        for (Field field : type.getDeclaredFields()) {
            queue.add(field.getType());
        }
        for (Method method : type.getDeclaredMethods()) {
            queue.add(method.getReturnType());
            queue.addAll(List.of(method.getParameterTypes()));
        }
    }
}
