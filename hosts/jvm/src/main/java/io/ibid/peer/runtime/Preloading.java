package io.ibid.peer.runtime;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.cursor.Cursors;
import io.ibid.core.query.execution.Execution;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.preparation.SelectPlanner;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.store.change.Apply;
import io.ibid.core.sync.connection.SessionRegistry;
import io.ibid.core.sync.receive.Receiver;
import io.ibid.core.sync.send.Sender;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.wire.LaneWriter;
import io.ibid.peer.platform.Descriptors;
import io.ibid.peer.platform.Threads;
import io.ibid.runtime.Engine;
import io.ibid.runtime.statement.StatementRun;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import javax.crypto.Cipher;
import org.slf4j.Logger;

/**
 * Loads and verifies classes in the background, shortly before a fresh process needs them. Otherwise the first opening
 * and the first sync session do that step by step, while the app or the remote peer waits. No class of Ibid is
 * initialized and none of its code runs, so this cannot deadlock with other threads.
 */
public final class Preloading {
    private static final Logger LOG = Logs.of(Preloading.class);
    private static final AtomicBoolean HAS_STARTED_OPENING = new AtomicBoolean();
    private static final AtomicBoolean HAS_STARTED_SYNC = new AtomicBoolean();

    private static final List<String> ALL_PACKAGES = List.of("io.ibid.");
    private static final List<String> SYNC_PACKAGES = List.of(
            "io.ibid.core.sync.",
            "io.ibid.core.channel.",
            "io.ibid.core.crdt.",
            "io.ibid.core.store.change.",
            "io.ibid.core.store.image.",
            "io.ibid.core.store.record.",
            "io.ibid.core.value.");

    private Preloading() {}

    /** Starts to load the parts of a database, while the caller opens its folder. Only the first call has an effect. */
    public static void startForOpening() {
        startOnce(HAS_STARTED_OPENING, Preloading::loadForOpening);
    }

    /** Starts to load the classes of a sync session. Only the first call has an effect. */
    public static void startForSync() {
        startOnce(HAS_STARTED_SYNC, Preloading::loadForSync);
    }

    private static void startOnce(AtomicBoolean hasStarted, Runnable loading) {
        if (hasStarted.compareAndSet(false, true)) {
            Threads.tryStart(Threads.daemons("ibid-preload"), () -> loadIfSafe(loading));
        }
    }

    private static void loadIfSafe(Runnable loading) {
        try {
            Descriptors.requireSpare("preload classes");
            loading.run();
        } catch (IbidException shortage) { // the opening or the start of sync reports this
            LOG.debug("{}", shortage.getMessage());
        }
    }

    /** Loads in the order in which an opening and its first statement need the classes. */
    static Set<Class<?>> loadForOpening() {
        long unusedNumber = new SecureRandom().nextLong(); // loads the provider of random numbers and hashes
        Set<Class<?>> loaded = load(List.of(Engine.class, OpenDatabase.class), ALL_PACKAGES, Preloading::parts);
        // The first line of the log needs the file of time zones, and may report that no descriptor is left.
        ZoneRules unused = ZoneId.systemDefault().getRules();
        List<Class<?>> statement = List.of(
                Parser.class,
                Preparation.class,
                SelectPlanner.class,
                Printer.class,
                StatementRun.class,
                Execution.class,
                Cursors.class);
        loaded.addAll(load(statement, ALL_PACKAGES, Preloading::parts));
        return loaded;
    }

    static Set<Class<?>> loadForSync() {
        try {
            KeyFactory.getInstance("EC"); // loads the security providers, which parse the device's key
            Cipher.getMaxAllowedKeyLength("AES"); // reads files, for which a later handshake may have no descriptor
        } catch (NoSuchAlgorithmException e) { // the handshake reports this
            LOG.debug("Preloading the cryptography failed: {}", e.toString());
        }
        return load(
                List.of(
                        SessionRegistry.class,
                        Session.class,
                        Sender.class,
                        Receiver.class,
                        LaneWriter.class,
                        Apply.class),
                SYNC_PACKAGES,
                Preloading::fieldTypes);
    }

    /** Loads the classes of these packages that {@code next} leads to from the roots, and returns them. */
    private static Set<Class<?>> load(
            List<Class<?>> roots, List<String> packages, Function<Class<?>, List<Class<?>>> next) {
        Set<Class<?>> seen = new HashSet<>();
        try {
            Queue<Class<?>> queue = new ArrayDeque<>(roots);
            for (Class<?> type = queue.poll(); type != null; type = queue.poll()) {
                if (isIn(packages, type) && seen.add(type)) {
                    queue.addAll(next.apply(type));
                }
            }
        } catch (LinkageError e) { // a shrunk or closed jar; the code that really lacks a class reports it
            LOG.debug("Preloading classes stopped: {}", e.toString());
        }
        return seen;
    }

    private static boolean isIn(List<String> packages, Class<?> type) {
        for (String prefix : packages) {
            if (type.getName().startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the types of the final fields, which the construction of a class needs. Asking for the members of a class
     * makes the JVM verify it.
     */
    private static List<Class<?>> parts(Class<?> type) {
        List<Class<?>> parts = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            if (Modifier.isFinal(field.getModifiers())) {
                parts.add(field.getType());
            }
        }
        return parts;
    }

    /**
     * Returns the types of all fields, which include the parts that a class creates later. Half of the classes that its
     * methods and nested classes lead to would never be used.
     */
    private static List<Class<?>> fieldTypes(Class<?> type) {
        List<Class<?>> types = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            types.add(field.getType());
        }
        return types;
    }
}
