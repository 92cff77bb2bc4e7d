package io.ibid.runtime.statement;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Issuer;
import io.ibid.core.store.read.Published;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The options of one statement.
 *
 * @param strict whether strict mode types the fields without a declaration; null follows the system parameters
 * @param timeoutMs the time after which the statement fails; 0 follows {@code dql_request_timeout_seconds}
 * @param cancelled is polled while the statement runs, and true ends it with {@code query/execution}
 * @param caller the party on whose behalf the statement runs
 * @param permissions the statement sees only the documents that they let it read, and fails on a write that they forbid
 * @param share the statement's share of the resources that other clients use too
 * @param guard sees the state on which the statement is about to run, and rejects the statement by throwing. For a
 *     write, that is the newest state under the write lock
 * @param issuer the party that feeds name as the author of its writes
 */
public record ExecuteOptions(
        @Nullable Boolean strict,
        long timeoutMs,
        BooleanSupplier cancelled,
        Caller caller,
        Permissions permissions,
        ResourceShare share,
        Consumer<Published> guard,
        Issuer issuer) {

    /** Follows the system parameters in everything. */
    public static final ExecuteOptions STANDARD = new ExecuteOptions(null, 0, () -> false, Caller.SDK);

    /** Turns strict mode off, whatever the system parameters are. */
    public static final ExecuteOptions FLEXIBLE = new ExecuteOptions(false, 0, () -> false, Caller.SDK);

    /** Creates options with all permissions. */
    public ExecuteOptions(@Nullable Boolean strict, long timeoutMs, BooleanSupplier cancelled, Caller caller) {
        this(strict, timeoutMs, cancelled, caller, Permissions.ALL, ResourceShare.ALL, newest -> {}, Issuer.NONE);
    }

    /** Creates options that cannot be cancelled. */
    public ExecuteOptions(boolean strict, long timeoutMs) {
        this(strict, timeoutMs, () -> false, Caller.SDK);
    }

    public ExecuteOptions withPermissions(Permissions permissions) {
        return new ExecuteOptions(strict, timeoutMs, cancelled, caller, permissions, share, guard, issuer);
    }
}
