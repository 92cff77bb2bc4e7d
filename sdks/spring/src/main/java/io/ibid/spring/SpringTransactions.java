package io.ibid.spring;

import io.ibid.peer.sdk.ForeignTransactions;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Tells the SDK whether a thread is in a transaction of {@code spring-tx}, if the application has that library. */
final class SpringTransactions {
    static final String MANAGER = "org.springframework.transaction.support.TransactionSynchronizationManager";

    private static final String CALLBACKS = "org.springframework.transaction.support.TransactionSynchronizationUtils";
    private static final Set<String> BEGINNERS = Set.of(
            "org.springframework.transaction.interceptor.TransactionAspectSupport",
            "org.springframework.transaction.support.TransactionTemplate");

    private final Method isActive;
    private final Method isSynchronizing;

    private SpringTransactions(Class<?> manager) {
        this.isActive = Objects.requireNonNull(ReflectionUtils.findMethod(manager, "isActualTransactionActive"));
        this.isSynchronizing = Objects.requireNonNull(ReflectionUtils.findMethod(manager, "isSynchronizationActive"));
    }

    static void detect() {
        ClassLoader loader = SpringTransactions.class.getClassLoader();
        if (ClassUtils.isPresent(MANAGER, loader)) {
            ForeignTransactions.detectWith(
                    new SpringTransactions(ClassUtils.resolveClassName(MANAGER, loader))::mayRollBack);
        }
    }

    /** A transaction counts as active also in the callbacks after its end, where a write is safe. */
    private boolean mayRollBack() {
        return isTrue(isActive) && isTrue(isSynchronizing) && !isAfterCommit();
    }

    private static boolean isTrue(Method test) {
        return Boolean.TRUE.equals(ReflectionUtils.invokeMethod(test, null));
    }

    /** Only the stack shows {@code afterCommit}. A transaction that has begun in that callback has a nearer frame. */
    private static boolean isAfterCommit() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> BEGINNERS.contains(frame.getClassName())
                                || frame.getClassName().equals(CALLBACKS))
                        .findFirst()
                        .filter(frame -> frame.getMethodName().equals("invokeAfterCommit"))
                        .isPresent());
    }
}
