package io.ibid.simulation;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;

/** Counts the rows that are read from a storage, in all tables. A read that finds nothing counts too. */
final class ReadCounter {
    private long rows;

    Storage wrap(Storage storage) {
        return counting(Storage.class, storage);
    }

    /** Returns the rows since the last call. */
    long take() {
        long taken = rows;
        rows = 0;
        return taken;
    }

    private <T> T counting(Class<T> type, T target) {
        InvocationHandler handler = (proxy, method, arguments) -> call(target, method, arguments);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Object call(Object target, Method method, Object[] arguments) throws Throwable {
        rows += switch (method.getName()) {
            case "get", "next", "nextKey", "nextValue" -> 1;
            case "getAll" -> ((List<?>) arguments[0]).size();
            default -> 0;
        };
        try {
            Object result = method.invoke(target, arguments);
            if (result instanceof Snapshot snapshot) {
                return counting(Snapshot.class, snapshot);
            }
            return result instanceof Cursor cursor ? counting(Cursor.class, cursor) : result;
        } catch (InvocationTargetException failure) {
            throw failure.getCause();
        }
    }
}
